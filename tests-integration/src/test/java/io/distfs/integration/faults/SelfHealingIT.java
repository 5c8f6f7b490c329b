package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Healing, draining, removing and rebalancing by the administrator's commands, on hosts joined by
 * init and join.
 */
@Tag("full")
final class SelfHealingIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int RETIRED = 7;

  @TempDir private Path folder;
  private TestHosts hosts;
  private JoinedCluster cluster;
  private final List<Server> servers = new ArrayList<>();

  @BeforeEach
  void makeHosts() {
    hosts = TestHosts.make(5);
    cluster = new JoinedCluster(folder, hosts);
  }

  @AfterEach
  void close() {
    try (TestHosts _ = hosts) {
      cluster.close();
    }
  }

  @Test
  void leaderIsDrainedAndRemovedUnderAWriter() throws Exception {
    Path mount = start(4, "1GiB");
    writeFiles(mount, 100);
    Server leader = takeLeader();
    String id = Integer.toString(leader.number());
    assertThatThrownBy(() -> distfs("servers remove " + id)).hasMessageContaining("not drained");
    assertThat(distfs("servers drain --dry-run " + id)).contains("would move");

    Path files = Files.createDirectory(mount.resolve("acked"));
    try (AckedFiles writer = new AckedFiles(files)) {
      awaitWrites(writer);
      assertThat(number("bytesLeft", finish("servers drain " + id))).isZero();
      assertThat(distfs("servers remove " + id)).contains("is removed");
      awaitWrites(writer);
      AckedFiles.assertAllThere(files, writer.stop());
    }
    assertThat(leader.process().awaitEnd()).as(leader.process().logTail()).isEqualTo(RETIRED);
    finish("heal");
    assertFilesAreIntact();
    assertThatThrownBy(() -> distfs("servers drain " + servers.getFirst().number()))
        .hasMessageContaining("distfs copies 2");
  }

  @Test
  void fourServersSurviveTwoFailuresInARow() throws Exception {
    Path mount = start(4, "1GiB");
    for (Server server : servers) {
      server.process().configure(List.of("heal-after: 10s", "domain: rack-" + server.number()));
      Shell.bash("kill -HUP " + server.process().pid());
    }
    writeFiles(mount, 100);
    Server first = takeLeader();
    distfs("servers quiet " + first.number() + " 1h");
    first.process().kill();
    assertThatThrownBy(() -> distfs("heal --timeout 20s")).hasMessageContaining("timed out");
    distfs("servers quiet " + first.number() + " 0");
    assertThat(number("blocksLacking", finish("heal"))).isZero();
    assertThat(distfs("servers --json"))
        .contains(
            "\"state\" : \"out\"", "\"voter\" : false", "rack-" + servers.getFirst().number());

    Server second = takeLeader();
    second.process().kill();
    assertFilesAreIntact();
    Shell.bash("dd if=/dev/urandom of='%s/after' bs=128K count=1 conv=fsync".formatted(mount));

    first.process().start();
    await().atMost(LIMIT).untilAsserted(() -> finish("heal"));
    distfs("servers remove " + second.number());
    await().atMost(LIMIT).until(() -> replicas() == 3 * 101);
    assertThat(distfs("servers --json")).doesNotContain("\"voter\" : false");
    second.process().start();
    assertThat(second.process().endsWithin(LIMIT)).as(second.process().logTail()).isTrue();
    assertThat(second.process().awaitEnd()).isEqualTo(RETIRED);
  }

  @Test
  void missedBlocksAreRepairedAndALowerFactorFreesAThird() {
    int blocks = 2_000;
    Path mount = start(3, "1GiB");
    servers.getLast().process().stop();
    writeFiles(mount, blocks);
    servers.getLast().process().start();
    long began = System.nanoTime();
    finish("heal");
    System.out.printf(
        "%d blocks repaired %s after the server's start%n",
        blocks, Duration.ofNanos(System.nanoTime() - began));
    await().atMost(LIMIT).until(() -> replicas() == 3L * blocks);

    assertThat(cluster.distfsAtTerminal(servers.getFirst(), "n", "copies", "1").text())
        .contains("Continue?", "nothing was changed");
    assertThat(distfs("copies 2")).contains("from 3 to 2 deletes replicas");
    await().atMost(LIMIT).until(() -> replicas() == 2L * blocks);
    assertFilesAreIntact();
  }

  @Test
  void fourthServerMakesTheSpaceThatDfShowsWritable() throws IOException {
    Path mount = start(3, "256MiB");
    fill(mount.resolve("before"));
    join("256MiB");
    awaitAllServers();
    assertThat(number("spreadPercent", finish("rebalance"))).isLessThanOrEqualTo(5);
    long shown = Files.getFileStore(mount).getUsableSpace();
    assertThat(shown).isGreaterThan(50L << 20);
    assertThat(fill(mount.resolve("after"))).isGreaterThanOrEqualTo(shown * 9 / 10);
  }

  /** Starts a cluster, and mounts it on a host without a server. */
  private Path start(int count, String capacity) {
    servers.add(cluster.begin(install(capacity)));
    while (servers.size() < count) {
      join(capacity);
    }
    awaitAllServers();
    return cluster.mount(servers.getFirst(), 4);
  }

  private void join(String capacity) {
    servers.add(cluster.join(servers.getFirst(), install(capacity)));
  }

  private Server install(String capacity) {
    return cluster.install(
        servers.size(), folder.resolve("server" + servers.size()), capacity, List.of());
  }

  private void awaitAllServers() {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(number("serversAlive", distfs("status --wait --json")))
                    .isEqualTo(servers.size()));
  }

  /** Removes the leader from the servers that commands are run on. */
  private Server takeLeader() {
    Matcher found =
        Pattern.compile("(?m)^leader +(\\d+)")
            .matcher(
                await()
                    .atMost(LIMIT)
                    .until(
                        () -> cluster.status(servers.getFirst()),
                        text -> text.matches("(?s).*leader +\\d.*")));
    assertThat(found.find()).isTrue();
    Server leader =
        servers.stream()
            .filter(server -> server.number() == Integer.parseInt(found.group(1)))
            .findFirst()
            .orElseThrow();
    servers.remove(leader);
    return leader;
  }

  private String distfs(String words) {
    return cluster.distfs(servers.getFirst(), words.split(" ", -1));
  }

  private String finish(String job) {
    return distfs(job + " --wait --timeout 100s --json");
  }

  private long replicas() {
    return number("blocks", distfs("servers --json"));
  }

  /** The sum of all JSON fields of that name. */
  private static long number(String field, String json) {
    return Pattern.compile("\"" + field + "\" : (\\d+)")
        .matcher(json)
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .reduce(Long::sum)
        .orElseThrow(() -> new AssertionError("no " + field + " in " + json));
  }

  /** Files of one block each. */
  private void writeFiles(Path mount, int count) {
    Shell.bash(
        "cd '%s'; head -c %dK /dev/urandom >original; split -b 128K -a 4 original '%s/f'; sync '%3$s'"
            .formatted(folder, count * 128, mount));
  }

  /** Through a new mount, which has nothing cached. */
  private void assertFilesAreIntact() {
    Shell.bash(
        "cat '%s'/f* | cmp - '%s/original'"
            .formatted(cluster.mount(servers.getFirst(), 4), folder));
  }

  /** Appends until the filesystem is full; returns the bytes that were fsynced. */
  private static long fill(Path file) {
    String mebibytes =
        Shell.bash(
            "n=0; while dd if=/dev/urandom of='%s' bs=1M count=2 seek=$n conv=fsync 2>/dev/null; do n=$((n + 2)); done; echo $n"
                .formatted(file));
    return Long.parseLong(mebibytes.strip()) << 20;
  }

  private static void awaitWrites(AckedFiles writer) {
    int before = writer.acknowledgedCount();
    await().atMost(LIMIT).until(() -> writer.acknowledgedCount() > before + 10);
  }
}
