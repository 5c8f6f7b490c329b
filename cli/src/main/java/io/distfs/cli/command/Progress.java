package io.distfs.cli.command;

import io.distfs.cli.view.ClusterView;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.WaitingServer;
import java.time.Duration;

/**
 * Whether all servers have come as far as the leader was at the first look. Not thread-safe.
 *
 * <p>What a server reported before that does not count: it may have been stopped since.
 */
final class Progress {
  private static final long NONE = -1;

  /** A server that was just started answers by then; one that never is must not hold up others. */
  private static final Duration START_MAX = Duration.ofSeconds(30);

  private final long beganNanos;
  private long wantedIndex = NONE;

  Progress(long nowNanos) {
    this.beganNanos = nowNanos;
  }

  Duration age(long nowNanos) {
    return Duration.ofNanos(nowNanos - beganNanos);
  }

  boolean isComplete(ClusterState state, long nowNanos) {
    if (wantedIndex == NONE) {
      wantedIndex =
          state.reports().stream()
              .mapToLong(member -> member.report().appliedIndex())
              .max()
              .orElse(NONE);
    }
    long ageMillis = age(nowNanos).toMillis();
    return new ClusterView(state).problems().isEmpty()
        && hasAllCopies(state.local())
        && state.local().waiting().stream().noneMatch(each -> isComing(each, nowNanos))
        && state.reports().stream()
            .allMatch(
                member ->
                    member.ageMillis() < ageMillis
                        && member.report().appliedIndex() >= wantedIndex);
  }

  /** Whoever waits for an administrator's word does not count. */
  private boolean isComing(WaitingServer server, long nowNanos) {
    return switch (server.reason()) {
      case METADATA -> true;
      case START -> age(nowNanos).compareTo(START_MAX) < 0;
      case THIRD_SERVER -> false;
    };
  }

  /** Whoever stops or replaces one server after the other goes by this. */
  private static boolean hasAllCopies(ClusterState.Local leader) {
    RepairStatus repair = leader.repair();
    return repair != null && repair.isWhole(); // null until the leader has counted
  }
}
