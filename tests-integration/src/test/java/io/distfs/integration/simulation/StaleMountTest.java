package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.setting.SnapshotSchedule;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What goes on beside a mount that is paused beyond its session timeout. */
@InSimulatedTime
class StaleMountTest {
  private static final Duration SETTLING = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir private Path directory;

  private Cluster start(SimulatedNetwork network, int replicas) {
    return Cluster.started(network, directory, "session_seconds 20\nreplicas " + replicas);
  }

  private static AdminSession session(Cluster cluster) {
    var rpc = new SimulatedRpc(cluster.network, new Host("admin"), Identity.client());
    return new AdminSession(rpc, cluster.addresses(), "command", UnaryOperator.identity());
  }

  private static void chmod(CrowdMember by, InodeId inode, int mode) {
    var _ =
        by.call(vfs -> vfs.setAttributes(inode, AttributeChange.ofMode(mode), Credentials.ROOT));
  }

  private static void pauseWithUnsentChange(CrowdMember mount, InodeId inode) {
    Cluster.sleep(SETTLING);
    chmod(mount, inode, 0700);
    chmod(mount, inode, 0750);
    mount.process.pause();
  }

  /** Returns when the mount is stale. */
  private static Vfs.OpenFile disconnectAfterUpload(
      CrowdMember mount, InodeId file, byte[] content) {
    Vfs.OpenFile open =
        mount.call(vfs -> vfs.open(file, SimulatedKernel.READ_WRITE, Credentials.ROOT));
    mount.run(vfs -> vfs.write(open, 0, ByteBuffer.wrap(content)));
    mount.host.observers.add(
        (kind, isResponse) ->
            mount.host.isOffline |=
                isResponse && (kind == MessageKind.BLOCK_PIECE || kind == MessageKind.BLOCK_BATCH));
    Cluster.awaitTrue(() -> mount.wasStale, "the session timeout");
    return open;
  }

