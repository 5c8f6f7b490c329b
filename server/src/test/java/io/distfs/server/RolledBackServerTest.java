package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.recovery.Backup;
import io.distfs.server.recovery.Recovery;
import io.distfs.server.recovery.Restore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.OtherUsers;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.HealthCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single server whose data directory is put back to an older state, unlike its disk. */
class RolledBackServerTest {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final ServerId ONLY = new ServerId(1);

  @TempDir private Path folder;
  private final HostPort address = FreePort.next();
  private List<Path> disks = List.of();
  private @Nullable ServerAssembly server;

  private Path data() {
    return folder.resolve("data");
  }

  private void format(boolean withDisk) throws IOException {
    Formatter.format(data(), Formatter.newCluster(List.of(address), 1, Instant.EPOCH), ONLY);
    disks = withDisk ? List.of(Files.createDirectory(folder.resolve("disk"))) : List.of();
  }

  private void start() {
    LiveSettings live = new LiveSettings(SOON, "", Duration.ZERO, disks);
    ServerSettings settings =
        new ServerSettings(
            data(), address, 64 << 20, 16 << 20, StoreSettings.DEFAULT, SOON, OtherUsers.REFUSED);
    server = ServerAssembly.start(settings.withLive(() -> live), _ -> {});
    await().atMost(SOON).until(server::isReady);
  }

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  private BlockId write(String name) {
    try (TestClient client = new TestClient(List.of(address))) {
      client.open();
      byte[] bytes = content(name);
      BlockId block = client.grantBlock();
      List<ServerId> holders = client.writeBlock(block, bytes, address, List.of()).forced();
      assertThat(client.commit(client.create(name), block, bytes, holders, 1).errno())
          .isEqualTo(Errno.OK);
      return block;
    }
  }

  private static byte[] content(String name) {
    return name.repeat(4096).getBytes(StandardCharsets.US_ASCII);
  }

  private void assertReadable(BlockId block, String name) {
    try (TestClient client = new TestClient(List.of(address))) {
      assertThat(client.readBlock(address, block, 0, content(name).length))
          .isEqualTo(content(name));
    }
  }

  private BlockId runAndWrite(String name) {
    start();
    BlockId block = write(name);
    stop();
    return block;
  }

