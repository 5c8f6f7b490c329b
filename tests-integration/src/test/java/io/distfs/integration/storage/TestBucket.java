package io.distfs.integration.storage;

import io.distfs.integration.harness.FaultyProxy;
import io.distfs.integration.harness.S3Server;
import io.distfs.server.object.ObjectStore;
import io.distfs.server.object.S3ObjectStore;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.store.ObjectLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real S3 server, a proxy in front of it for the cluster, and a direct client for the test. */
final class TestBucket implements AutoCloseable {
  final S3Server server;
  final FaultyProxy proxy;
  final ObjectStore client;

  TestBucket(S3Server.Kind kind, Path folder) throws IOException {
    server = S3Server.start(kind, Files.createDirectories(folder.resolve("s3")));
    proxy = new FaultyProxy(server);
    client = new S3ObjectStore(server.access());
  }

  String addCommand(String name) {
    return "distfs stores add %s --endpoint %s %s"
        .formatted(name, proxy.endpoint(), server.bucketOptions());
  }

  /** Without the progress records, which the leader replaces at any time. */
  List<ObjectStore.Entry> objects() {
    return allObjects().stream().filter(entry -> !entry.key().contains("/progress/")).toList();
  }

  List<ObjectStore.Entry> allObjects() {
    ObjectStore.Page page = client.list("", null);
    List<ObjectStore.Entry> all = new ArrayList<>(page.entries());
    while (page.next() != null) {
      page = client.list("", page.next());
      all.addAll(page.entries());
    }
    return all;
  }

  long bytes() {
    return objects().stream().mapToLong(ObjectStore.Entry::bytes).sum();
  }

  ByteBuffer content(String key) {
    return client.get(key, 0, ObjectLayout.sealedBytes(Extent.BLOCK_BYTES_MAX));
  }

  @Override
  public void close() {
    try (var _ = server;
        var _ = proxy) {
      client.close();
    }
  }
}
