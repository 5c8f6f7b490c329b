package io.distfs.server.disk;

import static io.distfs.shared.maintenance.DiskRequest.Action.CANCEL_DRAIN;
import static io.distfs.shared.maintenance.DiskRequest.Action.DRAIN;
import static io.distfs.shared.maintenance.DiskRequest.Action.FORGET;
import static io.distfs.shared.maintenance.DiskRequest.Action.POLL_DRAIN;
import static io.distfs.shared.maintenance.JobProgress.State.DONE;
import static io.distfs.shared.maintenance.JobProgress.State.FAILED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.block.BlockWriter;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.BlockPiece;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Disks are added, drained, lost and found again. */
@Timeout(120)
class DisksTest {
  private static final BlockId FIRST = new BlockId(1);

  @TempDir private Path folder;
  private TestDisks disks;
  private Path one;
  private Path two;

  @BeforeEach
  void open() throws IOException {
    disks = new TestDisks(folder.resolve("data"));
    one = folder.resolve("one");
    two = folder.resolve("two");
  }

  @AfterEach
  void close() {
    disks.close();
  }

  /** Blocks 1 to {@code count} on the first disk, and an empty second one. */
  private void fillFirst(int count) throws IOException {
    disks.configure(one);
    disks.write(1, count);
    disks.configure(one, two);
  }

  private void unmountFirst() throws IOException {
    Files.move(one, folder.resolve("away"));
    Files.createDirectory(one);
    disks.awaitState(one, "missing");
  }

  private void mountFirst() throws IOException {
    Files.move(folder.resolve("away"), one, StandardCopyOption.ATOMIC_MOVE);
    disks.awaitState(one, "ok");
  }

  private void drain(Path disk) {
    assertThat(disks.command(DRAIN, disk).state()).isNotEqualTo(FAILED);
    disks.moveUntil(() -> disks.command(POLL_DRAIN, disk).state() == DONE);
  }

  @Test
  void dataDirectoryStaysADiskUntilDrained() throws IOException {
    Path builtIn = disks.data.resolve("blocks");

    disks.restart();
    disks.write(1, 5);

    assertThat(disks.data.resolve("disks.json")).doesNotExist();
    assertThat(disks.command(DRAIN, builtIn).detail()).contains("only one");

    disks.configured = List.of(Files.createDirectory(one));
    disks.awaitState(one, "ok");
    assertThat(disks.blocksOn(builtIn)).isEqualTo(5);
    drain(builtIn);
    assertThat(disks.command(FORGET, builtIn).state()).isEqualTo(DONE);
    disks.restart();

    assertThat(disks.status(builtIn)).isEmpty();
    assertThat(builtIn).isDirectoryNotContaining("glob:**.blk");
    disks.assertReadable(1, 5);
  }

  @Test
  void allDisksFillUpBeforeEnospcAndPagesListEveryBlockOnce() throws IOException {
    disks.configure(one, two);
    assertThat(disks.array.disks().status()).hasSize(2);
    disks.tickUntil(() -> disks.array.disks().open().stream().noneMatch(OpenDisk::isStalled));
    disks.write(1, 100);
    assertThat(disks.blocksOn(one)).isBetween(15L, 85L);

    assertThatThrownBy(() -> disks.write(101, 1000)).hasMessageContaining("no space");
    assertThat(disks.blocksOn(one)).isEqualTo(disks.blocksOn(two));
    assertThat(disks.command(DRAIN, one).detail()).contains("add a disk");
    List<BlockId> listed = new ArrayList<>();
    for (var page = disks.array.blocksFrom(0, 7);
        !page.isEmpty();
        page = disks.array.blocksFrom(page.getLast().position() + 1, 7)) {
      page.forEach(stored -> listed.add(stored.block()));
    }
    assertThat(listed).doesNotHaveDuplicates().hasSize((int) disks.array.usage().blocks());
  }

  @Test
  void aSlowReaderFollowsABlockBackToADiskThatItHasLeft() throws IOException {
    fillFirst(1);
    Queue<Path> toLeave = new ArrayDeque<>(List.of(one, two, one, two));
    disks.loadBegins =
        read -> {
          if (read.equals(toLeave.peek())) {
            toLeave.remove();
            moveFirstBlockToTheOtherDisk();
          }
        };

    disks.assertReadable(1, 1);
    assertThat(toLeave).isEmpty();
  }

  private void moveFirstBlockToTheOtherDisk() {
    OpenDisk target =
        disks.array.disks().open().stream()
            .filter(disk -> !disk.store().contains(FIRST))
            .findFirst()
            .orElseThrow();
    target.store().replace(TestDisks.row(FIRST), TestDisks.content(FIRST));
    disks.array.keepOnly(FIRST, target);
  }