  private static void copy(Path from, Path to) throws IOException {
    DirectoryTree.delete(to);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private void acceptRollback() {
    try (DataFolder held = DataFolder.open(data(), DataFolder.Purpose.RECOVER)) {
      new Recovery(held, StoreSettings.DEFAULT, disks).asNewCluster();
    }
  }

  private void assertRefused() {
    assertThatThrownBy(this::start).hasMessageContainingAll("rolled back", "--as-new-cluster");
  }

  @Test
  void rollbackIsRefusedAndCanBeUndone() throws IOException {
    format(true);
    runAndWrite("old");
    copy(data(), folder.resolve("image"));
    BlockId newer = runAndWrite("new");
    copy(data(), folder.resolve("newest"));

    copy(folder.resolve("image"), data());
    assertRefused();
    assertRefused();

    copy(folder.resolve("newest"), data());
    start();
    assertReadable(newer, "new");
  }

  @Test
  void acceptedRollbackReusesNoBlockIdEvenIfItIsRepeated() throws IOException {
    format(true);
    BlockId old = runAndWrite("old");
    copy(data(), folder.resolve("image"));
    BlockId newest = runAndWrite("new");

    for (int round = 0; round < 2; round++) {
      copy(folder.resolve("image"), data());
      assertRefused();
      acceptRollback();
      BlockId next = runAndWrite("new");
      assertThat(next.value()).isGreaterThan(newest.value());
      newest = next;
    }
    start();
    assertReadable(old, "old");
  }

  @Test
  void blocksInTheDataDirectoryExposeOlderMetadataButNotAnOlderStateWithItsLog()
      throws IOException {
    format(false);
    runAndWrite("old");
    copy(data(), folder.resolve("image"));
    BlockId newer = runAndWrite("new");

    copy(folder.resolve("image/meta"), data().resolve("meta")); // as a crash leaves it
    start();
    assertReadable(newer, "new");
    stop();

    copy(folder.resolve("image/meta"), data().resolve("meta"));
    copy(folder.resolve("image/raft"), data().resolve("raft"));
    assertRefused();
  }

  @Test
  void diskThatWasAbsentUntilTheLogPassedItsMarkStillExposesTheRollback() throws IOException {
    format(true);
    runAndWrite("old");
    copy(data(), folder.resolve("image"));
    runAndWrite("new");
    copy(folder.resolve("image"), data());
    Files.move(disks.getFirst(), folder.resolve("away"));
    start();
    try (TestClient client = new TestClient(List.of(address))) {
      client.open();
      for (int i = 0; i < 50; i++) {
        client.create("file" + i);
      }
    }
    stop();

    Files.move(folder.resolve("away"), disks.getFirst());
    assertRefused();
  }

  @Test
  void blockThatOnlyOtherMetadataHasFreedStays() throws IOException {
    format(true);
    BlockId old = runAndWrite("old");
    copy(data(), folder.resolve("image"));
    runAndWrite("new");
    copy(data(), folder.resolve("newest"));
    copy(folder.resolve("image"), data());
    Files.move(disks.getFirst(), folder.resolve("away"));
    start();
    try (TestClient client = new TestClient(List.of(address))) {
      client.open();
      InodeId file = client.unlink("old").removed().inode();
      client.mutate(new Mutation.PunchHole(file, 0, content("old").length, new Timestamp(0, 0)));
      await().atMost(SOON).until(() -> client.verify(address).blocks() == 0);
    }
    stop();
    Files.move(folder.resolve("away"), disks.getFirst());
    assertRefused();

    copy(folder.resolve("newest"), data());
    start();
    assertReadable(old, "old");
  }

  @Test
  void blockThatAWriterAbandonsUnderOlderMetadataStays() throws IOException {
    BlockId newer = startImageWithoutItsDisk();
    mountDisk();
    try (TestClient client = new TestClient(List.of(address))) {
      client.open();
      assertThat(client.grantBlock()).isEqualTo(newer);
      client.abandon(address, newer);
    }
    assertDiskIsUnharmed(newer);
  }

  @Test
  void drainUnderOlderMetadataMovesNoBlock() throws IOException {
    BlockId newer = startImageWithoutItsDisk();
    mountDisk();
    drainDisk();
    assertDiskIsUnharmed(newer);
  }

  @Test
  void blockIsNoSecondCopyOfOneThatOlderMetadataHasGivenItsId() throws IOException {
    BlockId newer = startImageWithoutItsDisk();
    assertThat(write("alt")).isEqualTo(newer);
    mountDisk();
    drainDisk(); // ends only when the second copies are dealt with
    assertDiskIsUnharmed(newer);
  }

  /** The image gets a second disk. Returns the block "new", which it does not know. */
  private BlockId startImageWithoutItsDisk() throws IOException {
    format(true);
    runAndWrite("old");
    copy(data(), folder.resolve("image"));
    BlockId newer = runAndWrite("new");
    copy(data(), folder.resolve("newest"));
    copy(folder.resolve("image"), data());
    copy(disks.getFirst(), folder.resolve("unharmed"));
    Files.move(disks.getFirst(), folder.resolve("away"));
    disks = List.of(disks.getFirst(), Files.createDirectory(folder.resolve("spare")));
    start();
    await().atMost(SOON).until(() -> status(disks.getLast()), hasState(DiskStatus.State.OK));
    return newer;
  }

  /** Waits until the server has opened or refused it. */
  private void mountDisk() throws IOException {
    Path disk = disks.getFirst();
    Files.move(folder.resolve("away"), disk);
    await()
        .atMost(SOON)
        .until(
            () -> status(disk),
            hasState(DiskStatus.State.OK)
                .or(found -> found.stream().anyMatch(one -> one.detail().contains("rolled back"))));
  }

  private static Predicate<List<DiskStatus>> hasState(DiskStatus.State state) {
    return found -> found.stream().anyMatch(one -> one.state() == state);
  }

  /** Empty until the server has tried to open it. */
  private List<DiskStatus> status(Path disk) {
    try (TestClient client = new TestClient(List.of(address))) {
      RpcClient.Outgoing request =
          RpcClient.Outgoing.of(HealthCodec.VITALS_REQUEST.encode(Empty.MESSAGE));
      return HealthCodec.VITALS
          .decode(client.call(address, Lane.CONTROL, MessageKind.VITALS, request).header())
          .disks()
          .stream()
          .filter(status -> status.path().equals(disk.toString()))
          .toList();
    }
  }

  /** Waits until the drain has succeeded or failed. */
  private void drainDisk() {
    ByteBuffer drain =
        MaintenanceCodec.DISK_REQUEST.encode(
            new DiskRequest(DiskRequest.Action.DRAIN, ONLY, disks.getFirst().toString()));
    await()
        .atMost(SOON)
        .until(
            () ->
                MaintenanceCodec.PROGRESS.decode(
                    AdminCall.ask(
                        data().resolve("admin"), MessageKind.DISK_ADMIN, drain.duplicate(), SOON)),
            progress -> progress.state() != JobProgress.State.RUNNING);
  }

  /** Opening a block file writes to it, and so does deleting a second copy within one disk. */
  private void assertDiskIsUnharmed(BlockId newer) throws IOException {
    stop();
    Path disk = disks.getFirst();
    List<Path> changed = new ArrayList<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(folder.resolve("unharmed/blocks"), "*.blk")) {
      for (Path file : files) {
        if (Files.mismatch(file, disk.resolve("blocks").resolve(file.getFileName())) >= 0) {
          changed.add(file.getFileName());
        }
      }
    }
    disks = List.of(disk);
    copy(folder.resolve("newest"), data());
    start();
    assertReadable(newer, "new");
    assertThat(changed).isEmpty();
  }

