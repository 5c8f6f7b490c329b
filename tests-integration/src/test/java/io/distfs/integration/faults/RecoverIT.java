package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two of three servers are lost for good, and what is left goes on, as an administrator does it.
 */
final class RecoverIT {
  private static final int ENDED = 7;
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir private Path folder;

  private static String recover(ServerProcess server, String... options) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(Checkout.bin("distfs-server"), "recover"));
    command.addAll(List.of("--config", server.config().toString()));
    command.addAll(List.of(options));
    return Shell.ok(command);
  }

  private static String sums(TestMount mount) {
    return Shell.bash(
        "cd " + mount.point() + " && find . -type f -print0 | sort -z | xargs -0 md5sum");
  }

  @Test
  void oneServerOfThreeGoesOnWithAllFilesAndTheOthersComeToIt() {
    try (TestCluster cluster = TestCluster.start(folder, 3)) {
      ServerProcess left = cluster.servers().get(0);
      ServerProcess away = cluster.servers().get(1);
      ServerProcess burnt = cluster.servers().get(2);
      String before;
      try (TestMount mount = TestMount.of(cluster, folder)) {
        Shell.bash(
            "cd "
                + mount.point()
                + " && for i in {1..50}; do echo $i > small$i; done"
                + " && head -c 20M /dev/urandom > large && sync");
        before = sums(mount);
        cluster.servers().forEach(ServerProcess::kill);
        Shell.bash("rm -r " + burnt.data());

        assertThat(recover(left, "--as-new-cluster", "--yes"))
            .contains("Server 1 has the log up to entry", "now forms the new cluster");
        left.start();
        await()
            .atMost(SOON)
            .until(() -> mount.logTail().contains("is retired: unmount, and mount again"));
        mount.kill();
      }
      try (TestMount mount = TestMount.of(cluster, folder)) {
        assertThat(sums(mount)).isEqualTo(before);

        away.start();
        assertThat(away.awaitEnd()).isEqualTo(ENDED);
        assertThat(away.logTail()).contains("distfs-server recover --join");
        recover(away, "--join", left.address(), "--yes");
        away.start();
        Shell.ok(
            List.of(
                Checkout.bin("distfs-server"),
                "format",
                "--config",
                burnt.config().toString(),
                "--cluster",
                left.data().resolve("cluster.json").toString(),
                "--id",
                "3"));
        burnt.start();
        await()
            .atMost(SOON)
            .until(
                () ->
                    distfs(cluster, "servers")
                            .lines()
                            .filter(line -> line.contains("alive"))
                            .count()
                        == 3);
        assertThat(distfs(cluster, "status", "--wait")).contains("every block has its copies");
        assertThat(sums(mount)).isEqualTo(before);
        mount.unmount();
      }
      ClusterCheck.assertClean(cluster);
    }
  }

  private static String distfs(TestCluster cluster, String... words) {
    List<String> command = new ArrayList<>(List.of(Checkout.bin("distfs")));
    command.addAll(List.of(words));
    command.addAll(List.of("--servers", cluster.addresses()));
    return Shell.run(Shell.LIMIT, command).text();
  }
}
