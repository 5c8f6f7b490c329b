package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.vfs.Vfs;
import io.distfs.rules.query.LockReader;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.HeldLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock request times out in a partition, and reaches the leader afterwards. */
@InSimulatedTime
class TimedOutLockTest {
  private static FileLock lock(FileLock.Mode mode, long start, long end) {
    return new FileLock(FileLock.Kind.RECORD, mode, start, end, 1, 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {99, Long.MAX_VALUE})
  void theOwnerKeepsExactlyItsEarlierLocks(
      long end, SimulatedNetwork network, @TempDir Path directory) {
    Cluster cluster = Cluster.started(network, directory, "session_seconds 20");
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    InodeId file = mount.create(InodeId.ROOT, "file");
    Vfs.OpenFile open =
        mount.call(vfs -> vfs.open(file, SimulatedKernel.READ_WRITE, Credentials.ROOT));
    List<FileLock> earlier =
        List.of(lock(FileLock.Mode.SHARED, 10, 19), lock(FileLock.Mode.EXCLUSIVE, 30, 39));
    earlier.forEach(lock -> mount.run(vfs -> vfs.lock(open, lock, false)));

    mount.host.isOffline = true;
    assertThatThrownBy(
            () -> mount.run(vfs -> vfs.lock(open, lock(FileLock.Mode.EXCLUSIVE, 0, end), false)))
        .hasMessageContaining("ETIMEDOUT");
    mount.host.isOffline = false;
    Cluster.sleep(Duration.ofSeconds(20));

    assertThat(LockReader.held(cluster.witness.rows(), file))
        .map(HeldLock::lock)
        .isEqualTo(earlier);
  }

  @Test
  void aWaitForAnotherRangeDoesNotKeepTheLock(SimulatedNetwork network, @TempDir Path directory) {
    Cluster cluster = Cluster.started(network, directory, "session_seconds 20");
    CrowdMember mount = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    InodeId file = mount.create(InodeId.ROOT, "file");
    Vfs.OpenFile open =
        mount.call(vfs -> vfs.open(file, SimulatedKernel.READ_WRITE, Credentials.ROOT));
    FileLock ofAnotherOwner =
        new FileLock(FileLock.Kind.RECORD, FileLock.Mode.EXCLUSIVE, 50, 59, 2, 2);
    mount.run(vfs -> vfs.lock(open, ofAnotherOwner, false));
    var waiter =
        Cluster.inThread(
            mount.process,
            "waiter",
            () -> mount.run(vfs -> vfs.lock(open, lock(FileLock.Mode.EXCLUSIVE, 50, 59), true)));
    Cluster.sleep(Duration.ofSeconds(1));

    mount.host.isOffline = true;
    assertThatThrownBy(
            () -> mount.run(vfs -> vfs.lock(open, lock(FileLock.Mode.EXCLUSIVE, 0, 9), false)))
        .hasMessageContaining("ETIMEDOUT");
    mount.host.isOffline = false;
    Cluster.sleep(Duration.ofSeconds(20));

    assertThat(waiter).isNotDone();
    assertThat(LockReader.held(cluster.witness.rows(), file))
        .map(HeldLock::lock)
        .containsExactly(ofAnotherOwner);
  }
}
