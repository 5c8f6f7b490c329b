package io.distfs.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.Health;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerReport;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The end of {@code status --wait}, with a clock that advances a second at each poll. */
final class StatusWatchTest {
  private static final ServerId ONLY = new ServerId(1);

  private long second;

  private StatusWatch.Outcome await(Supplier<ClusterSummary> poll) {
    return new StatusWatch(poll, () -> TimeUnit.SECONDS.toNanos(second), () -> second++).await();
  }

  private static ClusterSummary underReplicated() {
    ServerInfo server = new ServerInfo(ONLY, new UUID(0, 1), new HostPort("a", 7400), 100, "");
    ClusterState state =
        new ClusterState(
            new ClusterMap(new ClusterId(new UUID(1, 2)), 1, Timestamp.EPOCH, 1, List.of(server)),
            ONLY,
            ONLY,
            List.of(new ClusterState.Member(new ServerReport(ONLY, 1, 0, 0, 5, 0, false), 0)),
            new ClusterState.Local(8, null, "", new RepairStatus(0, 0, 3, 9, 1)));
    return ClusterSummary.of(state, List.of());
  }

  @Test
  void waitThatRunsOutIsNotSafeEvenIfNothingIsDegraded() {
    StatusWatch.Outcome outcome = await(StatusWatchTest::underReplicated);

    assertThat(Health.problems(outcome.summary().health())).isEmpty();
    assertThat(outcome.isSafe()).isFalse();
    assertThat(second).isEqualTo(StatusWatch.WAIT_MAX.toSeconds());
  }

  @Test
  void failureEndsTheWaitOnlyWhenTheTimeIsUp() {
    FsException down = new FsException(Errno.EHOSTDOWN, "no server responds");

    assertThatThrownBy(
            () ->
                await(
                    () -> {
                      throw down;
                    }))
        .isSameAs(down);
    assertThat(second).isEqualTo(StatusWatch.WAIT_MAX.toSeconds());
  }
}
