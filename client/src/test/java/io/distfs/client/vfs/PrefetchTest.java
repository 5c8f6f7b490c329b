package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queries of a cold mount per file or directory, and what prefetching must not change. */
class PrefetchTest {
  private static final NewMode DIRECTORY = NewMode.of(FileType.DIRECTORY.modeBits() | 0755);
  private static final Credentials WHO = Credentials.ROOT;
  private static final InodeId ROOT = InodeId.ROOT;
  private static final int SMALL = 500;
  private static final int LARGE = InlineSegment.BYTES_MAX + 1;

  private final FakeCluster cluster = new FakeCluster(1);
  private final TestClient other = TestClient.library(cluster);
  private final TestClient mount = TestClient.library(cluster);
  private final Queue<Query> queries = new ConcurrentLinkedQueue<>();
  private volatile @Nullable Errno prefetchFailure;

  @AfterEach
  void close() {
    mount.close();
    other.close();
  }

  @Test
  void findListsManyDirectoriesPerQuery() {
    plantTree(12, 8, 1);
    begin();
    assertThat(walk(ROOT, _ -> {})).isEqualTo(96);
    assertThat(queries)
        .hasSizeLessThanOrEqualTo(109 / 4)
        .noneMatch(Query.GetFileMaps.class::isInstance);
  }

  @Test
  void grepReadsManyFilesPerQuery() {
    plantTree(12, 8, 10);
    begin();
    assertThat(walk(ROOT, this::check)).isEqualTo(960);
    assertThat(queries).hasSizeLessThanOrEqualTo(96);
  }

  @Test
  void statsByPathAndThenListingsFetchEachDirectoryOnce() {
    plantTree(12, 8, 18);
    begin();
    for (int file = 0; file < 12 * 8 * 18; file++) {
      InodeId top = lookup(ROOT, "d" + file / 18 / 8).inode();
      assertThat(lookup(lookup(top, "d" + file / 18 % 8).inode(), "f" + file % 18).size())
          .isEqualTo(SMALL);
    }
    int files = walk(ROOT, _ -> {});
    assertThat(queries).hasSizeLessThanOrEqualTo(files * 3 / 100);
  }

  @Test
  void pathsThroughAFewSubdirectoriesLeaseNoSibling() {
    plantTree(20, 2, 0);
    begin();
    for (int top = 0; top < 4; top++) {
      Attributes _ = lookup(lookup(ROOT, "d" + top).inode(), "d0");
    }
    assertSingleLookups(8);
  }

  @Test
  void repeatedLookupsOfTheSameNamesLeaseNoSibling() {
    plant(ROOT, 20, 0);
    begin();
    cluster.leases.gives = false;
    for (int i = 0; i < 10; i++) {
      Attributes _ = lookup(ROOT, "f" + i % 2);
    }
    assertSingleLookups(10);
  }

  private void assertSingleLookups(int count) {
    assertThat(queries)
        .allMatch(query -> query instanceof Query.Lookup one && one.pageEntries() == 0)
        .hasSize(count);
  }

  @Test
  void oneReadFetchesNothingExtra() {
    plant(ROOT, 20, SMALL);
    begin();
    check(list(ROOT).get(5));
    assertThat(queries).noneMatch(Query.Prefetch.class::isInstance);
  }

  @Test
  void mapsWithoutInlineDataComeTogetherInAnyOrder() {
    plant(ROOT, 60, LARGE);
    begin();
    List<Attributes> files = new ArrayList<>(list(ROOT));
    Collections.shuffle(files, new Random(1));
    queries.clear();
    files.forEach(this::check);
    assertThat(queries).hasSizeLessThanOrEqualTo(6);
  }

  @Test
  void symlinkTargetsArePrefetched() {
    for (int i = 0; i < 100; i++) {
      var _ = other.vfs.makeSymlink(ROOT, FileName.of("l" + i), ByteString.of("to l" + i), WHO);
    }
    begin();
    for (String name : mount.names(ROOT)) {
      assertThat(mount.vfs.readLink(lookup(ROOT, name).inode()))
          .isEqualTo(ByteString.of("to " + name));
    }
    assertThat(queries).hasSizeLessThan(20);
  }

  @Test
  void failuresReachNoCaller() {
    plantTree(2, 4, 10);
    begin();
    prefetchFailure = Errno.EIO;
    assertThat(walk(ROOT, this::check)).isEqualTo(80);
    assertThat(queries).filteredOn(Query.Prefetch.class::isInstance).hasSizeBetween(2, 20);
  }

