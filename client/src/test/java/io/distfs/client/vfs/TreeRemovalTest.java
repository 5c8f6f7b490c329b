package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** What {@code rm -r} of somebody else's tree has to wait for. */
class TreeRemovalTest {
  private static final NewMode DIRECTORY = NewMode.of(FileType.DIRECTORY.modeBits() | 0755);
  private static final NewMode FILE = NewMode.of(FileType.REGULAR.modeBits() | 0644);
  private static final Credentials WHO = Credentials.ROOT;

  private final FakeCluster cluster = new FakeCluster(1);

  @Test
  void directoriesAreListedAheadOfTheCallerAndManyAtOnce() {
    int directories;
    try (TestClient maker = new TestClient(cluster)) {
      directories = plant(maker.vfs, InodeId.ROOT, new Shape(3, 0), 4);
    }
    Queue<Thread> asking = new ConcurrentLinkedQueue<>();
    cluster.faults =
        message -> {
          if (message instanceof Query.ReadDirectory || message instanceof Query.ReadDirectories) {
            asking.add(Thread.currentThread());
          }
          return FakeCluster.Fault.NONE;
        };

    try (TestClient remover = new TestClient(cluster)) {
      empty(remover, InodeId.ROOT);
      assertThat(remover.names(InodeId.ROOT)).isEmpty();
    }

    assertThat(asking).hasSizeLessThan(directories);
    assertThat(asking).filteredOn(Thread.currentThread()::equals).hasSizeLessThan(directories / 2);
  }

  @Test
  void treeWithFilesTakesFewListingRequests() {
    int directories;
    try (TestClient maker = new TestClient(cluster)) {
      directories = plant(maker.vfs, InodeId.ROOT, new Shape(6, 8), 3);
    }
    Queue<Query.ReadDirectories> requests = new ConcurrentLinkedQueue<>();
    cluster.faults =
        message -> {
          if (message instanceof Query.ReadDirectories request) {
            requests.add(request);
          }
          return FakeCluster.Fault.NONE;
        };

    try (TestClient remover = new TestClient(cluster)) {
      empty(remover, InodeId.ROOT);
    }

    assertThat(requests)
        .hasSizeLessThan(directories / 8)
        .anyMatch(request -> request.directories().size() > 1);
  }

  /** The entries of each directory. */
  private record Shape(int directories, int files) {}

  /** Returns the number of directories below the top. */
  private static int plant(Vfs vfs, InodeId top, Shape shape, int levels) {
    for (int i = 0; i < shape.files; i++) {
      var _ = vfs.makeNode(top, FileName.of("f" + i), FILE, 0, WHO);
    }
    int made = 0;
    for (int i = 0; i < shape.directories && levels > 0; i++) {
      InodeId below = vfs.makeNode(top, FileName.of("d" + i), DIRECTORY, 0, WHO).inode();
      made += 1 + plant(vfs, below, shape, levels - 1);
    }
    return made;
  }

  private static void empty(TestClient client, InodeId directory) {
    for (String each : client.names(directory)) {
      FileName name = FileName.of(each);
      Attributes entry = client.vfs.lookup(directory, name);
      if (entry.type() == FileType.DIRECTORY) {
        empty(client, entry.inode());
        client.vfs.removeDirectory(directory, name, WHO);
      } else {
        client.vfs.unlink(directory, name, WHO);
      }
    }
  }
}
