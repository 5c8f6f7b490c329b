package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.READ_ONLY;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.InodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A page is lost and read again between the kernel's copy of a write and its request. */
@InSimulatedTime
class RefilledPagesTest {
  private static final int WRITER = 1;
  private static final int READER = 2;

  @TempDir private Path directory;

  /** How the kernel loses the page. */
  enum Loss {
    EVICTION,

    /** The read after a change updates atime, so its open keeps no page. */
    OPEN
  }

  /** The file has the bytes 1, 2 and 3, and the writer has read them. */
  private void withWriter(SimulatedNetwork network, Consumer<KernelFile> test) {
    Cluster cluster = Cluster.started(network, directory, "session_seconds 20");
    InodeId id = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT).create(InodeId.ROOT, "file");
    new CrowdMember(cluster, 1, CrowdMember.Type.WITHOUT_LEASES)
        .run(
            vfs -> {
              KernelConnection kernel = new KernelConnection(vfs, Linux.V7_3);
              vfs.onInvalidate(kernel.listener);
              Cluster.sleep(Duration.ofSeconds(3)); // until it gets leases
              KernelFile writer = new KernelFile(kernel, id, READ_WRITE, WRITER);
              new KernelChanges(writer).write(0, new byte[] {1}, () -> {});
              Cluster.sleep(Duration.ofSeconds(3)); // until its lease is old enough
              assertThat(new KernelReads(writer).read(0, 3)).containsExactly(1, 2, 3);
              test.accept(writer);
            });
  }

  @ParameterizedTest
  @EnumSource
  void aWriteIsReadAfterItHasReturned(Loss loss, SimulatedNetwork network) {
    withWriter(
        network,
        writer -> {
          KernelChanges changes = new KernelChanges(writer);
          changes.write(0, new byte[] {8}, () -> {});

          changes.write(1, new byte[] {9}, () -> refill(writer, loss));

          assertThat(new KernelReads(writer).read(0, 3)).containsExactly(8, 9, 3);
        });
  }

  private static void refill(KernelFile writer, Loss loss) {
    if (loss == Loss.EVICTION) {
      writer.inode.evict(0);
    }
    int flags = loss == Loss.OPEN ? READ_ONLY : READ_WRITE;
    KernelFile reader = new KernelFile(writer.kernel, writer.inode.id, flags, READER);
    assertThat(new KernelReads(reader).read(0, 3)).as("the refill").containsExactly(8, 2, 3);
  }

  @Test
  void aThreadThatReadsAndThenWritesKeepsItsPage(SimulatedNetwork network) {
    withWriter(
        network,
        writer -> {
          KernelInode.Page page = writer.inode.find(0);

          new KernelChanges(writer).write(1, new byte[] {9}, () -> {});

          assertThat(writer.inode.find(0)).isNotNull().isSameAs(page);
        });
  }
}
