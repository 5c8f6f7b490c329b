package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.Throttle;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All servers lose their disks, one after the other, while programs work on two mounts. */
@Tag("full")
final class NothingIsLostIT {
  private static final Duration REPAIR_MAX = Duration.ofMinutes(5);
  private static final int SERVERS = 3;

  /**
   * For each of the two sources, until status has seen the repair. The large file alone then takes
   * over 20 s; on a busy machine, a call of status takes half of that.
   */
  private static final int MEGABITS = 24;

  private static final Pattern RATE = Pattern.compile(" to copy at .*, about .* blocks have ");

  /** The machines: the first servers, those that replace them, those that mount. */
  private static final int FIRST_MOUNTING = 2 * SERVERS;

  @TempDir private Path folder;

  @Test
  void whatCpGitAndFioForcedOutlivesEveryServerThatTheClusterWasBornWith() {
    try (TestHosts hosts = TestHosts.make(FIRST_MOUNTING + 3);
        JoinedCluster cluster = new JoinedCluster(folder, hosts)) {
      Server first = cluster.begin(0);
      Deque<Server> servers =
          new ArrayDeque<>(List.of(first, cluster.join(first, 1), cluster.join(first, 2)));
      cluster.awaitWhole(first, SERVERS);
      Path one = cluster.mount(first, FIRST_MOUNTING);
      Path two = cluster.mount(first, FIRST_MOUNTING + 1);
      // So that to copy takes long enough to be looked at.
      String sum =
          Shell.bash(
              "head -c 128M /dev/urandom | tee '%1$s/large' | cksum && sync '%1$s/large'"
                  .formatted(one));

      List<String> told = new ArrayList<>();
      Workloads onOne = new Workloads(one, "one");
      Workloads onTwo = new Workloads(two, "two");
      try (onOne;
          onTwo) {
        List<Workloads> both = List.of(onOne, onTwo);
        for (int round = 0; round < SERVERS; round++) {
          both.forEach(Workloads::awaitProgress);
          String place = destroy(servers.remove());
          both.forEach(Workloads::awaitProgress);
          try (Throttle _ = Throttle.of(servers.getFirst().host(), MEGABITS);
              Throttle _ = Throttle.of(servers.getLast().host(), MEGABITS)) {
            servers.add(cluster.join(servers.getFirst(), SERVERS + round, "--replace", place));
            awaitStatus(
                cluster, servers.getFirst(), told, RATE.asPredicate().or(NothingIsLostIT::isWhole));
          }
          awaitStatus(cluster, servers.getFirst(), told, NothingIsLostIT::isWhole);
        }
        both.forEach(Workloads::awaitProgress);
      }
      System.out.println(String.join("\n", told) + "\n" + onOne + "\n" + onTwo);

      cluster.awaitWhole(servers.getFirst(), SERVERS);
      Path fresh = cluster.mount(servers.getFirst(), FIRST_MOUNTING + 2); // nothing is cached
      assertThat(Shell.bash("cksum < '%s/large'".formatted(fresh))).isEqualTo(sum);
      onOne.assertAllThere(fresh);
      onTwo.assertAllThere(fresh);
      String verified = cluster.distfs(servers.getFirst(), "verify");
      assertThat(verified.lines().filter(line -> line.contains("clean"))).hasSize(SERVERS);
      assertThat(told).anyMatch(RATE.asPredicate());
    }
  }

  /** Its number. */
  private static String destroy(Server server) {
    String number = Integer.toString(server.number());
    server.process().kill();
    Shell.ok(List.of("rm", "-r", server.process().data().toString()));
    return number;
  }

  private static boolean isWhole(String status) {
    return status.contains("3 alive of 3")
        && status.contains("every block has its copies")
        && !status.contains("joining");
  }

  /** Adds to the list what {@code distfs status} says of copies meanwhile. */
  private static void awaitStatus(
      JoinedCluster cluster, Server asked, List<String> told, Predicate<String> wanted) {
    await()
        .atMost(REPAIR_MAX)
        .untilAsserted(
            () -> {
              String status = cluster.status(asked);
              status.lines().filter(line -> line.startsWith("copies")).forEach(told::add);
              assertThat(status).matches(wanted);
            });
  }
}
