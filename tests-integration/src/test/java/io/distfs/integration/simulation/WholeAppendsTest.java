package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.KernelInode.PAGE;
import static io.distfs.integration.simulation.SimulatedKernel.APPEND;
import static io.distfs.integration.simulation.SimulatedKernel.READ_ONLY;
import static io.distfs.integration.simulation.SimulatedKernel.WRITE_ONLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.InodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Appends through a write-only descriptor, on each kernel. */
@InSimulatedTime
class WholeAppendsTest {
  private static final int WRITER = 1;
  private static final int READER = 2;

  @TempDir private Path directory;

  /** The file has the bytes 1, 2 and 3. */
  private void withFile(
      Linux linux, SimulatedNetwork network, BiConsumer<KernelConnection, InodeId> test) {
    Cluster cluster = Cluster.started(network, directory, "session_seconds 20");
    InodeId id = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT).create(InodeId.ROOT, "file");
    new CrowdMember(cluster, 1, CrowdMember.Type.WITHOUT_LEASES)
        .run(
            vfs -> {
              KernelConnection kernel = new KernelConnection(vfs, linux);
              vfs.onInvalidate(kernel.listener);
              Cluster.sleep(Duration.ofSeconds(3)); // until it gets leases
              test.accept(kernel, id);
            });
  }

  @ParameterizedTest
  @EnumSource
  void anAppendAcrossPagesIsOneRequest(Linux linux, SimulatedNetwork network) {
    withFile(
        linux,
        network,
        (kernel, id) -> {
          AtomicInteger requests = new AtomicInteger();
          new KernelChanges(new KernelFile(kernel, id, WRITE_ONLY | APPEND, WRITER))
              .write(0, new byte[PAGE], requests::incrementAndGet);
          assertThat(requests).hasValue(1);
        });
  }

  @ParameterizedTest
  @EnumSource
  void aReaderThatHasTheLastPageSeesTheAppend(Linux linux, SimulatedNetwork network) {
    withFile(
        linux,
        network,
        (kernel, id) -> {
          KernelReads earlier = new KernelReads(new KernelFile(kernel, id, READ_ONLY, READER));
          assertThat(earlier.read(0, 3)).containsExactly(1, 2, 3);
          Cluster.sleep(Duration.ofSeconds(3)); // until its lease is old enough
          // Its open leaves the page in place only if the first read has updated atime before.
          earlier = new KernelReads(new KernelFile(kernel, id, READ_ONLY, READER));
          assertThat(earlier.read(0, 3)).containsExactly(1, 2, 3);
          KernelFile writer = new KernelFile(kernel, id, WRITE_ONLY | APPEND, WRITER);
          assertThat(writer.inode.find(0)).isNotNull();

          new KernelChanges(writer).write(0, new byte[] {4}, () -> {});

          assertThat(earlier.read(0, 4)).containsExactly(1, 2, 3, 4);
          assertThat(new KernelFile(kernel, id, READ_ONLY, READER).bypassesCache)
              .as("a later reader bypasses the pages only where it can still map the file")
              .isEqualTo(linux.mapsUncached);
        });
  }
}
