package io.distfs.integration.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ConstantMaintenance;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that check their own data, while the cluster compacts without a pause. */
@Tag("full")
final class ConstantCompactionIT {
  @TempDir private Path folder;

  @Test
  void randomCallsAgreeWithExt4() throws InterruptedException {
    try (LoopDevice ext4 = LoopDevice.ext4(folder.resolve("ext4"), 512);
        TestCluster cluster = TestCluster.start(folder, 3);
        TestMount mount = TestMount.of(cluster, folder, "-o", "noatime");
        ConstantMaintenance compaction = ConstantMaintenance.compact(cluster)) {
      ext4.remountWith("noatime");
      List<String> _ =
          OwnThread.run(
              () ->
                  new Differential(
                          ext4.mountPoint(),
                          Differential.Subject.mounted(mount.point()),
                          Choice.of("direct"))
                      .run(1, Duration.ofMinutes(1), Duration.ZERO));
      assertCompacted(cluster, compaction);
    }
  }

  @Test
  void postgresKeepsItsBooksAndItsPageChecksums() {
    try (TestCluster cluster = TestCluster.start(folder, 3);
        TestMount mount = TestMount.of(cluster, folder);
        ConstantMaintenance compaction = ConstantMaintenance.compact(cluster)) {
      Path script = Checkout.file("tests-integration/src/test/resources/tools/postgres.sh");
      System.out.println(
          Shell.bash(
              Duration.ofMinutes(20),
              "chmod 755 '%s' && '%s' '%s' 2 20".formatted(folder, script, mount.path("pg"))));
      assertCompacted(cluster, compaction);
    }
  }

  private static void assertCompacted(TestCluster cluster, ConstantMaintenance compaction) {
    System.out.println("compaction freed " + compaction.total("bytesFreed") + " bytes");
    assertThat(compaction.total("bytesFreed")).isPositive();
    ClusterCheck.assertClean(cluster);
  }
}
