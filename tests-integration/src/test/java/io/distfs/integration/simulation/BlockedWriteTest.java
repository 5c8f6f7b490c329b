package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.call.Cancellation;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A write waits on a partitioned mount, and loses its right to the file meanwhile. */
@InSimulatedTime
class BlockedWriteTest {
  private static final FileLock LOCK =
      new FileLock(FileLock.Kind.FLOCK, FileLock.Mode.EXCLUSIVE, 0, Long.MAX_VALUE, 1, 1);

  @TempDir private Path directory;

  enum Event {
    CALLER_IS_KILLED,
    LOCK_IS_LOST
  }

  @ParameterizedTest
  @EnumSource
  void itNeverReachesTheFile(Event event, SimulatedNetwork network) {
    Cluster cluster = Cluster.started(network, directory, "session_seconds 10");
    CrowdMember writer = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    CrowdMember other = new CrowdMember(cluster, 1, CrowdMember.Type.MOUNT);
    InodeId file = other.create(InodeId.ROOT, "file");
    Cluster.sleep(Duration.ofSeconds(5));
    Vfs.OpenFile open = writer.call(vfs -> lock(vfs, file));
    InodeId dirty = writer.create(InodeId.ROOT, "dirty");
    writer.host.isOffline = true;
    var _ =
        writer.call(
            vfs -> vfs.setAttributes(dirty, AttributeChange.ofMode(0600), Credentials.ROOT));
    Cluster.sleep(Duration.ofSeconds(3)); // from now on, changes wait for that one

    AtomicBoolean isKilled = new AtomicBoolean();
    CompletableFuture<Integer> write =
        CompletableFuture.supplyAsync(
            () ->
                writer.call(
                    vfs -> {
                      Cancellation.when(isKilled::get);
                      return vfs.write(open, 0, ByteBuffer.allocate(100));
                    }),
            task -> Scheduler.current().newThread(ThreadKind.VIRTUAL, "blocked", task).start());
    Cluster.sleep(Duration.ofSeconds(1));
    switch (event) {
      case CALLER_IS_KILLED -> isKilled.set(true);
      case LOCK_IS_LOST -> other.call(vfs -> lock(vfs, file));
    }
    assertThat(write).isNotDone();
    writer.host.isOffline = false;
    Cluster.sleep(Duration.ofSeconds(20));

    assertThat(other.call(vfs -> vfs.getAttributes(file)).size()).isEqualTo(3);
    assertThat(write).isCompletedExceptionally();
  }

  private static Vfs.OpenFile lock(Vfs vfs, InodeId file) {
    Vfs.OpenFile open = vfs.open(file, SimulatedKernel.READ_WRITE, Credentials.ROOT);
    vfs.lock(open, LOCK, true);
    return open;
  }
}
