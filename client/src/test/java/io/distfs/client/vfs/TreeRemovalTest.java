package io.distfs.client.vfs;

import static io.distfs.client.vfs.TestClient.assertErrno;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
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

  @Test
  void refusalFollowsTheChangesOfAnotherMount() {
    FileName name = FileName.of("d");
    try (TestClient maker = new TestClient(cluster);
        TestClient remover = new TestClient(cluster)) {
      InodeId directory = maker.vfs.makeNode(InodeId.ROOT, name, DIRECTORY, 0, WHO).inode();
      int _ = plant(maker.vfs, directory, new Shape(0, 1), 0);
      Attributes _ = remover.vfs.lookup(InodeId.ROOT, name);
      assertThat(remover.names(directory)).hasSize(1);
      assertErrno(Errno.ENOTEMPTY, () -> remover.vfs.removeDirectory(InodeId.ROOT, name, WHO));

      empty(maker, directory);
      remover.vfs.removeDirectory(InodeId.ROOT, name, WHO);

      assertThat(maker.names(InodeId.ROOT)).isEmpty();
    }
  }

  @Test
  void stickyBitIsCheckedBeforeTheEntries() {
    NewMode sticky = NewMode.of(FileType.DIRECTORY.modeBits() | 01777);
    Credentials stranger = new Credentials(1000, 1000, List.of());
    try (TestClient client = new TestClient(cluster)) {
      InodeId tmp = client.vfs.makeNode(InodeId.ROOT, FileName.of("tmp"), sticky, 0, WHO).inode();
      int _ = plant(client.vfs, tmp, new Shape(1, 1), 1);

      assertErrno(Errno.EPERM, () -> client.vfs.removeDirectory(tmp, FileName.of("d0"), stranger));
    }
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
