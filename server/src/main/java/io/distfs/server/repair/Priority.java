package io.distfs.server.repair;

import io.distfs.shared.runtime.Ordered;
import java.util.List;
import java.util.Set;

/** Why a block needs an action, the most urgent reason first. */
enum Priority {
  /** One good replica is left where several are wanted. */
  LAST_REPLICA,
  /** Several good replicas, but fewer than wanted. */
  UNDER_REPLICATED,
  /** No good replica. Such attempts often fail, and must not hold up blocks that can be saved. */
  SALVAGE,
  /** More replicas than wanted. */
  SURPLUS,
  /** A replica on a draining server. */
  DRAIN,
  /** Two replicas in one failure domain while another domain has space. */
  DOMAIN,
  /** A replica on a server that is fuller than another. */
  BALANCE;

  /** The priorities of blocks that have too few good replicas. */
  static final Set<Priority> HEALING =
      Ordered.copyOf(List.of(LAST_REPLICA, UNDER_REPLICATED, SALVAGE));

  /** The priorities of moves that only improve the placement. */
  static final Set<Priority> REBALANCING = Ordered.copyOf(List.of(DOMAIN, BALANCE));

  /** For an under-replicated block with this many good replicas. */
  static Priority ofShortage(int good) {
    return switch (good) {
      case 0 -> SALVAGE;
      case 1 -> LAST_REPLICA;
      default -> UNDER_REPLICATED;
    };
  }
}
