package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A program that removes, renames or changes one old file after another seldom waits for the
 * servers.
 */
class ClaimsTest {
  private static final Credentials WHO = Credentials.ROOT;
  private static final int FOLDERS = 60;
  private static final int FILES = 10;

  /** What came as a command of its own: its caller has waited for it. */
  private final Queue<Mutation> waitedFor = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean hasReported = new AtomicBoolean();
  private final FakeCluster cluster = watchedCluster();
  private final HurriedClock clock = new HurriedClock();
  private final TestClient client = new TestClient(cluster, clock, 8 << 20);
  private final Vfs vfs = client.vfs;

  private FakeCluster watchedCluster() {
    FakeCluster watched = new FakeCluster(1);
    watched.faults =
        message -> {
          if (message instanceof Command command) {
            switch (command.mutation()) {
              case Mutation.Together one when !one.flush() ->
                  waitedFor.add(one.parts().getFirst().mutation());
              case Mutation.ReportHeld _ -> hasReported.set(true);
              default -> {}
            }
          }
          return FakeCluster.Fault.NONE;
        };
    return watched;
  }

  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
    await().untilTrue(hasReported); // a session's first report would take what is dirty along
  }

  @AfterEach
  void close() {
    clock.run(1);
    client.close();
  }

  /** A folder of folders of files, which another client has made. */
  private InodeId oldTree(int files) {
    try (TestClient other = TestClient.library(cluster)) {
      plant(other, InodeId.ROOT, files);
    }
    return client.lookup("top").inode();
  }

  private static void plant(TestClient by, InodeId parent, int files) {
    InodeId top = make(by, parent, "top", FileType.DIRECTORY);
    for (int i = 0; i < FOLDERS; i++) {
      InodeId folder = make(by, top, "d" + i, FileType.DIRECTORY);
      IntStream.range(0, files).forEach(j -> make(by, folder, "f" + j, FileType.REGULAR));
    }
  }

  private static InodeId make(TestClient by, InodeId parent, String name, FileType type) {
    NewMode mode = NewMode.of(type.modeBits() | 0755);
    return by.vfs.makeNode(parent, FileName.of(name), mode, 0, WHO).inode();
  }

  private InodeId lookup(InodeId parent, String name) {
    return vfs.lookup(parent, FileName.of(name)).inode();
  }

  private void removeBelow(InodeId top, Runnable afterEachFile) {
    for (String folderName : client.names(top)) {
      InodeId folder = lookup(top, folderName);
      for (String name : client.names(folder)) {
        vfs.unlink(folder, FileName.of(name), WHO);
        afterEachFile.run();
      }
      vfs.removeDirectory(top, FileName.of(folderName), WHO);
    }
  }

  @Test
  void whoGoesFromFolderToFolderDoesNotWaitInEach() {
    InodeId top = oldTree(FILES);
    for (int i = 0; i < FOLDERS; i++) {
      InodeId folder = lookup(top, "d" + i);
      for (String name : client.names(folder)) {
        vfs.rename(folder, FileName.of(name), folder, FileName.of(name + ".old"), 0, WHO);
      }
    }
    assertThat(waitedFor).hasSizeLessThan(FOLDERS / 2);
    vfs.syncDirectory(top);
    try (TestClient other = TestClient.library(cluster)) {
      List<String> last = other.names(lookup(top, "d" + (FOLDERS - 1)));
      assertThat(last).hasSize(FILES).allMatch(name -> name.endsWith(".old"));
    }
  }

  /** Files with content in the root, every fiftieth in a block, which another client has made. */
  private List<InodeId> oldFiles() {
    try (TestClient other = TestClient.library(cluster)) {
      for (int i = 0; i < 300; i++) {
        Vfs.OpenFile file = other.create("f" + i);
        other.write(file, 0, TestClient.random(i, i % 50 == 49 ? 100_000 : 100));
        other.vfs.release(file);
      }
    }
    clock.run(0); // no pause ends the run, and no lease expires
    return client.names(InodeId.ROOT).stream().map(name -> lookup(InodeId.ROOT, name)).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {OpenFlags.O_TRUNC, 0})
  void overwritesOfOldFilesShareTheirCommits(int flags) {
    List<InodeId> files = oldFiles();
    byte[] content = TestClient.random(1000, 200);
    int before = cluster.mutations.get();

    for (InodeId inode : files) {
      Vfs.OpenFile file = vfs.open(inode, OpenFlags.O_WRONLY | flags, WHO);
      client.write(file, 0, content);
      vfs.flush(file);
      vfs.release(file);
    }
    vfs.syncAll();

    assertThat(cluster.mutations.get() - before).isLessThan(files.size() * 15 / 100);
    TestClient.assertReadElsewhere(cluster, flags == 0 ? "f298" : "f299", content);
  }

  @Test
  void truncationsByNameAreWrittenBehindWithOrWithoutBlocks() {
    List<InodeId> files = oldFiles();

    files.forEach(inode -> vfs.setAttributes(inode, AttributeChange.ofSize(10), WHO));
    vfs.syncAll();

    assertThat(waitedFor).filteredOn(Mutation.SetAttributes.class::isInstance).hasSize(3);
    assertThat(files).allMatch(inode -> cluster.attributes(inode).size() == 10);
  }

  @Test
  void truncationThatTheServersMayRefuseStaysSynchronous() {
    Vfs.OpenFile file = client.create("fragmented");
    IntStream.range(0, 100).forEach(i -> client.write(file, 2L * i, new byte[1]));
    vfs.syncAll();

    vfs.setAttributes(file.inode(), AttributeChange.ofSize(0), WHO);

    assertThat(waitedFor).last().isInstanceOf(Mutation.SetAttributes.class);
  }

  @Test
  void recursiveChmodSharesItsCommits() {
    InodeId top = oldTree(FILES);
    List<InodeId> inodes = new ArrayList<>();
    clock.run(0);
    for (String name : client.names(top)) {
      InodeId folder = lookup(top, name);
      inodes.add(folder);
      client.names(folder).forEach(file -> inodes.add(lookup(folder, file)));
    }
    int before = cluster.mutations.get();

    inodes.forEach(inode -> vfs.setAttributes(inode, AttributeChange.ofMode(0700), WHO));
    vfs.syncAll();

    assertThat(cluster.mutations.get() - before).isLessThan(inodes.size() / 10);
    assertThat(inodes).allMatch(inode -> (cluster.attributes(inode).mode() & 0777) == 0700);
  }

  @Test
  void renamesOfLeasedFilesAreWrittenBehindAfterASynchronousOne() {
    oldFiles().forEach(inode -> vfs.setAttributes(inode, AttributeChange.ofMode(0700), WHO));
    vfs.syncAll(); // in a burst the directory would be claimed

    for (String name : client.names(InodeId.ROOT)) {
      TestClient.assertErrno(Errno.ENOENT, () -> client.lookup("r" + name));
      vfs.rename(InodeId.ROOT, FileName.of(name), InodeId.ROOT, FileName.of("r" + name), 0, WHO);
    }

    assertThat(waitedFor).filteredOn(Mutation.Rename.class::isInstance).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void directoriesOfLeasedFilesAreClaimedTogether(boolean renames) {
    InodeId top = oldTree(FILES);
    clock.run(0);
    List<InodeId> directories = client.names(top).stream().map(name -> lookup(top, name)).toList();
    for (InodeId directory : directories) {
      for (String name : client.names(directory)) {
        vfs.setAttributes(lookup(directory, name), AttributeChange.ofMode(0700), WHO);
      }
    }
    waitedFor.clear();

    for (InodeId directory : directories) {
      for (String name : client.names(directory)) {
        if (renames) {
          vfs.rename(directory, FileName.of(name), directory, FileName.of("r" + name), 0, WHO);
        } else {
          vfs.unlink(directory, FileName.of(name), WHO);
        }
      }
    }

    assertThat(waitedFor).hasSizeLessThan(FOLDERS / 6);
  }

  @Test
  void runWithinAContendedDirectoryDoesNotClaimIt() {
    oldFiles().forEach(inode -> vfs.setAttributes(inode, AttributeChange.ofMode(0700), WHO));
    vfs.syncAll();
    cluster.leases.letsWrite = false;
    waitedFor.clear();

    for (String name : client.names(InodeId.ROOT).subList(0, FILES)) {
      vfs.unlink(InodeId.ROOT, FileName.of(name), WHO);
    }

    assertThat(waitedFor).hasOnlyElementsOfType(Mutation.Unlink.class).hasSize(FILES);
  }

  @Test
  void claimsThatBringNoLeaseAreNotRepeated() {
    List<InodeId> files = oldFiles();
    cluster.leases.letsWrite = false;

    files.forEach(inode -> vfs.setAttributes(inode, AttributeChange.ofMode(0700), WHO));

    // The first claim, and its one retry after the recall of the readers.
    assertThat(waitedFor).filteredOn(Mutation.Claim.class::isInstance).hasSize(2);
  }

  @Test
  void theLastFolderOfATreeGoesAheadLikeAllBeforeIt() {
    InodeId top = oldTree(FILES);
    removeBelow(top, () -> {});
    waitedFor.clear();
    vfs.removeDirectory(InodeId.ROOT, FileName.of("top"), WHO);
    assertThat(waitedFor).isEmpty();
    assertThat(client.names(InodeId.ROOT)).isEmpty();
  }

  @Test
  void soDoesAFolderThatHeldNothingButTheTree() {
    try (TestClient other = TestClient.library(cluster)) {
      InodeId outer = make(other, InodeId.ROOT, "outer", FileType.DIRECTORY);
      plant(other, outer, FILES);
    }
    InodeId outer = client.lookup("outer").inode();
    assertThat(client.names(outer)).containsExactly("top");
    removeBelow(lookup(outer, "top"), () -> {});
    waitedFor.clear();
    vfs.removeDirectory(outer, FileName.of("top"), WHO);
    vfs.removeDirectory(InodeId.ROOT, FileName.of("outer"), WHO);
    assertThat(waitedFor).isEmpty();
  }

  @Test
  void aSingleOldFileDoesNotWaitBehindABurst() {
    InodeId folder = lookup(oldTree(FILES), "d0");
    InodeId burst = make(client, InodeId.ROOT, "burst", FileType.DIRECTORY);
    clock.run(0); // nothing leaves for its age
    for (int i = 0; i < 2 * Mutation.Together.PARTS_MAX; i++) {
      InodeId _ = make(client, burst, "d" + i, FileType.DIRECTORY);
    }
    vfs.unlink(folder, FileName.of(client.names(folder).getFirst()), WHO);
    assertThat(cluster.attributes(burst).nlink()).isEqualTo(2);
  }

  @Test
  void theFirstChangeAfterAPauseIsNotSentBecauseOfThatPause() {
    InodeId burst = make(client, oldTree(0), "burst", FileType.DIRECTORY);
    clock.run(0);
    clock.advance(Duration.ofMillis(100));

    Duration beyondATick = Duration.ofMillis(80);
    HurriedClock.stalling(beyondATick, () -> make(client, burst, "first", FileType.DIRECTORY));

    await().during(beyondATick).until(() -> cluster.attributes(burst).nlink() == 2);
  }

  @Test
  void anOldNameIsFoundWithoutACommitOfWhatIsDirtyBesideIt() {
    InodeId top = oldTree(0);
    InodeId _ = make(client, top, "leased", FileType.DIRECTORY);
    clock.run(0); // nothing leaves for its age
    int links = cluster.attributes(top).nlink();
    TestClient.assertErrno(Errno.ENOENT, () -> lookup(top, "dirty"));
    InodeId _ = make(client, top, "dirty", FileType.DIRECTORY);
    IntStream.range(0, FILES).forEach(i -> lookup(top, "d" + i)); // in a row they ask for a page
    assertThat(cluster.attributes(top).nlink()).isEqualTo(links);
  }

  @Test
  void whoHasWaitedForAClaimInVainIsToldSo() {
    InodeId folder = lookup(oldTree(FILES), "d0");
    List<String> names = client.names(folder);
    clock.run(0); // they are in a row
    names.subList(0, 3).forEach(name -> vfs.unlink(folder, FileName.of(name), WHO));
    cluster.faults =
        message -> {
          if (!(message instanceof Command command
              && command.mutation() instanceof Mutation.Together)) {
            return FakeCluster.Fault.NONE;
          }
          clock.run(1);
          return FakeCluster.Fault.LOSE_REQUEST;
        };
    long begin = System.nanoTime();
    TestClient.assertErrno(
        Errno.ETIMEDOUT, () -> vfs.unlink(folder, FileName.of(names.get(3)), WHO));
    assertThat(System.nanoTime() - begin).isLessThan(2 * TestClient.DEADLINE.toNanos());
    cluster.faults = _ -> FakeCluster.Fault.NONE;
  }

  /** Of a claim that takes several commands, the later ones pass only when a file has gone. */
  @Test
  void filesGoWhileThoseAfterThemAreStillBeingClaimed() {
    InodeId top = oldTree(5 * FILES);
    AtomicInteger removed = new AtomicInteger();
    AtomicInteger removedAtFullClaim = new AtomicInteger(-1);
    cluster.faults =
        message -> {
          if (!(message instanceof Command command
              && command.mutation() instanceof Mutation.Together one
              && one.parts().getFirst().mutation() instanceof Mutation.Claim claim)) {
            return FakeCluster.Fault.NONE;
          }
          boolean isEarly = removedAtFullClaim.get() == removed.get();
          if (claim.inodes().size() == Mutation.Claim.INODES_MAX) {
            removedAtFullClaim.compareAndSet(-1, removed.get());
          }
          return isEarly ? FakeCluster.Fault.LOSE_REQUEST : FakeCluster.Fault.NONE;
        };
    clock.run(0); // claims grow with the pace
    CompletableFuture<Void> removal =
        CompletableFuture.runAsync(
            () -> removeBelow(top, removed::incrementAndGet), Thread::startVirtualThread);
    assertThat(removal).succeedsWithin(TestClient.DEADLINE.multipliedBy(4));
    assertThat(removedAtFullClaim).hasPositiveValue();
    assertThat(client.names(top)).isEmpty();
  }
}
