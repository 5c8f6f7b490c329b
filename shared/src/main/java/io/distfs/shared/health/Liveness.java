package io.distfs.shared.health;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import org.jspecify.annotations.Nullable;

/** Whether a server runs, as far as one state shows it: the source of all counts and findings. */
public enum Liveness {
  /** The leader has a recent report of it. */
  REPORTING,
  /** It responds, but there is no leader, or one that is too new to have its report. */
  RESPONDING,
  /** The leader has no recent report of it, or it did not respond to a poll. */
  DEAD,
  /** There is no leader, and it has not been polled. */
  UNKNOWN;

  /** That of a server. */
  public static Liveness of(ClusterState state, ServerId server) {
    ClusterState.Member member = member(state, server);
    if (member != null && member.alive()) {
      return REPORTING;
    }
    Boolean responds = state.observation(server).responds();
    if (Boolean.TRUE.equals(responds) || (member == null && server.equals(state.answering()))) {
      return RESPONDING;
    }
    return state.hasLeader() || responds != null ? DEAD : UNKNOWN;
  }

  static ClusterState.@Nullable Member member(ClusterState state, ServerId server) {
    return state.reports().stream()
        .filter(each -> each.report().server().equals(server))
        .findFirst()
        .orElse(null);
  }

  /** Whether the server is known to run. */
  public boolean isAlive() {
    return this == REPORTING || this == RESPONDING;
  }
}