  @Test
  void missingDiskIsNeverFormattedAndReturnsWithItsBlocks() throws IOException {
    fillFirst(5);
    long generation = disks.array.generation();
    unmountFirst();
    disks.tickUntil(() -> disks.array.generation() > generation);
    disks.restart();
    disks.write(6, 10);

    assertThat(disks.array.contains(FIRST)).isFalse();
    assertThat(disks.status(one).orElseThrow().detail()).contains("mounted");
    assertThat(one).isEmptyDirectory();
    mountFirst();
    disks.assertReadable(1, 10);
  }

  @Test
  void emptyDirectoryIsANewDiskAfterForgetAndTheOldOneCanBeAddedAgain() throws IOException {
    fillFirst(5);
    unmountFirst();
    assertThat(disks.command(FORGET, one).state()).isEqualTo(DONE);
    disks.awaitState(one, "ok");
    assertThat(disks.blocksOn(one)).isZero();

    disks.configure(one, two, folder.resolve("away"));
    disks.assertReadable(1, 5);
  }

  @Test
  void bareMountPointIsNotTakenForAReplacement() throws IOException {
    fillFirst(1);
    unmountFirst();
    disks
        .array
        .disks()
        .context()
        .list
        .put(
            new DiskList.Entry(
                one.toString(), UUID.randomUUID(), DiskList.Use.ACTIVE, one.toString()));
    assertThat(disks.command(FORGET, one).detail())
        .contains("is forgotten", "not drained: keep it");
    disks.restart();

    assertThat(disks.status(one)).isEmpty();
    assertThat(one).isEmptyDirectory();
  }

  private void duplicateWithDamageOnEachDisk() throws IOException {
    fillFirst(4);
    disks.damage(FIRST);
    unmountFirst();
    disks.write(1, 4);
    disks.damage(new BlockId(2));
    mountFirst();
  }

  @Test
  void duplicateIsKeptWhereItVerifies() throws IOException {
    duplicateWithDamageOnEachDisk();
    disks.assertReadable(1, 4);

    disks.moveUntil(() -> disks.array.usage().blocks() == 4);
    disks.assertReadable(1, 4);
  }

  /** As after a power cut during a move between the disks. */
  @Test
  void tornDuplicateIsDroppedWithoutBlamingTheDisk() throws IOException {
    duplicateWithDamageOnEachDisk();

    disks.moveUntil(() -> disks.array.usage().blocks() == 4);

    assertThat(disks.array.disks().open())
        .hasSize(2)
        .allMatch(disk -> disk.store().statistics().checksumMismatches() == 0);
  }

  @Test
  void drainSurvivesARestartAndHidesNoBlockFromReaders() throws IOException {
    fillFirst(100);
    assertThat(disks.command(FORGET, one).state()).isEqualTo(FAILED);
    disks.command(DRAIN, one);
    disks.restart();
    disks.awaitState(one, "draining");
    assertThat(disks.command(FORGET, one).state()).isEqualTo(FAILED);
    assertThat(disks.command(DRAIN, two).state()).isEqualTo(FAILED);
    disks.command(CANCEL_DRAIN, one);
    assertThat(disks.command(POLL_DRAIN, one).detail()).contains("cancelled");

    CompletableFuture<Void> draining = CompletableFuture.runAsync(() -> drain(one));
    while (!draining.isDone()) {
      disks.assertReadable(1, 100);
    }
    draining.join();
    assertThat(disks.command(FORGET, one).state()).isEqualTo(DONE);
    disks.restart();

    assertThat(disks.status(one)).isEmpty();
    disks.assertReadable(1, 100);
  }

  @Test
  void drainWaitsForAnUploadAndKeepsADamagedBlockUntilItIsRestored() throws IOException {
    disks.configure(one);
    BlockWriter upload =
        disks
            .array
            .choose(FIRST)
            .begin(FIRST, TestDisks.BLOCK_BYTES, new BlockPiece.Hint(InodeId.ROOT, 0, 0));
    disks.configure(one, two);
    assertThat(disks.command(DRAIN, one).state()).isEqualTo(JobProgress.State.RUNNING);
    upload.write(0, TestDisks.content(FIRST));
    upload.commit().join();
    disks.damage(FIRST);
    Set<BlockId> reported = ConcurrentHashMap.newKeySet();
    disks.array.onDamage(reported::add);

    disks.moveUntil(() -> disks.command(POLL_DRAIN, one).state() == FAILED);
    assertThat(reported).containsExactly(FIRST);
    assertThat(disks.blocksOn(one)).isOne();

    disks.array.replace(TestDisks.row(FIRST), TestDisks.content(FIRST));
    assertThat(disks.command(POLL_DRAIN, one).state()).isEqualTo(DONE);
    disks.assertReadable(1, 1);
  }