  @Test
  void backupOfABusyServerReplacesALostDataDirectoryOnceThatIsAccepted() throws IOException {
    format(true);
    start();
    BlockId old = write("old");
    Path backup = folder.resolve("backup");
    try (FileWriter writer = new FileWriter(List.of(address), "busy")) {
      writer.awaitMore();
      Backup.create(data(), backup);
    }
    assertThat(data()).isDirectoryNotContaining("glob:**/checkpoint-*");
    BlockId newer = write("new");
    stop();
    assertThatThrownBy(() -> Restore.into(data(), backup))
        .hasMessageContaining("still has metadata");

    DirectoryTree.delete(data());
    Restore.into(data(), backup);
    assertThatThrownBy(this::start).hasMessageContaining("distfs-server recover");
    acceptRollback();
    start();

    assertReadable(old, "old");
    assertThat(write("new").value()).isGreaterThan(newer.value());
    try (TestClient client = new TestClient(List.of(address))) {
      assertThat(client.verify(address).problems()).isEmpty();
      client.open();
      assertThatThrownBy(() -> client.create("old")).hasMessageContaining("EEXIST");
    }
  }

  @Test
  void damagedBackupIsNotRestored() throws IOException {
    format(false);
    start();
    write("old");
    Path backup = folder.resolve("backup");
    Backup.create(data(), backup);
    try (DirectoryStream<Path> tables = Files.newDirectoryStream(backup.resolve("meta"), "*.sst")) {
      Path table = tables.iterator().next();
      byte[] bytes = Files.readAllBytes(table);
      bytes[4] ^= 1;
      Files.write(table, bytes);
    }
    Path empty = folder.resolve("empty");
    assertThatThrownBy(() -> Restore.into(empty, backup)).hasMessageContaining("checksum");
    assertThat(empty.resolve("meta")).doesNotExist();
  }
}
