package io.distfs.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.Finding;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.Severity;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.wire.EventCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What rounds of health checks leave in the history. */
class EventsTest {
  private static final ServerId ONE = new ServerId(1);
  private static final ServerId TWO = new ServerId(2);
  private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));
  private static final Finding DOWN = finding(HealthCode.SERVER_DOWN, TWO, "");
  private static final Finding DISK = finding(HealthCode.DISK_FAILING, TWO, "/d1");
  private static final Finding LOST = finding(HealthCode.BLOCKS_LOST, null, "");

  private final EventLog log = new EventLog();
  private EventDetector detector = new EventDetector();
  private List<ServerId> servers = List.of(ONE, TWO);
  private ServerStatus.State second = ServerStatus.State.UP;
  private long millis = 1_000_000;
  private long term = 1;
  private @Nullable ServerId leader = ONE;
  private boolean isComplete = true;

  private static Finding finding(HealthCode code, @Nullable ServerId server, String object) {
    return new Finding(
        new HealthCheck(code.name(), code.severity(), "message", "remedy"), server, object);
  }

  private void rounds(int count, Finding... findings) {
    List<ServerId> up =
        servers.stream().filter(id -> !id.equals(TWO) || second == ServerStatus.State.UP).toList();
    ClusterMap map =
        new ClusterMap(
            CLUSTER,
            1,
            Timestamp.EPOCH,
            1,
            servers.stream()
                .map(
                    id ->
                        new ServerInfo(
                            id, new UUID(0, id.value()), new HostPort("h" + id, 7400), 100, ""))
                .toList());
    ClusterState state =
        new ClusterState(
            map,
            ONE,
            leader,
            up.stream()
                .map(id -> new ClusterState.Member(new ServerReport(id, 1, 0, 0, 0, 0, false), 0))
                .toList(),
            new ClusterState.Local(
                8,
                null,
                "",
                null,
                List.of(),
                List.of(),
                List.of(),
                servers.contains(TWO) ? List.of(new ServerStatus(TWO, second, true)) : List.of()));
    for (int round = 0; round < count; round++) {
      millis += 2_000;
      log.merge(
          detector.detect(
              new EventDetector.Round(
                  millis, state, term, true, isComplete, Set.copyOf(up), List.of(findings)),
              log.events()));
    }
  }

  private List<String> kinds() {
    return log.events().stream().map(ClusterEvent::kind).toList();
  }

  private static ClusterEvent event(long millis, String kind) {
    return new ClusterEvent(millis, kind, "s", 2, "h", Severity.WARNING, "m");
  }

  @Test
  void conditionIsRecordedOnceWhenItBeginsAndOnceWhenItEnds() {
    rounds(1, DISK);
    rounds(3);
    assertThat(kinds()).as("one round is not enough").containsExactly("elected");

    rounds(5, DISK);
    rounds(5, DISK, finding(HealthCode.DISK_FAILING, TWO, "/" + "long".repeat(99)));
    rounds(5);

    assertThat(kinds()).containsExactly("elected", "raised", "raised", "cleared", "cleared");
    assertThat(log.events().getLast().json())
        .containsEntry("code", "DISK_FAILING")
        .containsEntry("server", 2);
  }

  @Test
  void serverGoesDownAndOutAndItsDiskIsNotClearedMeanwhile() {
    rounds(2, DISK);
    second = ServerStatus.State.SILENT;
    rounds(3, DOWN);
    second = ServerStatus.State.OUT;
    rounds(3, DOWN);
    second = ServerStatus.State.UP;
    rounds(3, DISK);

    assertThat(kinds()).containsExactly("elected", "raised", "down", "out", "in", "up");
  }

  @Test
  void newLeaderWithAnEarlierClockNeitherRepeatsNorClearsWhatItHasNotChecked() {
    rounds(2, LOST);
    detector = new EventDetector();
    term++;
    millis -= 100_000;
    isComplete = false;
    rounds(3, DOWN);
    isComplete = true;
    rounds(3, finding(HealthCode.BLOCKS_UNCOUNTED, null, ""));
    rounds(3, LOST);
    assertThat(log.events()).filteredOn(event -> "BLOCKS_LOST".equals(event.code())).hasSize(1);

    rounds(9);

    assertThat(log.events())
        .filteredOn(event -> "BLOCKS_LOST".equals(event.code()))
        .extracting(ClusterEvent::kind)
        .containsExactly("raised", "cleared");
    assertThat(kinds()).doesNotContain("down");
  }

  @Test
  void lackOfALeaderIsRecordedOncePerTermButNotBeforeTheFirstElection() {
    Finding none = finding(HealthCode.NO_LEADER, null, "");
    leader = null;
    rounds(5, none);
    leader = ONE;
    rounds(1);
    leader = null;
    rounds(1, none);
    assertThat(kinds()).containsExactly("elected");

    rounds(5, none);

    assertThat(kinds()).containsExactly("elected", "leaderless");
  }

  @Test
  void serverThatWaitsToBeAdmittedRecordsNoOutage() {
    rounds(1);
    detector = new EventDetector();
    servers = List.of(TWO);
    leader = null;

    rounds(5, finding(HealthCode.NO_LEADER, null, ""));

    assertThat(kinds()).containsExactly("elected");
  }

  @Test
  void removedServerDoesNotComeUp() {
    second = ServerStatus.State.SILENT;
    rounds(2, DOWN);
    servers = List.of(ONE);
    rounds(3);
    servers = List.of(ONE, new ServerId(3));
    rounds(3);

    assertThat(kinds()).containsExactly("elected", "down", "removed", "joined");
    assertThat(log.events().get(2).message()).isEqualTo("server 2 at h2:7400 was removed");
  }

  @Test
  void logsConvergeOnTheNewestEventsAndTheFirstNoticeOfAJoin() {
    EventLog other = new EventLog();
    for (long i = 0; i < ClusterEvent.EVENTS_MAX; i++) {
      log.merge(List.of(event(2 * i, "down")));
      other.merge(List.of(event(2 * i + 1, "up")));
    }
    log.merge(List.of(event(5_001, "joined")));
    other.merge(List.of(event(5_000, "joined")));
    assertThat(log.digest()).isNotEqualTo(other.digest());

    log.merge(other.events());
    other.merge(log.events());

    assertThat(log.events())
        .hasSize(ClusterEvent.EVENTS_MAX)
        .isEqualTo(other.events())
        .endsWith(event(999, "up"), event(5_000, "joined"));
    assertThat(log.digest()).isEqualTo(other.digest());
  }

  @Test
  void largestHistoryFitsItsFile(@TempDir Path folder) {
    String wide = "€".repeat(2_000);
    List<ClusterEvent> events =
        Collections.nCopies(
            ClusterEvent.EVENTS_MAX,
            new ClusterEvent(
                Long.MAX_VALUE,
                "leaderless",
                wide,
                65_535,
                "€".repeat(63),
                Severity.CRITICAL,
                wide));

    EventFile.save(folder.resolve("events.json"), CLUSTER, events);

    assertThat(EventFile.load(folder.resolve("events.json"), CLUSTER)).isEqualTo(events);
  }

  @Test
  void formatsAreStableAndAForeignOrDamagedFileIsIgnored(@TempDir Path folder) throws IOException {
    List<ClusterEvent> events = List.of(event(1, "up"));
    ByteBuffer golden =
        ByteBuffer.wrap(
            HexFormat.of()
                .parseHex(
                    "0100"
                        + "0100000000000000"
                        + "02007570"
                        + "010073"
                        + "0200"
                        + "010068"
                        + "07005741524e494e47"
                        + "01006d"));
    assertThat(EventCodec.EVENTS.encode(events)).isEqualTo(golden);
    assertThat(EventCodec.EVENTS.decode(golden)).isEqualTo(events);

    Path file =
        Files.writeString(
            folder.resolve("events.json"),
            """
        {"version": 1, "cluster": "%s", "events": [{"millis": 1, "kind": "up", "subject": "s",
         "server": 2, "host": "h", "severity": "WARNING", "message": "m"}]}
        """
                .formatted(CLUSTER));
    assertThat(EventFile.load(file, CLUSTER)).isEqualTo(events);
    assertThat(EventFile.load(file, new ClusterId(new UUID(2, 2)))).isEmpty();
    assertThat(EventFile.load(Files.writeString(file, "{\"vers"), CLUSTER)).isEmpty();
  }
}
