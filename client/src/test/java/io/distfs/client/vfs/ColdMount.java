package io.distfs.client.vfs;

import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A mount that has seen nothing of what another client has created, and its requests. */
final class ColdMount implements AutoCloseable {
  static final Credentials WHO = Credentials.ROOT;

  final FakeCluster cluster = new FakeCluster(1);
  final HurriedClock clock = new HurriedClock();
  final TestClient other = TestClient.library(cluster);
  final TestClient client = TestClient.library(cluster, clock, 8 << 20);
  final Vfs vfs = client.vfs;
  final Queue<Object> requests = new ConcurrentLinkedQueue<>();

  /** Sees each request, and may refuse it by throwing. */
  volatile Consumer<Object> server = _ -> {};

  /** A directory with the empty files f0, f1 and so on. */
  InodeId plant(InodeId parent, String name, int files) {
    InodeId directory = make(parent, name, FileType.DIRECTORY);
    IntStream.range(0, files).forEach(i -> make(directory, "f" + i, FileType.REGULAR));
    return directory;
  }

  InodeId make(InodeId parent, String name, FileType type) {
    return other
        .vfs
        .makeNode(parent, FileName.of(name), NewMode.of(type.modeBits() | 0755), 0, WHO)
        .inode();
  }

  /** Gives both clients leases, and starts to record requests. */
  void begin() {
    cluster.spareBytes(1L << 40);
    for (TestClient each : List.of(client, other)) {
      each.takeLeases(_ -> {});
      await().until(() -> each.vfs.believedNanos(each.vfs.getAttributes(InodeId.ROOT)) > 0);
    }
    cluster.faults =
        message -> {
          if (!(message instanceof Query.OrphansAfter)) {
            requests.add(message);
          }
          server.accept(message);
          return FakeCluster.Fault.NONE;
        };
  }

  <T> List<T> sent(Class<T> kind) {
    return requests.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  Attributes lookup(InodeId directory, String name) {
    return vfs.lookup(directory, FileName.of(name));
  }

  @Override
  public void close() {
    clock.run(1);
    client.close();
    other.close();
  }
}
