package io.distfs.client.vfs;

import io.distfs.client.fake.FakeCluster;

/** Connects the tests of other packages to a fake cluster. */
public final class FakeTools {
  private FakeTools() {}

  /** The caller closes it. */
  public static ToolClient connect(FakeCluster cluster) {
    return ToolClient.of(TestClient.library(cluster).vfs);
  }
}
