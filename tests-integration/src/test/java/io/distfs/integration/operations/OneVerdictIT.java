package io.distfs.integration.operations;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distfs.client.DistfsFilesystem;
import io.distfs.client.machine.Machine;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.LocalServers;
import io.distfs.integration.harness.Shell;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerParts;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.OperationTimes;
import io.distfs.shared.health.Severity;
import io.distfs.shared.health.Vitals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** The commands, every server's page, the metrics and the alert rules agree in every outage. */
final class OneVerdictIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir private Path folder;
  private volatile Duration healAfter = Duration.ofHours(1);
  private volatile List<Path> disks = List.of();
  private volatile int slowServer;

  private LocalServers start(int count, int replicas) {
    return new LocalServers(
            folder,
            count,
            replicas,
            id -> new LiveSettings(healAfter, "rack-" + id, Duration.ZERO, disks),
            _ -> ServerParts.USUAL)
        .startAll();
  }

  @Test
  @Tag("full")
  void fiveServersStopOneAfterAnother() throws IOException {
    serversStopOneAfterAnother(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void serversStopOneAfterAnother(int count) throws IOException {
    try (LocalServers cluster = start(count, Math.min(count, 3))) {
      // Either of two domains holds half of the voters.
      awaitVerdict(cluster, count == 2 ? Set.of(HealthCode.DOMAIN_AT_RISK) : Set.of());
      int leader = cluster.leader();
      for (int id : List.copyOf(cluster.running().keySet())) {
        if (id != leader) {
          cluster.stop(id);
          awaitVerdict(cluster, expected(cluster.running().size(), count));
          assertThat(cluster.distfs("health").text())
              .contains(
                  "%s (host %s, domain rack-%d)"
                      .formatted(cluster.addresses().get(id - 1), Machine.hostName(), id));
        }
      }
      cluster.stop(leader);

      assertThat(cluster.distfs("status").status()).isEqualTo(3);
      assertThat(cluster.distfs("health").status()).isEqualTo(3);
      checkAlerts(cluster, Set.of(HealthCode.NO_LEADER));
    }
  }

  @Test
  void serverThatWaitsForTheOthersOfANewClusterHasNoLeader() throws IOException {
    try (LocalServers cluster =
        new LocalServers(folder, 3, 3, _ -> LiveSettings.DEFAULT, _ -> ServerParts.USUAL)) {
      cluster.start(1);

      checkHealth(
          JSON.readTree(cluster.distfs("health", "--json").text()), Set.of(HealthCode.NO_LEADER));
      checkHealth(JSON.readTree(cluster.get(1, "/api/v1/health")), Set.of(HealthCode.NO_LEADER));
      checkAlerts(cluster, Set.of(HealthCode.NO_LEADER));
    }
  }

  private static Set<HealthCode> expected(int running, int count) {
    if (2 * running <= count) {
      return Set.of(HealthCode.NO_LEADER);
    }
    return count == 5 && running == 3
        ? Set.of(HealthCode.SERVER_DOWN, HealthCode.QUORUM_AT_RISK)
        : Set.of(HealthCode.SERVER_DOWN);
  }

  @Test
  void diskIsMissing() throws IOException {
    disks = List.of(Files.createDirectory(folder.resolve("d1")), folder.resolve("d2"));
    try (LocalServers cluster = start(1, 1)) {
      awaitVerdict(cluster, Set.of(HealthCode.DISK_MISSING));
    }
  }

  @Test
  @Tag("full")
  void serverAndItsDiskAreSlowForAWhile() throws IOException {
    try (LocalServers cluster =
        new LocalServers(
                folder,
                3,
                3,
                id -> new LiveSettings(healAfter, "rack-" + id, Duration.ZERO),
                this::slowIfChosen)
            .startAll()) {
      slowServer = cluster.leader() % 3 + 1;
      awaitVerdict(cluster, Set.of(HealthCode.SERVER_SLOW, HealthCode.DISK_SLOW));
      assertThat(cluster.distfs("health").text())
          .contains("server" + slowServer + "/blocks of server " + slowServer, "300 ms per read");
      for (String command : List.of("servers", "disks")) {
        assertThat(cluster.distfs(command).text().lines())
            .filteredOn(line -> line.contains(" slow "))
            .singleElement()
            .asString()
            .startsWith(slowServer + " ");
        assertThat(
                JSON.readTree(cluster.get(slowServer, "/api/v1/" + command))
                    .findValuesAsString("slow"))
            .containsOnlyOnce("true");
      }
      await()
          .atMost(LIMIT)
          .untilAsserted(
              () ->
                  assertThat(cluster.get(cluster.leader(), "/metrics"))
                      .containsPattern("distfs_server_slow.*server=\"" + slowServer + "\"} 1"));

      slowServer = 0;

      awaitVerdict(cluster, Set.of());
    }
  }

  /** A server that reports one read of each disk per poll, and if chosen is slow at both. */
  private ServerParts slowIfChosen(int id) {
    AtomicLong reads = new AtomicLong();
    AtomicLong nanos = new AtomicLong();
    return new ServerParts() {
      @Override
      public Vitals vitals(Vitals usual) {
        long took = TimeUnit.MILLISECONDS.toNanos(id == slowServer ? 300 : 1);
        LockSupport.parkNanos(took);
        long count = reads.incrementAndGet();
        long total = nanos.addAndGet(took);
        return usual.withTimes(
            usual.times().stream()
                .filter(times -> times.operation().equals("read"))
                .map(times -> new OperationTimes(times.disk(), "read", count, total))
                .toList());
      }
    };
  }

  @Test
  void dataIsLost() throws IOException {
    try (LocalServers cluster = start(3, 1)) {
      int holder = cluster.leader() % 3 + 1;
      awaitVerdict(cluster, Set.of());
      try (DistfsFilesystem files = open(cluster)) {
        for (int file = 0; blocksOn(cluster, holder) == 0; file++) {
          files.write("/" + file, new byte[100_000]);
        }
      }
      cluster.stop(holder);
      healAfter = Duration.ofSeconds(6);

      awaitVerdict(
          cluster,
          Set.of(HealthCode.SERVER_DOWN, HealthCode.BLOCKS_LOST, HealthCode.REPAIR_STALLED));
    }
  }

  private static int blocksOn(LocalServers cluster, int id) throws IOException {
    return JSON.readTree(cluster.distfs("servers", "--json").text())
        .get(id - 1)
        .path("blocks")
        .asInt();
  }

  private static DistfsFilesystem open(LocalServers cluster) {
    return DistfsFilesystem.open(cluster.addresses().getFirst().toString());
  }

  /** With the longest session timeout, an idle client sends a keep-alive only once a minute. */
  @Test
  void idleClusterReportsNoOutage() throws IOException {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger root = (Logger) LoggerFactory.getLogger("ROOT");
    healAfter = Duration.ofSeconds(10);
    try (LocalServers cluster = start(1, 1);
        DistfsFilesystem files = open(cluster)) {
      files.write("/file", new byte[1]);
      log.start();
      root.addAppender(log);

      JsonNode mount =
          await()
              .atMost(LIMIT)
              .pollInterval(Duration.ofSeconds(1))
              .until(
                  () -> JSON.readTree(cluster.get(1, "/api/v1/mounts")).get(0),
                  each -> each.path("lastSeenMillis").asLong() > 11_000);

      assertSoftly(
          softly -> {
            softly.assertThat(mount.path("state").asString()).isEqualTo("active");
            softly
                .assertThat(List.copyOf(log.list))
                .noneMatch(line -> line.getLevel().isGreaterOrEqual(Level.WARN));
            softly.assertThat(cluster.distfs("health").status()).isZero();
          });
    } finally {
      root.detachAppender(log);
    }
  }

  private void awaitVerdict(LocalServers cluster, Set<HealthCode> codes) throws IOException {
    await()
        .atMost(LIMIT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () -> {
              checkPages(cluster, codes);
              checkCommands(cluster, codes);
              checkMetrics(cluster, codes);
            });
    checkAlerts(cluster, codes);
  }

  private static void checkHealth(JsonNode health, Set<HealthCode> codes) {
    assertThat(health.findValuesAsString("code").stream().map(HealthCode::valueOf).distinct())
        .containsExactlyInAnyOrderElementsOf(codes);
    assertThat(health.path("status").asString()).isEqualTo(severity(codes));
  }

  private static String severity(Set<HealthCode> codes) {
    return codes.stream()
        .map(HealthCode::severity)
        .max(Comparator.naturalOrder())
        .orElse(Severity.OK)
        .word();
  }

  private static void checkStatus(
      LocalServers cluster, JsonNode status, JsonNode servers, Set<HealthCode> codes) {
    checkHealth(status.path("health"), codes);
    assertThat(status.path("serversAlive").asInt()).isEqualTo(cluster.running().size());
    assertThat(status.path("healthy").asBoolean()).isEqualTo(isWhole(cluster));
    assertThat(servers)
        .hasSameSizeAs(cluster.addresses())
        .allSatisfy(
            server -> {
              assertThat(server.path("alive").asBoolean())
                  .isEqualTo(cluster.running().containsKey(server.path("id").asInt()));
              assertThat(server.path("host").asString()).isEqualTo(Machine.hostName());
              assertThat(server.path("failureDomain").asString())
                  .isEqualTo("rack-" + server.path("id"));
            });
  }

  private static boolean isWhole(LocalServers cluster) {
    return cluster.running().size() == cluster.addresses().size();
  }

  private static void checkPages(LocalServers cluster, Set<HealthCode> codes) throws IOException {
    for (int id : cluster.running().keySet()) {
      checkHealth(JSON.readTree(cluster.get(id, "/api/v1/health")), codes);
      JsonNode page = JSON.readTree(cluster.get(id, "/api/overview"));
      checkHealth(page.path("health"), codes);
      checkStatus(cluster, page.path("status"), page.path("servers"), codes);
    }
  }

  private static void checkCommands(LocalServers cluster, Set<HealthCode> codes)
      throws IOException {
    Shell.Output health = cluster.distfs("health", "--json");
    checkHealth(JSON.readTree(health.text()), codes);
    assertThat(health.status()).isEqualTo(codes.isEmpty() ? 0 : 1);
    checkStatus(
        cluster,
        JSON.readTree(cluster.distfs("status", "--json").text()),
        JSON.readTree(cluster.distfs("servers", "--json").text()),
        codes);
    Shell.Output status = cluster.distfs("status");
    assertThat(status.text()).containsPattern("health .*" + severity(codes));
    assertThat(status.status()).isEqualTo(isWhole(cluster) ? 0 : 1);
  }

  private static void checkMetrics(LocalServers cluster, Set<HealthCode> codes) {
    List<String> ones =
        cluster.running().keySet().stream()
            .flatMap(id -> cluster.get(id, "/metrics").lines())
            .filter(line -> line.endsWith(" 1.0"))
            .toList();
    assertThat(
            ones.stream()
                .filter(line -> line.startsWith("distfs_health_check"))
                .map(line -> HealthCode.valueOf(line.split("\"", -1)[1]))
                .distinct())
        .containsExactlyInAnyOrderElementsOf(codes);
    assertThat(ones)
        .filteredOn(line -> line.startsWith("distfs_server_up"))
        .hasSize(codes.contains(HealthCode.NO_LEADER) ? 0 : cluster.running().size());
    assertThat(ones)
        .filteredOn(line -> line.startsWith("distfs_server_info"))
        .hasSize(cluster.running().size())
        .allMatch(
            line ->
                line.contains("host=\"" + Machine.hostName()) && line.contains("domain=\"rack-"));
  }

  /** Has promtool evaluate the shipped rules on what the servers export now. */
  private void checkAlerts(LocalServers cluster, Set<HealthCode> codes) throws IOException {
    List<Map<String, String>> series = new ArrayList<>();
    for (int id = 1; id <= cluster.addresses().size(); id++) {
      String target = "job=\"distfs\",instance=\"" + id + "\"";
      boolean isUp = cluster.running().containsKey(id);
      series.add(Map.of("series", "up{" + target + "}", "values", isUp ? "1" : "0"));
      Pattern.compile("(?m)^(distfs_(?:health|raft|server)_\\w+)(?:\\{(.*)})? (\\S+)$")
          .matcher(isUp ? cluster.get(id, "/metrics") : "")
          .results()
          .map(
              line ->
                  Map.of(
                      "series",
                      "%s{%s,%s}"
                          .formatted(line.group(1), target, Objects.toString(line.group(2), "")),
                      "values",
                      line.group(3)))
          .forEach(series::add);
    }
    Map<String, ?> test =
        Map.of(
            "expr",
            "count by (alertname, severity) (ALERTS{alertname!=\"DistfsTargetDown\"})",
            "eval_time",
            "1m",
            "exp_samples",
            codes.stream().map(code -> Map.of("labels", alert(code), "value", 1)).toList());
    Path file = folder.resolve("alerts-test.json");
    JSON.writeValue(
        file.toFile(),
        Map.of(
            "rule_files",
            List.of(Checkout.file("conf/monitoring/alerts.yml").toString()),
            "tests",
            List.of(
                Map.of(
                    "interval", "1m", "input_series", series, "promql_expr_test", List.of(test)))));
    Shell.ok(List.of("promtool", "test", "rules", file.toString()));
  }

  private static String alert(HealthCode code) {
    String name =
        Stream.of(code.name().split("_", -1))
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
    return "{alertname=\"Distfs%s\",severity=\"%s\"}".formatted(name, code.severity().word());
  }
}
