package io.distfs.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.rules.row.Level;
import io.distfs.server.ServerAssembly;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.transport.FreePort;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code join} prints while the membership changes. */
class ArrivalTest {
  private static final ServerId SECOND = new ServerId(2);

  private static ClusterState state(int members, WaitingServer... waiting) {
    List<HostPort> addresses =
        IntStream.rangeClosed(1, members).mapToObj(i -> new HostPort("host" + i, 7400)).toList();
    ClusterState.Local local =
        new ClusterState.Local(
            Level.HIGHEST,
            null,
            "",
            new RepairStatus(0, 0, 0, 0, 0),
            List.of(),
            List.of(waiting),
            List.of());
    return new ClusterState(
        Formatter.newCluster(addresses, 0, Instant.EPOCH),
        new ServerId(1),
        new ServerId(1),
        List.of(),
        local);
  }

  private static WaitingServer waiting(int id, WaitingServer.Reason reason) {
    return new WaitingServer(new ServerId(id), new HostPort("host" + id, 7400), null, reason);
  }

  @Test
  void serversThatJoinTogetherReportOnlyTheResult() {
    WaitingServer second = waiting(2, WaitingServer.Reason.THIRD_SERVER);
    assertThat(Arrival.outcome(state(1, second), SECOND, null)).contains("waits for a third");
    assertThat(
            Arrival.outcome(state(1, second, waiting(3, WaitingServer.Reason.START)), SECOND, null))
        .isNull();
    assertThat(Arrival.outcome(state(2, waiting(3, WaitingServer.Reason.METADATA)), SECOND, null))
        .isNull();
    assertThat(Arrival.outcome(state(3), SECOND, null)).isEqualTo(". Files get three copies.");
  }

  @Test
  void serverThatIsStillAMemberIsNotCalledReplaced() {
    assertThat(Arrival.outcome(state(3), SECOND, new ServerId(3))).doesNotContain("in place of");
    assertThat(Arrival.outcome(state(3), SECOND, new ServerId(9))).contains("in place of server 9");
  }

  @Test
  void changedAddressIsNotReportedAsDoneBeforeTheRestart(@TempDir Path data) {
    HostPort address = FreePort.next();
    HostPort moved = FreePort.next();
    ServerId id = new ServerId(1);
    Formatter.format(data, Formatter.newCluster(List.of(address), 1, Instant.EPOCH), id);
    NodeKey.loadOrMake(new FolderLayout(data).key());
    ServerSettings settings = ServerSettings.of(data, address);
    try (ServerAssembly _ = ServerAssembly.start(settings, _ -> {})) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () ->
                  assertThat(Arrival.text(settings.withAddress(moved), null))
                      .isEqualTo(
                          "Server 1 still runs at %s. Restart it to move it to %s.",
                          address, moved));
      assertThatThrownBy(() -> Arrival.requireReplaced(settings, id))
          .hasMessageContaining("is server 1 already");
    }
  }
}
