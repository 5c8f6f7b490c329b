package io.distfs.integration.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three mounts see each other's changes at once. */
final class CoherenceIT {
  private static final Duration SHORT = Duration.ofSeconds(6);

  @TempDir private Path folder;

  @Test
  @Tag("core")
  void nothingIsSeenThatWasReplaced() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount one = TestMount.of(cluster, folder.resolve("one"));
        TestMount two = TestMount.remote(cluster, folder.resolve("two"), "--adapter", "jnr");
        TestMount three =
            TestMount.of(cluster, folder.resolve("three"), "-o", "write-behind=false")) {
      assertCoherent(List.of(one.point(), two.point(), three.point()));
    }
  }

  @Test
  void nothingIsSeenThatWasReplacedOnScopedMounts() throws Exception {
    try (TestHosts hosts = TestHosts.make(3);
        JoinedCluster cluster = new JoinedCluster(folder, hosts)) {
      JoinedCluster.Server server = cluster.begin(0);
      Path token = cluster.token(server, "mount");
      List<Path> points =
          new ArrayList<>(List.of(Files.createDirectory(cluster.mount(server).resolve("tree"))));
      Files.writeString(token, cluster.distfs(server, "token", "mount", "--path=/tree"));
      for (int host : List.of(1, 2)) {
        points.add(
            cluster.mountOn(
                server,
                hosts.host(host),
                "--servers",
                server.host().address(),
                "--token-file=" + token));
      }
      assertCoherent(points);
    }
  }

  private static void assertCoherent(List<Path> points) throws Exception {
    for (long seed : List.of(1L, 2L)) {
      Verdict verdict = Verdict.of(Crowd.run(points, seed, SHORT));
      System.out.println(verdict);
      assertThat(verdict.looks()).hasSizeGreaterThan(20);
      assertThat(verdict.failures()).isEmpty();
      assertThat(verdict.old()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EVICTED", "PAUSED_WITHOUT_CONFLICT"})
  @Tag("full")
  void nothingIsSeenThatWasReplacedInOneTrouble(Trouble trouble) {
    play(2 * List.of(Trouble.values()).indexOf(trouble), 1);
  }

  @Test
  @Tag("full")
  void nothingIsSeenThatWasReplacedInHalfAnHourOfTroubles() {
    play(0, 30);
  }

  @Test
  @Tag("full")
  void nothingIsSeenThatWasReplacedInAnotherHalfHour() {
    play(30, 30);
  }

  private void play(int firstRound, int rounds) {
    Shell.Output output =
        OwnMachine.run(
            Duration.ofMinutes(10).plusSeconds(80L * rounds),
            TroublesMain.class,
            List.of(folder.toString(), Integer.toString(firstRound), Integer.toString(rounds)));
    System.out.println(output.text());
    assertThat(output.status()).as(output.text()).isZero();
  }
}
