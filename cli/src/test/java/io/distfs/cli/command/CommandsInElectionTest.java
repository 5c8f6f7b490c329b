package io.distfs.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.UpgradeCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands against a cluster that changes between two of their requests. */
final class CommandsInElectionTest {
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private final ScriptedServer server;
  private final AtomicInteger requests = new AtomicInteger();

  CommandsInElectionTest(@TempDir Path directory) {
    server = new ScriptedServer(directory);
  }

  @AfterEach
  void close() {
    server.close();
  }

  private void assertSucceeds(String command, String... parts) {
    ScriptedServer.Result result = server.distfs(command);
    assertThat(result.text()).contains(parts);
    assertThat(result.status()).as(result.text()).isZero();
  }

  /** The first requests of a kind fail in these ways, and later ones get the response. */
  private void failFirst(MessageKind kind, List<Errno> failures, Supplier<ByteBuffer> response) {
    server.respond(
        kind,
        () -> {
          int index = requests.getAndIncrement();
          if (index < failures.size()) {
            throw new FsException(failures.get(index), "scripted failure");
          }
          return response.get();
        });
  }

  /** Whichever request the election falls before. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void statusWaitIsJudgedByTheStateThatEndedIt(int healthyStates) {
    IntStream.range(0, healthyStates).forEach(_ -> server.then(server.healthy()));
    server.then(server.leaderless(), server.leaderless(), server.healthy());

    assertSucceeds("status --wait", "3 alive of 3", "health    ok");
  }

  @Test
  void statusWaitOutlastsALeaderThatFailsBeforeItReportsItsHealth() {
    server.then(server.healthy());
    failFirst(
        MessageKind.HEALTH,
        Collections.nCopies(4, Errno.EHOSTDOWN),
        () -> ScriptedServer.healthOf(server.healthy()));

    assertSucceeds("status --wait", "health    ok");
  }

  @Test
  void serverThatIsCountedDeadIsReportedDown() {
    server.then(server.leading(ScriptedServer.LEVEL, 9_000));

    ScriptedServer.Result result = server.distfs("status");

    assertThat(result.text()).contains("2 alive of 3", "has not reported for 9 s");
    assertThat(result.status()).isEqualTo(ExitCodes.PROBLEMS);
  }

  @Test
  void leaderThatKeepsItsHealthToItselfIsNotCalledHealthy() {
    server.then(server.healthy());
    failFirst(MessageKind.HEALTH, Collections.nCopies(9, Errno.EAGAIN), () -> EMPTY);

    ScriptedServer.Result result = server.distfs("status");

    assertThat(result.text()).contains("3 alive of 3", "did not report its health");
    assertThat(result.status()).isEqualTo(ExitCodes.PROBLEMS);
  }

  @Test
  void serversThatWereNotCheckedAreCalledUnknown() {
    assertThat(server.distfs("status").text())
        .contains("leader    none", "1 alive of 3, 2 unknown");
  }

  @Test
  void upgradeIsRequestedAgainFromALeaderThatLacksThePlan() {
    int next = ScriptedServer.LEVEL + 1;
    server.then(server.healthy(), server.leaderless(), server.healthy());
    server.respond(
        MessageKind.UPGRADE,
        () -> {
          switch (requests.incrementAndGet()) {
            case 1 -> {} // accepted, and lost with the leader
            case 2 -> throw new FsException(Errno.EAGAIN, "not all servers respond");
            default -> server.then(server.leading(next, 0));
          }
          return UpgradeCodec.PLAN.encode(new LevelPlan(next, 1));
        });

    assertSucceeds("upgrade --now", "All 3 servers run 0.4.0, and all its features are enabled");
  }

  @Test
  void upgradeNamesTheVersionAfterAnElection() {
    server.then(server.healthy(), server.leaderless(), server.healthy());
    server.respond(
        MessageKind.UPGRADE,
        () -> UpgradeCodec.PLAN.encode(new LevelPlan(ScriptedServer.LEVEL, 0)));

    assertSucceeds("upgrade --now", "All 3 servers run 0.4.0,");
  }

  @Test
  void requestThatWaitsForOneLeaderOutlastsItsFailure() {
    server.then(server.healthy());
    failFirst(MessageKind.SERVER_ADMIN, List.of(Errno.EAGAIN, Errno.EHOSTDOWN), () -> EMPTY);

    assertSucceeds("servers drain 3 --cancel", "is not draining");
  }

  @Test
  void requestThatReachesNoLeaderFailsAtOnce() {
    server.then(server.healthy());
    failFirst(MessageKind.SERVER_ADMIN, List.of(Errno.EHOSTDOWN), () -> EMPTY);

    assertThat(server.distfs("servers drain 3 --cancel").status()).isEqualTo(ExitCodes.FAILED);
  }

  @Test
  void removalThatTheFormerLeaderCommittedSucceeds() {
    server.then(server.healthy(), server.healthy(), server.withoutThird());
    failFirst(MessageKind.SERVER_ADMIN, List.of(Errno.EAGAIN, Errno.ENODEV), () -> EMPTY);

    assertSucceeds("servers remove 3", "Server 3 is removed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"heal", "rebalance", "scrub", "compact", "servers drain 3"})
  void waitForAJobOutlastsAnElection(String command) {
    server.then(server.healthy());
    failFirst(
        MessageKind.MAINTAIN,
        List.of(Errno.EHOSTDOWN, Errno.EAGAIN),
        () -> MaintenanceCodec.PROGRESS.encode(JobProgress.done("finished")));

    assertSucceeds(command + " --wait", "finished");
  }
}
