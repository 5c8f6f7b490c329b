package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Overwrites in a file that leaves less free space than makes any of its blocks sparse. */
@InSimulatedTime
class NearlyFullTest {
  /** Nearly divides a block file, so that the free space stays in one run. */
  private static final int BLOCK_BYTES = 496 << 10;

  private static final int WRITE_BYTES = 88 << 10;

  @Test
  void overwritesGoOn(SimulatedNetwork network, @TempDir Path directory) {
    Cluster cluster =
        Cluster.started(network, directory, "servers 1\nreplicas 1\ncapacity_mib 128");
    SimulatedKernel kernel = new Administrator(cluster).kernel;
    Vfs vfs = kernel.vfs;
    Vfs.OpenFile file =
        vfs.create(
            InodeId.ROOT,
            FileName.of("image"),
            SimulatedKernel.FILE,
            SimulatedKernel.READ_WRITE,
            Credentials.ROOT);
    long blocks = vfs.statistics().freeBytes() / BLOCK_BYTES - 2;
    for (long block = 0; block < blocks; block++) {
      int _ = kernel.write(file, block * BLOCK_BYTES, new byte[BLOCK_BYTES]);
      vfs.sync(file, false);
    }

    byte[] fresh = Patterns.of(2, WRITE_BYTES);
    for (long block = 1; block < blocks; block += 2) { // 9 % each of two blocks
      int _ = kernel.write(file, block * BLOCK_BYTES - WRITE_BYTES / 2, fresh);
      vfs.sync(file, false);
    }

    for (long block = 1; block < blocks; block += 2) {
      assertThat(kernel.read(file, block * BLOCK_BYTES - WRITE_BYTES / 2, WRITE_BYTES))
          .isEqualTo(fresh);
    }
  }
}