  @Test
  void ownTruncationOutdatesAPrefetchedMap() {
    InodeId file = prefetchedFile().inode();
    var _ = mount.vfs.setAttributes(file, AttributeChange.ofSize(0), WHO);
    var _ = mount.vfs.setAttributes(file, AttributeChange.ofSize(SMALL), WHO);
    assertThat(read(file)).isEqualTo(new byte[SMALL]);
  }

  @Test
  void writeElsewhereOutdatesAPrefetchedMap() {
    InodeId file = prefetchedFile().inode();
    takeLeases(other);
    Vfs.OpenFile open = other.vfs.open(file, 2, WHO);
    other.write(open, 0, new byte[SMALL]);
    other.vfs.sync(open, false);
    other.vfs.release(open);
    assertThat(read(file)).isEqualTo(new byte[SMALL]);
  }

  @Test
  void prefetchMovesNoAtime() {
    Attributes file = prefetchedFile();
    assertThat(mount.vfs.getAttributes(file.inode()).times()).isEqualTo(file.times());
  }

  @Test
  void createsInALargeDirectoryNeedFewLookups() {
    plant(ROOT, 3000, 0);
    begin();
    for (int i = 0; i < 500; i++) {
      String name = "new" + i;
      TestClient.assertErrno(Errno.ENOENT, () -> mount.lookup(name));
      mount.vfs.release(mount.create(name));
    }
    assertThat(queries).hasSizeLessThanOrEqualTo(50);
    for (int i = 0; i < 3000; i++) {
      assertThat(mount.vfs.isKnownAbsent(ROOT, FileName.of("f" + i))).isFalse();
    }
    takeLeases(other);
    other.vfs.release(other.create("foreign"));
    assertThat(mount.lookup("foreign").nlink()).isOne();
  }

  private Attributes prefetchedFile() {
    plant(ROOT, 3, SMALL);
    begin();
    List<Attributes> files = list(ROOT);
    files.subList(0, 2).forEach(this::check);
    assertThat(queries)
        .contains(new Query.GetFileMaps(List.of(files.get(1).inode(), files.get(2).inode())));
    return files.get(2);
  }

  private static void takeLeases(TestClient client) {
    client.takeLeases(_ -> {});
    await().until(() -> client.vfs.believedNanos(client.vfs.getAttributes(ROOT)) > 0);
  }

  private void begin() {
    takeLeases(mount);
    cluster.faults =
        message -> {
          if (message instanceof Query query && !(query instanceof Query.OrphansAfter)) {
            queries.add(query);
          }
          Errno failure = prefetchFailure;
          if (message instanceof Query.Prefetch && failure != null) {
            throw new FsException(failure, "injected");
          }
          return FakeCluster.Fault.NONE;
        };
  }

  private void plantTree(int tops, int directoriesEach, int filesEach) {
    for (int i = 0; i < tops; i++) {
      InodeId top = other.vfs.makeNode(ROOT, FileName.of("d" + i), DIRECTORY, 0, WHO).inode();
      for (int j = 0; j < directoriesEach; j++) {
        plant(
            other.vfs.makeNode(top, FileName.of("d" + j), DIRECTORY, 0, WHO).inode(),
            filesEach,
            SMALL);
      }
    }
  }

  private void plant(InodeId directory, int files, int bytes) {
    for (int i = 0; i < files; i++) {
      Vfs.OpenFile file =
          other.vfs.create(
              directory, FileName.of("f" + i), NewMode.of(0644), TestClient.CREATE, WHO);
      other.write(file, 0, TestClient.random(file.inode().value(), bytes));
      other.vfs.release(file);
    }
  }

  private Attributes lookup(InodeId directory, String name) {
    return mount.vfs.lookup(directory, FileName.of(name));
  }

  private List<Attributes> list(InodeId directory) {
    return mount.names(directory).stream().map(name -> lookup(directory, name)).toList();
  }

  /** Returns the number of files. */
  private int walk(InodeId directory, Consumer<Attributes> onFile) {
    int files = 0;
    for (Attributes entry : list(directory)) {
      if (entry.type() == FileType.DIRECTORY) {
        files += walk(entry.inode(), onFile);
      } else {
        onFile.accept(entry);
        files++;
      }
    }
    return files;
  }

  private void check(Attributes file) {
    assertThat(read(file.inode()))
        .isNotEmpty()
        .isEqualTo(TestClient.random(file.inode().value(), (int) file.size()));
  }

  private byte[] read(InodeId inode) {
    Attributes _ = mount.vfs.getAttributes(inode); // as a kernel does, which renews the lease
    Vfs.OpenFile file = mount.vfs.open(inode, 0, WHO);
    byte[] bytes = mount.read(file, 0, LARGE);
    mount.vfs.release(file);
    return bytes;
  }
}
