package io.distfs.integration.volumes;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A server, a controller, and a node's mount of the driver's root. */
final class Driver implements AutoCloseable {
  final TestCluster cluster;
  final Plugin controller;
  final TestMount mount;

  Driver(Path directory) throws IOException {
    cluster = TestCluster.start(directory.resolve("cluster"), 1);
    controller =
        new Plugin(directory.resolve("controller"), "controller", "--servers", cluster.addresses());
    controller.client.eventually(controller.client::probe);
    mount = newMount(directory.resolve("mount"));
  }

  TestMount newMount(Path directory) {
    return TestMount.of(cluster, directory, "-o", "subdir=/kubernetes");
  }

  /** Runs a script in the driver's root. */
  @CanIgnoreReturnValue
  String run(String script) {
    return Shell.bash(
            Duration.ofMinutes(3),
            "set -eo pipefail; PATH='%s':$PATH; cd '%s'\n%s"
                .formatted(Checkout.file("bin"), mount.point(), script))
        .strip();
  }

  void awaitGone(String name) {
    CsiClient.await("the removal of " + name).until(() -> Files.notExists(mount.path(name)));
  }

  @Override
  public void close() {
    try (var _ = cluster;
        var _ = controller;
        var _ = mount) {
      ClusterCheck.assertClean(cluster);
    }
  }
}
