package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.TestHosts.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More strangers than there are places for, while the leader dies and a mount writes. */
@Tag("full")
final class StrangersIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int MOUNTING = 3;
  private static final int STRANGE = 4;

  /** With 16 connections each, a quarter more than the 1,024 places of a server. */
  private static final int ADDRESSES = 80;

  /** Each place is taken a few times. */
  private static final int SILENT_ONES = 5_000;

  /** A stranger's 10 s, and what a busy machine may add. */
  private static final long REFUSAL_MILLIS_MAX = 25_000;

  private static final long GROWTH_MEBIBYTES_MAX = 256;
  private static final Pattern LEADER = Pattern.compile("(?m)^leader\\s+(\\d+)");

  @TempDir private Path folder;
  private final List<Process> crowds = new ArrayList<>();

  @AfterEach
  void end() {
    crowds.forEach(Process::destroyForcibly);
  }

  @Test
  void strangersAreRefusedWhileALeaderIsElectedAndAMountGoesOn() throws Exception {
    try (TestHosts hosts = TestHosts.make(STRANGE + 1);
        JoinedCluster cluster = new JoinedCluster(folder, hosts)) {
      Server first = cluster.begin(0);
      List<Server> servers =
          new ArrayList<>(List.of(first, cluster.join(first, 1), cluster.join(first, 2)));
      Path token = folder.resolve("old-token");
      Files.writeString(token, cluster.distfs(first, "token", "mount", "--valid", "1s"));
      cluster.awaitWhole(first, 3);
      Path mount = cluster.mount(first, MOUNTING);
      write(mount, "before");
      Server leader = servers.remove(leader(cluster.status(first)) - 1);
      long before = mebibytes(servers);

      String all =
          servers.stream().map(server -> server.host().address()).collect(Collectors.joining(","));
      Host mounting = hosts.host(MOUNTING);
      begin(mounting, all, folder + "/own.p12", token.toString(), cluster.key(mounting).toString());
      begin(hosts.host(STRANGE), all, String.join(",", hosts.addAddresses(STRANGE, ADDRESSES)));
      awaitMoreRefusals();
      leader.process().kill();
      long killed = System.nanoTime();
      write(mount, "after");
      System.out.printf("written %.1f s after the kill%n", (System.nanoTime() - killed) / 1e9);
      Path again = cluster.mount(servers.getFirst(), MOUNTING);
      Shell.ok(List.of("diff", "-r", mount.toString(), again.toString()));
      awaitMoreRefusals();

      long growth = mebibytes(servers) - before;
      System.out.printf("a server's memory grew by %d MiB%n%s%n", growth, refusals());
      assertThat(growth).isLessThan(GROWTH_MEBIBYTES_MAX);
      assertThat(refusals().values()).allMatch(times -> times.getMax() < REFUSAL_MILLIS_MAX);
      for (Server server : servers) {
        assertThat(Files.size(server.process().log())).as("bytes logged").isLessThan(1 << 20);
      }
    }
  }

  private static int leader(String status) {
    return Integer.parseInt(LEADER.matcher(status).results().findFirst().orElseThrow().group(1));
  }

  private static void write(Path mount, String name) {
    Shell.bash(
        "dd if=/dev/urandom of='%s' bs=1M count=24 conv=fsync".formatted(mount.resolve(name)));
  }

  /** Of the largest; without block files, which are mapped. */
  private static long mebibytes(List<Server> servers) {
    return servers.stream()
        .map(server -> "/proc/" + server.process().pid() + "/status")
        .map(status -> Shell.ok(List.of("awk", "/^RssAnon/ { print $2 }", status)))
        .mapToLong(kibibytes -> Long.parseLong(kibibytes.strip()) >> 10)
        .max()
        .orElseThrow();
  }

  private void begin(Host host, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(OwnMachine.java(Crowd.class));
    command.addAll(List.of(arguments));
    crowds.add(
        new ProcessBuilder(host.command(command))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("refusals").toFile()))
            .start());
  }

  private void awaitMoreRefusals() throws IOException {
    for (Map.Entry<Crowd.Kind, LongSummaryStatistics> before : refusals().entrySet()) {
      Crowd.Kind kind = before.getKey();
      long wanted = before.getValue().getCount() + (kind == Crowd.Kind.SILENT ? SILENT_ONES : 1);
      await(kind.name())
          .atMost(LIMIT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> refusals(kind).getCount() >= wanted);
    }
  }

  private Map<Crowd.Kind, LongSummaryStatistics> refusals() throws IOException {
    Map<Crowd.Kind, LongSummaryStatistics> all = new EnumMap<>(Crowd.Kind.class);
    for (Crowd.Kind kind : Crowd.Kind.values()) {
      all.put(kind, refusals(kind));
    }
    return all;
  }

  /** How many there were so far, and after how many milliseconds. */
  private LongSummaryStatistics refusals(Crowd.Kind kind) throws IOException {
    String printed = Files.readString(folder.resolve("refusals"));
    assertThat(printed.lines().filter(line -> line.contains("Exception in thread"))).isEmpty();
    return Pattern.compile(kind + " (\\d+)\n")
        .matcher(printed)
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .summaryStatistics();
  }
}