  private static void reconnectAndSync(CrowdMember mount, Vfs.OpenFile open) {
    mount.host.observers.clear();
    mount.host.isOffline = false;
    Cluster.sleep(SETTLING);
    assertThat(mount.hasLostSession).isFalse();
    mount.run(vfs -> vfs.sync(open, false));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void itsUploadsOutliveADrainOfEachServer(int replicas, SimulatedNetwork network) {
    Cluster cluster = start(network, replicas);
    Administrator administrator = new Administrator(cluster);
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    InodeId file = mount.create(InodeId.ROOT, "file");
    byte[] content = Patterns.of(2, 300_000);
    Vfs.OpenFile open = disconnectAfterUpload(mount, file, content);
    assertThat(cluster.witness.facts().blocks()).isZero();

    cluster.servers.forEach(administrator::drain);

    reconnectAndSync(mount, open);
    assertThat(cluster.witness.facts().rowsAfter(new BlockId(0), 9))
        .singleElement()
        .satisfies(row -> assertThat(row.info().servers()).hasSize(replicas));
    assertThat(administrator.kernel.content(file)).isEqualTo(content);
    ByteBuffer own = ByteBuffer.allocate(content.length);
    mount.run(vfs -> vfs.read(open, 0, own));
    assertThat(own.array()).isEqualTo(content);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void itsUploadsOutliveTheDrainOfADamagedServer(int damaged, SimulatedNetwork network) {
    Cluster cluster = start(network, 2);
    Administrator administrator = new Administrator(cluster);
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    InodeId file = mount.create(InodeId.ROOT, "file");
    byte[] content = Patterns.of(2, 300_000);
    Vfs.OpenFile open = disconnectAfterUpload(mount, file, content);
    SimulatedServer server = cluster.servers.get(damaged);
    server.disks.rot(1);

    administrator.drain(server);

    reconnectAndSync(mount, open);
    assertThat(administrator.kernel.content(file)).isEqualTo(content);
  }

  private static void schedule(AdminSession session, InodeId directory) {
    long schedule = new SnapshotSchedule(0).with(SnapshotSchedule.Period.MINUTELY, 2).packed();
    var _ =
        session
            .metadata()
            .mutate(
                new Mutation.ChangeSettings(
                    SettingsOwner.of(directory), Map.of(Setting.SNAPSHOTS, schedule)));
  }

  @Test
  void aScheduleIsKeptOnItsDirectory(SimulatedNetwork network) {
    Cluster cluster = start(network, 3);
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    try (AdminSession session = session(cluster)) {
      schedule(session, InodeId.ROOT);
      pauseWithUnsentChange(mount, InodeId.ROOT);
      Cluster.sleep(Duration.ofSeconds(190));

      SnapshotClient snapshots = new SnapshotClient(session);
      List<SnapshotInfo> kept = snapshots.list(InodeId.ROOT, false);
      assertThat(kept).hasSize(2).allMatch(one -> one.number() > 2);
      assertThat(snapshots.unflushed())
          .containsOnlyKeys(kept.stream().map(SnapshotInfo::number).toList());
    }
    assertDelivers(mount, InodeId.ROOT);
  }

  private static void assertDelivers(CrowdMember mount, InodeId inode) {
    mount.process.resume();
    Cluster.sleep(SETTLING);
    assertThat(mount.hasLostSession).isFalse();
    assertThat(mount.call(vfs -> vfs.getAttributes(inode)).mode() & 0777).isEqualTo(0750);
  }

  @Test
  void aVolumeSnapshotWaitsOnlyForTheTimeout(SimulatedNetwork network) {
    Cluster cluster = start(network, 3);
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    InodeId volume = mount.call(StaleMountTest::makeVolume);
    pauseWithUnsentChange(mount, volume);
    try (AdminSession session = session(cluster)) {
      SnapshotClient snapshots = new SnapshotClient(session);
      FileName name = FileName.of("first");
      assertThatThrownBy(() -> snapshots.takeComplete(volume, name))
          .hasMessageContaining("c0 is unresponsive");
      Cluster.sleep(TIMEOUT);
      assertThat(snapshots.takeComplete(volume, name)).isEqualTo(snapshots.root(volume, name));
      assertThat(snapshots.unflushed().get(1L))
          .map(AwaitedMount::name)
          .containsExactly(ByteString.of("c0"));
    }
    assertDelivers(mount, volume);
  }

  private static InodeId makeVolume(Vfs vfs) {
    return vfs.makeNode(
            InodeId.ROOT, FileName.of("volume"), SimulatedKernel.DIRECTORY, 0, Credentials.ROOT)
        .inode();
  }

  /** Otherwise the snapshot would refuse one change, and the mount would keep the others. */
  @Test
  void aFirstSnapshotConflictsWithAnUnsentRemoval(SimulatedNetwork network) {
    Cluster cluster = start(network, 3);
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    Cluster.sleep(SETTLING);
    InodeId volume = mount.call(StaleMountTest::makeVolume);
    mount.run(vfs -> vfs.removeDirectory(InodeId.ROOT, FileName.of("volume"), Credentials.ROOT));
    mount.process.pause();
    try (AdminSession session = session(cluster)) {
      assertThat(
              new SnapshotClient(session).take(volume, FileName.of("first"), _ -> {}).unflushed())
          .hasSize(1);
    }
    assertThat(mount.hasLostSession).isTrue();
  }

  @Test
  void aTemporarySnapshotDoesNotFailAnUnsentRemoval(SimulatedNetwork network) {
    Cluster cluster = start(network, 3);
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    Cluster.sleep(SETTLING);
    InodeId volume = mount.call(StaleMountTest::makeVolume);
    mount.run(vfs -> vfs.removeDirectory(InodeId.ROOT, FileName.of("volume"), Credentials.ROOT));
    mount.process.pause();
    try (AdminSession session = session(cluster)) {
      assertThat(new SnapshotClient(session).take(volume, null, _ -> {}).unflushed()).hasSize(1);
      mount.process.resume();
      Cluster.sleep(SETTLING);

      assertThat(mount.hasLostSession).isFalse();
      assertThat(mount.call(Vfs::unsavedFiles)).isEmpty();
      assertThatThrownBy(() -> mount.call(vfs -> vfs.lookup(InodeId.ROOT, FileName.of("volume"))))
          .hasMessageContaining("ENOENT");
    }
  }

  @Test
  void aScheduleWaitsForAMountThatMayHaveRemovedItsDirectory(SimulatedNetwork network) {
    Cluster cluster = start(network, 3);
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    Cluster.sleep(SETTLING);
    InodeId volume = mount.call(StaleMountTest::makeVolume);
    mount.run(Vfs::syncAll);
    try (AdminSession session = session(cluster)) {
      schedule(session, volume);
      chmod(mount, InodeId.ROOT, 0700);
      chmod(mount, volume, 0700);
      chmod(mount, volume, 0750);
      mount.process.pause();
      Cluster.sleep(Duration.ofSeconds(190));

      assertDelivers(mount, volume);
      assertThat(mount.wasStale).isTrue();
      SnapshotClient snapshots = new SnapshotClient(session);
      Cluster.awaitTrue(() -> !snapshots.list(volume, false).isEmpty(), "the first snapshot");
      assertThat(snapshots.unflushed()).isEmpty();
    }
  }

  @Test
  void failoversDoNotRestartTheWholeWait(SimulatedNetwork network) {
    Cluster cluster = start(network, 3);
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    pauseWithUnsentChange(mount, InodeId.ROOT);
    Cluster.sleep(Duration.ofSeconds(15));
    cluster.log.transfer(Objects.requireNonNull(cluster.log.leader()), null);
    Cluster.sleep(Duration.ofSeconds(13));
    assertThat(mount.wasStale).isTrue();
    assertDelivers(mount, InodeId.ROOT);
  }

  @Test
  void aMountThatHasReturnedGetsTheWholeTimeoutAgain(SimulatedNetwork network) {
    Cluster cluster = start(network, 3);
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    pauseWithUnsentChange(mount, InodeId.ROOT);
    Cluster.sleep(Duration.ofSeconds(15));
    assertDelivers(mount, InodeId.ROOT);
    assertThat(cluster.witness.facts().leaseTakers()).hasSize(1);
    mount.process.pause();
    cluster.log.transfer(Objects.requireNonNull(cluster.log.leader()), null);
    Cluster.sleep(Duration.ofSeconds(18));
    assertThat(mount.wasStale).isFalse();
  }
}