  @Test
  void hungDiskReleasesItsCallersAndDoesNotCountUntilItResponds() throws IOException {
    fillFirst(5);
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    disks.hanging.put(one, gate);
    CompletableFuture<Boolean> deletion =
        CompletableFuture.supplyAsync(() -> disks.array.delete(new BlockId(5)));
    disks.tickUntil(() -> gate.getNumberOfDependents() > 0);
    LongStream.range(0, Disk.HUNG_TICKS).forEach(_ -> disks.array.disks().tick());
    disks.awaitState(one, "failing");
    disks.awaitState(two, "ok"); // the burst of ticks may have caught its probe in flight
    assertThat(deletion.join()).isTrue();

    assertThat(disks.array.contains(FIRST)).isFalse();
    assertThatThrownBy(() -> disks.array.verifyOnDisk(TestDisks.row(FIRST)))
        .hasMessageContaining("not here");
    disks.array.delete(new BlockId(4));
    disks.array.sync();
    disks.write(1, 2);
    disks.assertReadable(1, 3);

    disks.thaw();
    disks.awaitState(one, "ok");
    disks.moveUntil(() -> disks.array.usage().blocks() == 4);
    disks.assertReadable(1, 4);
  }

  @Test
  void readThatHangsTakesItsDiskOutOfService() throws IOException {
    fillFirst(1);
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    disks.readBegins = _ -> gate.join();
    CompletableFuture<Void> read =
        CompletableFuture.runAsync(() -> disks.assertReadable(1, 1), disks.array.readers(FIRST));
    disks.tickUntil(() -> gate.getNumberOfDependents() > 0);
    LongStream.range(0, Disk.HUNG_TICKS).forEach(_ -> disks.array.disks().tick());
    assertThat(disks.array.contains(FIRST)).isFalse();

    gate.complete(true);
    read.join();
    disks.awaitState(one, "ok");
  }

  @Test
  void diskWithThreeSealedFilesIsEmptied() throws IOException {
    fillFirst(83);
    disks.broken.add(one);
    for (int each : List.of(1, 41, 83)) {
      assertThatThrownBy(() -> disks.array.delete(new BlockId(each)))
          .hasMessageContaining("I/O error");
    }
    disks.awaitState(one, "failing");

    disks.moveUntil(() -> disks.command(FORGET, one).state() == DONE);
    disks.assertReadable(2, 40);
    disks.assertReadable(42, 82);
  }

  @Test
  void foreignMisplacedAndNonEmptyDirectoriesAreLeftAlone() throws IOException {
    fillFirst(1);
    Path foreign = Files.createDirectory(folder.resolve("foreign"));
    new DiskDirectory(foreign).format(UUID.randomUUID());
    Path used = folder.resolve("used");
    Files.createDirectories(used.resolve("photos"));
    Path alias = Files.createSymbolicLink(folder.resolve("alias"), one);
    Map<Path, String> reasons =
        Map.of(
            foreign,
            "another server",
            used,
            "must be an empty",
            alias,
            "belongs at",
            folder.resolve("typo"),
            "no such directory");
    disks.configured = List.copyOf(reasons.keySet());

    reasons.forEach(
        (path, reason) -> {
          disks.awaitState(path, "missing");
          assertThat(disks.status(path).orElseThrow().detail()).contains(reason);
        });
    assertThat(foreign.toFile().list()).containsExactly("disk.json");
    assertThat(used.toFile().list()).containsExactly("photos");
    assertThat(disks.status(one).orElseThrow().detail()).contains("no longer in 'disks'");
    disks.assertReadable(1, 1);
  }

  @Test
  void setupSetsAPredecessorsDiskAsideAndQuotesTheDropIn() throws IOException {
    fillFirst(1);
    disks.close();
    DiskSetup setup =
        new DiskSetup(folder.resolve("successor"), List.of(one, folder.resolve("a 5%")));
    setup.prepare(null);

    assertThat(new DiskSetup(disks.data, List.of(one)).setAsideFormer()).isEmpty();
    assertThat(setup.setAsideFormer()).containsExactly(one.resolve("former-1"));
    assertThat(one.resolve("former-1/blocks/00000000.blk")).exists();
    new DiskDirectory(one).requireEmpty();
    assertThat(setup.dropIn()).endsWith("ReadWritePaths=\"-" + folder + "/a 5%%\"\n");
  }

  @Test
  void goldenListAndLabelAreRead() throws IOException {
    Files.writeString(
        folder.resolve("disks.json"),
        """
        {"formatVersion": 1, "disks": [{"path": "/mnt/d1", "disk": "00000000-0000-0000-0000-000000000002",
         "use": "DRAINING", "mountPoint": "/mnt/d1"}]}
        """);
    Files.writeString(
        folder.resolve("disk.json"),
        """
        {"formatVersion": 1, "server": "00000000-0000-0000-0000-000000000001",
         "disk": "00000000-0000-0000-0000-000000000002"}
        """);

    assertThat(new DiskList(folder.resolve("disks.json")).get(Path.of("/mnt/d1")))
        .isEqualTo(new DiskList.Entry("/mnt/d1", new UUID(0, 2), DiskList.Use.DRAINING, "/mnt/d1"));
    assertThat(new DiskDirectory(folder).label())
        .isEqualTo(new DiskDirectory.Label(1, new UUID(0, 1), new UUID(0, 2)));
  }
}
