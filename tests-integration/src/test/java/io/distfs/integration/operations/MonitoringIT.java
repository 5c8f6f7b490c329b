package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.BitRot;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.json.JsonFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Metrics, probes, health codes and the shipped rules, on real servers and with a real Prometheus.
 */
@Tag("idle")
final class MonitoringIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Path SHIPPED = Checkout.file("conf/monitoring");

  @TempDir private Path folder;

  private static String http(ServerProcess server) {
    return "127.0.0.1:" + (HostPort.parse(server.address()).port() + 1000);
  }

  /** The body, whatever the status. */
  private static String get(String address, String path) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create("http://" + address + path).toURL().openConnection();
    connection.setReadTimeout((int) LIMIT.toMillis());
    try (InputStream body =
        connection.getResponseCode() == HttpURLConnection.HTTP_OK
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void awaitBody(String address, String path, String... expected) {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> assertThat(get(address, path)).contains(expected));
  }

  private static void awaitHealth(ServerProcess server, String... expected) {
    awaitBody(http(server), "/api/v1/health", expected);
  }

  private static void awaitOk(ServerProcess server) {
    awaitHealth(server, "\"ok\"");
  }

  private static Shell.Output distfs(TestCluster cluster, String command) {
    return Cli.run(LIMIT, List.of(command, "--servers", cluster.addresses()));
  }

  private static List<String> dashboardQueries() throws IOException {
    return Pattern.compile("\"expr\": (\".*?[^\\\\]\")")
        .matcher(Files.readString(SHIPPED.resolve("grafana.json")))
        .results()
        .map(found -> found.group(1).replace("$__rate_interval", "5m"))
        .toList();
  }

  @Test
  void promtoolAcceptsRulesAndDashboardQueries() throws IOException {
    assertThat(JsonFile.read(SHIPPED.resolve("grafana.json"), Map.class).get("panels")).isNotNull();
    List<String> queries = dashboardQueries();
    assertThat(queries).isNotEmpty();
    Path asRules =
        Files.writeString(
            folder.resolve("dashboard.yml"),
            IntStream.range(0, queries.size())
                .mapToObj(i -> "  - {record: panel%d, expr: %s}\n".formatted(i, queries.get(i)))
                .collect(Collectors.joining("", "groups:\n- name: dashboard\n  rules:\n", "")));
    Shell.bash(
        "cd '%s'; promtool check rules alerts.yml '%s'; promtool test rules alerts-test.yml"
            .formatted(SHIPPED, asRules));
    for (HealthCode code : HealthCode.values()) {
      assertThat(SHIPPED.resolve("alerts.yml"))
          .content()
          .containsIgnoringCase("alert: Distfs" + code.name().replace("_", ""));
      assertThat(Checkout.file("docs/reference/health-codes.md")).content().contains("## " + code);
    }
  }

  @Test
  void prometheusAlertsWhileServersAreDown() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 3)) {
      String web = "127.0.0.1:" + Ports.free(1).getFirst();
      Process prometheus = startPrometheus(cluster, web);
      try {
        for (ServerProcess server : cluster.servers()) {
          awaitOk(server);
          awaitBody(http(server), "/readyz", "ok");
        }
        awaitBody(web, "/api/v1/query?query=sum(distfs_raft_has_leader)", ",\"3\"]");
        ServerProcess leader = cluster.leader();
        checkScrape(cluster);
        List<ServerProcess> followers =
            cluster.servers().stream().filter(server -> !server.equals(leader)).toList();

        followers.getFirst().kill();
        awaitBody(web, "/api/v1/alerts", "DistfsServerDown", "DistfsTargetDown", "firing");
        awaitHealth(followers.getLast(), "SERVER_DOWN", followers.getFirst().address());

        followers.getLast().kill();
        awaitBody(web, "/api/v1/alerts", "DistfsNoLeader");
        awaitHealth(leader, "NO_LEADER", followers.getLast().address());
        Shell.Output health = distfs(cluster, "health");
        assertThat(health.text()).contains("health: critical", followers.getLast().address());
        assertThat(health.status()).isOne();
        assertThat(get(http(leader), "/readyz")).contains("no leader");
        assertThat(get(http(leader), "/healthz")).contains("ok");

        cluster.startAll();
        awaitOk(leader);
        await()
            .atMost(LIMIT)
            .untilAsserted(
                () -> assertThat(get(web, "/api/v1/alerts")).doesNotContain("Down", "NoLeader"));
      } finally {
        prometheus.destroyForcibly().waitFor();
      }
    }
  }

  private void checkScrape(TestCluster cluster) throws IOException {
    List<String> queried =
        Pattern.compile("distfs_\\w+")
            .matcher(String.join(" ", dashboardQueries()))
            .results()
            .map(found -> "\n" + found.group())
            .toList();
    Path scrape = folder.resolve("scrape");
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(Files.writeString(scrape, get(http(cluster.leader()), "/metrics")))
                    .content()
                    .contains(queried));
    Shell.bash("promtool check metrics < '%s'".formatted(scrape));
  }

  /** With the shipped rules, less their waiting times. */
  private Process startPrometheus(TestCluster cluster, String web) throws IOException {
    Files.writeString(
        folder.resolve("alerts.yml"),
        Files.readString(SHIPPED.resolve("alerts.yml")).replaceAll("for: \\w+", "for: 0s"));
    Files.writeString(
        folder.resolve("prometheus.yml"),
        """
        global: {scrape_interval: 2s, evaluation_interval: 1s}
        rule_files: [alerts.yml]
        scrape_configs: [{job_name: distfs, static_configs: [{targets: %s}]}]
        """
            .formatted(
                cluster.servers().stream().map(server -> "'" + http(server) + "'").toList()));
    return new ProcessBuilder(
            "prometheus",
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=tsdb",
            "--web.listen-address=" + web)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("prometheus.log").toFile())
        .start();
  }

  @Test
  @Tag("full")
  void faultsOfSpaceMountsAndReplicasAreReportedAndClear() throws IOException {
    List<Path> folders = Stream.of("a", "b", "c").map(folder::resolve).toList();
    try (TestCluster cluster = TestCluster.start(folders, "1GiB", List.of());
        TestMount mount = TestMount.of(cluster, folder)) {
      ServerProcess asked = cluster.servers().getFirst();
      awaitOk(asked);
      long free = Files.getFileStore(mount.point()).getUsableSpace();
      Shell.bash("fallocate -l %d %s".formatted(free / 100 * 90, mount.path("filler")));
      awaitHealth(asked, "SPACE_LOW");
      Shell.bash("fallocate -l %d %s".formatted(free / 100 * 99, mount.path("filler")));
      awaitHealth(asked, "SPACE_FULL");
      Files.delete(mount.path("filler"));
      awaitOk(asked);

      cluster.servers().getLast().kill();
      Shell.bash(
          "(printf marked-block; head -c 1M /dev/urandom) | dd of=%s bs=1M iflag=fullblock conv=fsync"
              .formatted(mount.path("file")));
      awaitHealth(asked, "BLOCKS_DEGRADED", "REPAIR_STALLED");
      cluster.startAll();
      awaitOk(asked);

      Shell.bash("touch %s; kill -STOP %d".formatted(mount.path("leased"), mount.pid()));
      try {
        awaitHealth(asked, "MOUNT_UNRESPONSIVE");
      } finally {
        Shell.bash("kill -CONT " + mount.pid());
      }
      awaitOk(asked);

      for (ServerProcess server : cluster.servers()) {
        assertThat(
                BitRot.behind(
                    server.data(), "marked-block".getBytes(StandardCharsets.US_ASCII), 100))
            .isPositive();
      }
      assertThat(
              Cli.run(LIMIT, List.of("scrub", "--wait", "--servers", cluster.addresses())).status())
          .isOne();
      awaitHealth(asked, "DISK_ERRORS", "BLOCKS_LOST");
      Files.delete(mount.path("file"));
      mount.unmount();
      cluster.killAll();
      cluster.startAll();
      awaitOk(asked);
    }
  }
}
