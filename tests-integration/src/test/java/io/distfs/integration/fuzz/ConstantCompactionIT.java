package io.distfs.integration.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminClient;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ConstantMaintenance;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.awaitility.Awaitility;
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
      int _ =
          OwnThread.run(
              () ->
                  new Differential(
                          ext4.mountPoint(),
                          Differential.Subject.mounted(mount.point()),
                          Choice.of("direct"))
                      .runFor(Duration.ofMinutes(1)));
      assertCompacted(cluster, compaction);
    }
  }

  @Test
  void postgresKeepsItsBooksAndItsPageChecksums() {
    onCluster((_, mount) -> postgres(mount, ""));
  }

  @Test
  void postgresRunsFromACloneWithEveryFeatureOnAndTheSpaceReturns() {
    onCluster(
        (cluster, mount) -> {
          String distfs = Checkout.bin("distfs");
          Shell.bash(
              "'%s' set '%s' compression=zstd dedup=on trash=1d quota=1TiB"
                  .formatted(distfs, mount.point()));
          postgres(mount, distfs);
          ClusterCheck.assertClean(cluster);
          Shell.bash(
              "cd '%2$s'; '%1$s' set . trash=off; '%1$s' snapshot delete pg busy; rm -rf pg* .trash"
                  .formatted(distfs, mount.point()));
          try (AdminClient admin = new AdminClient(HostPort.parseAll(cluster.addresses()))) {
            Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(
                    () ->
                        assertThat(admin.clusterState().reports())
                            .map(member -> member.report().blocks())
                            .containsExactly(0L, 0L, 0L));
          }
        });
  }

  private void postgres(TestMount mount, String cloneWith) {
    Path script = Checkout.file("tests-integration/src/test/resources/tools/postgres.sh");
    System.out.println(
        Shell.bash(
            Duration.ofMinutes(20),
            "chmod 755 '%s' && '%s' '%s' 1 20 '%s'"
                .formatted(folder, script, mount.path("pg"), cloneWith)));
  }

  private void onCluster(BiConsumer<TestCluster, TestMount> work) {
    try (TestCluster cluster = TestCluster.start(folder, 3);
        TestMount mount = TestMount.of(cluster, folder);
        ConstantMaintenance compaction = ConstantMaintenance.compact(cluster)) {
      work.accept(cluster, mount);
      assertCompacted(cluster, compaction);
    }
  }

  private static void assertCompacted(TestCluster cluster, ConstantMaintenance compaction) {
    System.out.println("compaction freed " + compaction.total("bytesFreed") + " bytes");
    assertThat(compaction.total("bytesFreed")).isPositive();
    ClusterCheck.assertClean(cluster);
  }
}
