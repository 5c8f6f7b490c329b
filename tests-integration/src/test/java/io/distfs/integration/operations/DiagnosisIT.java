package io.distfs.integration.operations;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.integration.harness.TwoMounts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The commands that show who uses a cluster and what they wait for, on one shared cluster. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DiagnosisIT {
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);

  /** More than the leader lists in one page. */
  private static final int LOCKED_FILES = 130;

  @TempDir private static Path folder;
  private static TwoMounts mounts;
  private static String http;

  private final List<Process> started = new ArrayList<>();

  @BeforeAll
  static void mountTwice() {
    TestCluster cluster = TestCluster.start(folder, 3);
    http = "127.0.0.1:" + Ports.free(1).getFirst();
    mounts =
        new TwoMounts(
            cluster,
            TestMount.of(cluster, folder.resolve("one"), "-o", "http=" + http),
            TestMount.of(
                cluster,
                folder.resolve("other"),
                "--adapter=jnr",
                "-o",
                "rescue-directory=" + folder.resolve("rescue")));
  }

  @AfterEach
  void endPrograms() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @AfterAll
  static void unmount() {
    mounts.one().kill(); // the last test leaves no quorum
    mounts.other().kill();
    mounts.cluster().close();
  }

  @Test
  @Order(1)
  void topAndMetricsShowAWriter() throws Exception {
    Process writer =
        python(
            mounts.one(),
            "while True: os.pwrite(os.open('busy', flags), b'x', 0); os.close(3); time.sleep(0.02)");
    awaitAsserted(
        () -> {
          JsonNode top = json(0, "top", point(mounts.one()), "--once", "--interval=500ms");
          assertThat(top.findValuesAsString("op")).contains("write");
          assertThat(top.findValuesAsString("pid")).contains(Long.toString(writer.pid()));
          assertThat(top.findValuesAsString("path")).contains("/busy");
        });
    awaitAsserted(
        () -> {
          JsonNode top = json(0, "top", "--once", "--interval=500ms");
          assertThat(top.get("servers"))
              .hasSize(3)
              .allMatch(server -> server.path("operationsPerSecond").asLong() > 0);
          assertThat(top.at("/mounts/0/mountPoint").asString()).isEqualTo(point(mounts.one()));
          assertThat(top.at("/mounts/0/writtenBytesPerSecond").asLong()).isPositive();
        });
    assertThat(
            Shell.bash(
                "'%s' metrics '%s' | promtool check metrics"
                    .formatted(Checkout.bin("distfs"), point(mounts.other()))))
        .isEmpty();
    assertThat(get("/metrics"))
        .containsPattern("distfs_mount_written_bytes_total [1-9]")
        .contains("op=\"write\"", "pool=\"write\"");
    assertThat(get("/readyz")).startsWith("ok");
  }

  @Test
  @Order(1)
  void sqliteLocksWithoutCommitsAndIsStillListed() throws Exception {
    long before = commits();
    Shell.bash(
"""
(echo 'create table t (a);'; for _ in $(seq 1000); do echo 'select * from t;'; done) | sqlite3 '%s'
"""
            .formatted(mounts.one().path("db")));
    assertThat(commits() - before).as("for 4,000 lock requests").isBetween(1L, 100L);

    Process locker =
        python(
            mounts.one(),
            "db = os.open('db', flags)\nwhile True: fcntl.lockf(db, fcntl.LOCK_EX); time.sleep(0.01)");
    awaitAsserted(
        () ->
            assertThat(json(0, "locks").findValuesAsString("pid"))
                .containsExactly(Long.toString(locker.pid())));
  }

  private long commits() throws Exception {
    return get("/metrics")
        .lines()
        .filter(
            line -> line.startsWith("distfs_rpc_duration_seconds_count") && line.contains("mutate"))
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  @Test
  @Order(2)
  void lockHolderIsListedAndNamed() throws Exception {
    Process holder = holdLocks(mounts.one(), LOCKED_FILES);
    Process waiter = python(mounts.other(), "fcntl.lockf(os.open('0', flags), fcntl.LOCK_EX)");

    JsonNode wait = awaitBlocked(mounts.other().path("0"), "lock");

    assertThat(wait.get("pid").asLong()).isEqualTo(waiter.pid());
    assertThat(wait.at("/holder/pid").asLong()).isEqualTo(holder.pid());
    assertThat(wait.at("/holder/mountPoint").asString()).isEqualTo(point(mounts.one()));
    assertThat(json(0, "locks")).hasSize(LOCKED_FILES + 1);
    assertThat(distfs("locks", mounts.one().path("0").toString()).text())
        .hasLineCount(3)
        .containsPattern("/0 +held +posix +write +0-511")
        .contains("waiting");
    assertThat(session(mounts.one()).get("locks").asInt()).isEqualTo(LOCKED_FILES);
  }

  @Test
  @Order(3)
  void pausedMountIsNamed() throws Exception {
    Files.writeString(mounts.other().path("leased"), "text");
    Shell.bash("kill -STOP " + mounts.other().pid());
    try {
      python(mounts.one(), "os.truncate('leased', 0)");
      assertThat(json(1, "why", point(mounts.other())).findValuesAsString("code"))
          .contains("DAEMON_UNRESPONSIVE");
      // On a slow machine the lease expires first, and the call is then among the recent ones.
      awaitAsserted(
          () ->
              assertThat(distfs("why", point(mounts.one())).text())
                  .containsPattern(
                      "for a lease,\\s+held by .*" + Pattern.quote(point(mounts.other()))));
    } finally {
      Shell.bash("kill -CONT " + mounts.other().pid());
    }
    awaitAsserted(
        () ->
            assertThat(mounts.one().log())
                .anyMatch(line -> line.contains("waiting for a lease held by")));
  }

  @Test
  @Order(4)
  @Tag("full")
  void evictionOutlastsAFailoverAndFreesTheLock() throws Exception {
    holdLocks(mounts.other(), 1);
    Process waiter = python(mounts.one(), "fcntl.lockf(os.open('0', flags), fcntl.LOCK_EX)");
    String session = session(mounts.other()).get("session").asString();
    assertThat(distfs("mounts", "evict", session).text()).contains("Add --yes");
    assertThat(distfs("mounts", "evict", "999999", "--yes").status()).isEqualTo(3);

    var eviction = CompletableFuture.supplyAsync(() -> distfs("mounts", "evict", session, "--yes"));
    awaitAsserted(() -> assertThat(distfs("mounts").text()).contains("evicting"));
    assertThat(waiter.isAlive()).isTrue();
    mounts.cluster().leader().kill();

    assertThat(eviction.join().text()).contains("Evicted");
    assertThat(waiter.waitFor()).isZero();
    awaitAsserted(() -> assertThat(mounts.other().point()).isNotEmptyDirectory());
    // A listing needs no session; the mount opens the next one in the background.
    awaitAsserted(
        () -> assertThat(session(mounts.other()).get("session").asString()).isNotEqualTo(session));
  }

  @Test
  @Order(5)
  void lostQuorumIsNamed() throws Exception {
    Process program =
        python(
            mounts.one(),
            "print(flush=True); input(); fcntl.lockf(os.open('new', flags), fcntl.LOCK_EX)");
    assertThat(program.inputReader().readLine()).isEmpty();
    ServerProcess leader = mounts.cluster().leader();
    mounts.cluster().servers().stream()
        .filter(server -> server != leader && server.isStarted())
        .forEach(ServerProcess::kill);
    program.outputWriter().append('\n').close();

    assertThat(awaitBlocked(mounts.one().point(), "leader").get("pid").asLong())
        .isEqualTo(program.pid());
    awaitAsserted(
        () -> assertThat(distfs("why", point(mounts.one())).text()).contains("NO_LEADER"));
    awaitAsserted(() -> assertThatThrownBy(() -> get("/readyz")).hasMessageContaining("503"));
  }

  private Process holdLocks(TestMount mount, int files) throws IOException {
    Process holder =
        python(
            mount,
            "for n in range(%d): fcntl.lockf(os.open(str(n), flags), fcntl.LOCK_EX, 512)%nprint(flush=True); input()"
                .formatted(files));
    assertThat(holder.inputReader().readLine()).isEmpty();
    return holder;
  }

  private Process python(TestMount mount, String script) throws IOException {
    String prelude =
        "import fcntl, os, sys, time; os.chdir(sys.argv[1]); flags = os.O_RDWR | os.O_CREAT\n";
    started.add(
        new ProcessBuilder("python3", "-c", prelude + script, point(mount))
            .redirectErrorStream(true)
            .start());
    return started.getLast();
  }

  /** The first blocked call, once it has that reason and, for a lock, a holder. */
  private static JsonNode awaitBlocked(Path path, String reason) {
    AtomicReference<JsonNode> found = new AtomicReference<>();
    awaitAsserted(
        () -> {
          JsonNode wait = json(1, "why", path.toString()).at("/waits/0");
          assertThat(wait.path("reason").asString()).isEqualTo(reason);
          assertThat(wait.hasNonNull("holder")).isEqualTo(reason.equals("lock"));
          found.set(wait);
        });
    return Objects.requireNonNull(found.get());
  }

  private static void awaitAsserted(ThrowingRunnable assertion) {
    await().atMost(WAIT_MAX).ignoreExceptions().untilAsserted(assertion);
  }

  private static JsonNode session(TestMount mount) throws IOException {
    return json(0, "mounts").findParents("mountPoint").stream()
        .filter(session -> session.get("mountPoint").asString().equals(point(mount)))
        .findFirst()
        .orElseThrow();
  }

  private static JsonNode json(int status, String... arguments) throws IOException {
    Shell.Output output =
        distfs(Stream.concat(Stream.of(arguments), Stream.of("--json")).toArray(String[]::new));
    assertThat(output.status()).as(output.text()).isEqualTo(status);
    return JSON.readTree(output.text());
  }

  private static Shell.Output distfs(String... arguments) {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.add("--servers=" + mounts.cluster().addresses());
    return Cli.run(command);
  }

  private static String get(String path) throws IOException {
    try (InputStream body = URI.create("http://" + http + path).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String point(TestMount mount) {
    return mount.point().toString();
  }
}
