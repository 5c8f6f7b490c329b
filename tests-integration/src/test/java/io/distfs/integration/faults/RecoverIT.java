package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three machines are lost, and an administrator recovers the cluster from the third. */
final class RecoverIT {
  private static final int ENDED = 7;
  private static final int CLIENT = 3;
  private static final Duration SOON = Duration.ofMinutes(2);

  @TempDir private Path folder;

  private static String sums(Path mount) {
    return Shell.bash("cd " + mount + " && find . -type f -print0 | sort -z | xargs -0 md5sum");
  }

  @Test
  void oneServerOfThreeGoesOnWithAllFilesAndTheOthersComeToIt() {
    try (TestHosts hosts = TestHosts.make(4);
        JoinedCluster cluster = new JoinedCluster(folder, hosts)) {
      Server left = cluster.begin(0);
      Server away = cluster.join(left, 1);
      Server burnt = cluster.join(left, 2);
      Path old = cluster.mount(left, CLIENT);
      Shell.bash(
          "cd "
              + old
              + " && for i in {1..50}; do echo $i > small$i; done && head -c 20M /dev/urandom > large && sync * .");
      String before = sums(old);
      cluster.awaitWhole(left, 3);

      left.process().kill();
      List<String> recover = JoinedCluster.setup(left, "recover", "--as-new-cluster", "--yes");
      Shell.Output refused = Shell.run(SOON, recover);
      assertThat(refused.text()).contains("the quorum is not lost");
      assertThat(refused.status()).isNotZero();

      away.process().kill();
      burnt.process().kill();
      Shell.bash("rm -r " + burnt.process().data());
      assertThat(Shell.ok(recover))
          .contains(
              "Server 1 has the log up to entry",
              "now forms the new cluster",
              "--join " + left.host().address());
      left.process().start();
      away.process().start();
      await()
          .atMost(SOON)
          .until(
              () ->
                  Files.readString(Path.of(old + ".log"))
                      .contains("is retired: unmount, and mount again"));
      Path mount = cluster.mount(left, CLIENT);
      assertThat(sums(mount)).isEqualTo(before);
      await()
          .atMost(SOON)
          .untilAsserted(
              () ->
                  assertThat(cluster.status(left))
                      .contains("degraded")
                      .doesNotContain("every block has its copies", "127.0.0.1"));

      assertThat(away.process().endsWithin(SOON)).isTrue();
      assertThat(away.process().awaitEnd()).isEqualTo(ENDED);
      assertThat(away.process().logTail()).contains("distfs-server recover --join");
      Shell.ok(JoinedCluster.setup(away, "recover", "--join", left.host().address(), "--yes"));
      away.process().start();
      cluster.join(left, burnt, "--replace", "3");
      cluster.awaitWhole(left, 3);
      assertThat(cluster.status(left)).contains("every block has its copies");
      assertThat(sums(mount)).isEqualTo(before);
      assertThat(cluster.distfs(left, "verify").lines().filter(line -> line.contains("clean")))
          .hasSize(3);
    }
  }
}
