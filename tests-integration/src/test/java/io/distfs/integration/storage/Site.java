package io.distfs.integration.storage;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.inspect.ControlCodec;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.MessageKind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** A cluster with one mount, and a shell in that mount. */
final class Site implements AutoCloseable {
  static final long MIB = 1 << 20;
  static final Duration SOON = Duration.ofMinutes(2);

  private static final Duration SCRIPT_MAX = Duration.ofMinutes(10);

  /**
   * {@code small DIR COUNT BYTES} writes random files; {@code sums DIR...} covers contents and
   * times.
   */
  private static final String FUNCTIONS =
      """
      small() { mkdir -p "$1"; head -c $(($2 * $3)) /dev/urandom | split -d -a 6 -b "$3" - "$1/"; }
      large() { head -c "$2" /dev/urandom | dd of="$1" bs=4M iflag=fullblock conv=fsync status=none; }
      sums() {
        find "$@" -type f -printf '%p %i %s %b %m %T@ %C@\\n' | sha1sum
        find "$@" -type f -exec cat {} + | sha1sum
      }
      """;

  final TestCluster cluster;
  final TestMount mount;

  private final Path folder;
  private int mounts;

  Site(Path folder, int servers, String... settings) {
    this.folder = folder;
    cluster =
        TestCluster.start(
            IntStream.rangeClosed(1, servers)
                .mapToObj(id -> folder.resolve("server" + id))
                .toList(),
            "8GiB",
            List.of(),
            settings);
    try {
      mount = TestMount.of(cluster, nextFolder(), "-o", "noatime");
    } catch (RuntimeException | AssertionError e) {
      cluster.close();
      throw e;
    }
  }

  private Path nextFolder() {
    return folder.resolve("mount" + ++mounts);
  }

  /** With empty caches, and as if on another machine. */
  TestMount newMount(String options) {
    return TestMount.remote(cluster, nextFolder(), "-o", options);
  }

  TestMount oldMount() {
    return TestMount.released(ReleasedBuild.V0_4_0, cluster, nextFolder());
  }

  String run(String script) {
    return run(mount, 0, script);
  }

  String run(int status, String script) {
    return run(mount, status, script);
  }

  String run(TestMount in, int status, String script) {
    String whole =
        "set -eo pipefail; distfs() { '%s' \"$@\" --servers %s; }\n%scd '%s'\n%s"
            .formatted(Checkout.bin("distfs"), cluster.addresses(), FUNCTIONS, in.point(), script);
    Shell.Output output = Shell.run(SCRIPT_MAX, List.of("bash", "-c", whole));
    assertThat(output.status()).as("%s: %s", script, output.text()).isEqualTo(status);
    return output.text();
  }

  String runUncached(String script) {
    try (TestMount other = newMount("noatime")) {
      return run(other, 0, script);
    }
  }

  JsonNode json(String command) {
    return json(0, command);
  }

  /** Lines of progress come before the document. */
  JsonNode json(int status, String command) {
    String text = run(status, "distfs " + command + " --json");
    try {
      return JSON.readTree(
          text.lines()
              .dropWhile(line -> !line.startsWith("{") && !line.startsWith("["))
              .collect(Collectors.joining("\n")));
    } catch (JacksonException e) {
      throw new AssertionError(text, e);
    }
  }

  <T> T ask(Function<AdminClient, T> request) {
    try (AdminClient admin = new AdminClient(HostPort.parseAll(cluster.addresses()))) {
      return request.apply(admin);
    }
  }

  ServerProcess server(int id) {
    return cluster.servers().stream()
        .filter(server -> server.id().orElseThrow().value() == id)
        .findAny()
        .orElseThrow();
  }

  List<String> healthCodes() {
    return ask(HealthClient::ask).checks().stream().map(HealthCheck::code).toList();
  }

  static String metrics(ServerProcess server) {
    return ControlCodec.TEXT.decode(
        AdminCall.ask(
            server.data().resolve("admin"),
            MessageKind.METRICS,
            ByteBuffer.allocate(0),
            Shell.LIMIT));
  }

  long inlineBytes() {
    return ask(admin -> new MaintenanceClient(admin).status().storage().inlineBytes());
  }

  long rawUsedBytes() {
    return total(ServerReport::usedBytes);
  }

  long total(ToLongFunction<ServerReport> field) {
    return ask(AdminClient::clusterState).reports().stream()
        .map(ClusterState.Member::report)
        .mapToLong(field)
        .sum();
  }

  static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(SOON)
        .pollInterval(Duration.ofMillis(500))
        .ignoreException(FsException.class)
        .until(condition);
  }

  /** Checks the metadata, and that removing all files frees all space. */
  void empty() {
    ClusterCheck.assertClean(cluster);
    run("rm -rf ./*");
    await("all space to return", () -> total(ServerReport::blocks) == 0 && inlineBytes() == 0);
  }

  @Override
  public void close() {
    try (var _ = cluster) {
      mount.close();
    }
  }
}
