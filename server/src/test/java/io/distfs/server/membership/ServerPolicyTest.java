package io.distfs.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.row.ServerState;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StoreReport;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Decisions about server 2, beside a healthy server 1 of 1,000 bytes. */
class ServerPolicyTest {
  private static final ServerId TWO = new ServerId(2);
  private static final long EPOCH = 5;
  private static final long NOW = 1_000;
  private static final ServerState OUT = ServerState.NORMAL.withOut(true);

  private static ServerInfo info(int id, int weight) {
    return new ServerInfo(new ServerId(id), new UUID(0, id), new HostPort("a", 1), weight, "");
  }

  private static ServerReport report(long total, long used, long epoch, String domain) {
    return new ServerReport(TWO, total, used, 0, 0, 0, false)
        .withStore(new StoreReport(epoch, domain, true, 0, 0));
  }

  /** Without a report it has been unresponsive for heal-after. */
  private static List<HealingChange> changes(
      int weight, ServerState state, @Nullable ServerReport report) {
    return ServerPolicy.changes(
        List.of(
            new ServerPolicy.Observed(
                info(1, 100), ServerState.NORMAL, report(1000, 0, EPOCH, ""), true, false),
            new ServerPolicy.Observed(
                info(2, weight), state, report, report != null, report == null)),
        EPOCH,
        NOW);
  }

  private static HealingChange weight(int weight) {
    return new HealingChange.SetPlacement(TWO, weight, "");
  }

  @Test
  void overdueServerIsOutUnlessItIsQuiet() {
    assertThat(changes(100, ServerState.NORMAL.withQuietUntil(NOW + 1), null)).isEmpty();
    assertThat(changes(100, ServerState.NORMAL.withQuietUntil(NOW), null))
        .containsExactly(new HealingChange.SetOut(TWO, true), weight(1));
    assertThat(changes(1, OUT.withQuietUntil(NOW + 1), null))
        .containsExactly(new HealingChange.SetOut(TWO, false));
  }

  @Test
  void returningServerIsUpOnceItHasCaughtUp() {
    assertThat(changes(1, OUT, report(1000, 0, EPOCH - 1, ""))).isEmpty();
    assertThat(changes(1, OUT, report(1000, 0, EPOCH, "")))
        .containsExactly(new HealingChange.SetOut(TWO, false), weight(100));
  }

  @ParameterizedTest
  @CsvSource({
    "100, 250, 0, 25",
    "100, 960, 0, 100",
    "100, 1000, 940, 100",
    "100, 1000, 960, 1",
    "1, 1000, 910, 1",
    "1, 1000, 890, 100",
    "100, 1, 0, 1"
  })
  void weightFollowsCapacityAndFillLevel(int before, long total, long used, int after) {
    assertThat(changes(before, ServerState.NORMAL, report(total, used, EPOCH, "")))
        .isEqualTo(before == after ? List.of() : List.of(weight(after)));
  }

  @Test
  void drainAndDomainArePublished() {
    assertThat(
            changes(100, ServerState.NORMAL.withDraining(true), report(1000, 0, EPOCH, "rack-a")))
        .containsExactly(new HealingChange.SetPlacement(TWO, 1, "rack-a"));
  }

  @Test
  void pauseOfTheLeaderIsNoSilenceOfTheOthers() {
    SilenceClock clock = new SilenceClock();
    clock.tick(Clusters.ofThree(), List.of(), 0);
    clock.tick(Clusters.ofThree(), List.of(), TimeUnit.HOURS.toNanos(8));
    assertThat(clock.silence(TWO)).hasSeconds(2);
    clock.tick(
        Clusters.ofThree(),
        List.of(new ClusterState.Member(report(1, 0, EPOCH, ""), 300)),
        TimeUnit.HOURS.toNanos(8) + 1);
    assertThat(clock.silence(TWO)).hasMillis(300);
  }
}
