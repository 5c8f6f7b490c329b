package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Any fsync makes durable what the mount has buffered for other open files. */
@InSimulatedTime
class MountWideSyncTest {
  @TempDir private Path directory;

  enum Target {
    FILE,
    DIRECTORY
  }

  @ParameterizedTest
  @CsvSource({
    "MOUNT, FILE",
    "MOUNT, DIRECTORY",
    "WITHOUT_WRITE_BEHIND, FILE",
    "WITHOUT_WRITE_BEHIND, DIRECTORY"
  })
  void anEarlierWriteOutlivesTheMount(
      CrowdMember.Type type, Target target, SimulatedNetwork network) {
    Cluster cluster = Cluster.started(network, directory, "session_seconds 10");
    CrowdMember writer = new CrowdMember(cluster, 0, type);
    CrowdMember reader = new CrowdMember(cluster, 1, CrowdMember.Type.MOUNT);
    Cluster.sleep(Duration.ofSeconds(5)); // until they get leases
    InodeId written = writer.create(InodeId.ROOT, "written");
    InodeId synced = writer.create(InodeId.ROOT, "synced");

    writer.run(
        vfs -> {
          Vfs.OpenFile open = vfs.open(written, READ_WRITE, ROOT);
          int _ = vfs.write(open, 0, ByteBuffer.allocate(10)); // brings the write lease
          int _ = vfs.write(open, 0, ByteBuffer.allocate(100));
          switch (target) {
            case FILE -> vfs.sync(vfs.open(synced, READ_WRITE, ROOT), false);
            case DIRECTORY -> vfs.syncDirectory(InodeId.ROOT);
          }
          writer.host.isOffline = true;
        });
    Cluster.sleep(Duration.ofSeconds(30)); // until its session has ended

    assertThat(reader.call(vfs -> vfs.getAttributes(written)).size()).isEqualTo(100);
  }
}
