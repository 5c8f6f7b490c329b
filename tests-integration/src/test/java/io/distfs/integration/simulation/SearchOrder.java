package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.Action.ABANDON_MOUNT;
import static io.distfs.integration.simulation.Action.BLACKOUT;
import static io.distfs.integration.simulation.Action.CHANGE_LEADER;
import static io.distfs.integration.simulation.Action.CHANGE_TREE;
import static io.distfs.integration.simulation.Action.CHMOD;
import static io.distfs.integration.simulation.Action.CHURN_FILE;
import static io.distfs.integration.simulation.Action.COMPACT;
import static io.distfs.integration.simulation.Action.CONTEST_TREE;
import static io.distfs.integration.simulation.Action.CREATE_FILE;
import static io.distfs.integration.simulation.Action.DELIVER;
import static io.distfs.integration.simulation.Action.ISOLATE_MOUNT;
import static io.distfs.integration.simulation.Action.KILL_DAEMON;
import static io.distfs.integration.simulation.Action.LATE_MESSAGES;
import static io.distfs.integration.simulation.Action.LEAVE_TREE;
import static io.distfs.integration.simulation.Action.LIST_LARGE;
import static io.distfs.integration.simulation.Action.LOCK_HELD;
import static io.distfs.integration.simulation.Action.LOOKUP;
import static io.distfs.integration.simulation.Action.READ;
import static io.distfs.integration.simulation.Action.REMOVE_FILE;
import static io.distfs.integration.simulation.Action.ROLL_BACK_DAEMON;
import static io.distfs.integration.simulation.Action.STAT;
import static io.distfs.integration.simulation.Action.STAT_IN_LARGE;
import static io.distfs.integration.simulation.Action.SYNC_HELD;
import static io.distfs.integration.simulation.Action.UNLINK;
import static io.distfs.integration.simulation.Action.UNLINK_IN_LARGE;
import static io.distfs.integration.simulation.Action.WRITE;
import static io.distfs.integration.simulation.Action.WRITE_HELD;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The order in which seeds are tried for an injected bug. Some bugs need actions that few seeds
 * have. Trying those seeds first saves minutes, and leaves no seed out. Stateless.
 */
final class SearchOrder {
  /** By the bug's name. */
  static final Map<String, Set<Action>> NEEDED_ACTIONS =
      Map.ofEntries(
          Map.entry("A_DELEGATED_LOCK_IS_NOT_RECORDED", Set.of(LOCK_HELD, SYNC_HELD, KILL_DAEMON)),
          Map.entry("REVIVE", Set.of(READ, WRITE, ISOLATE_MOUNT)),
          Map.entry("MARK", Set.of(STAT, CHMOD, CHANGE_LEADER, LATE_MESSAGES)),
          Map.entry("HASTY", Set.of(LOOKUP, UNLINK, CHANGE_LEADER)),
          Map.entry("A_REPACK_DOES_NOT_COMPARE_THE_OLD_BLOCK", Set.of(CHURN_FILE, COMPACT)),
          Map.entry("THE_GRANT_OF_COMPACTION_IS_SWEPT", Set.of(CHURN_FILE, COMPACT)),
          Map.entry("PAGES_OF_TWO_LEASES_ARE_JOINED", Set.of(LIST_LARGE)),
          Map.entry("A_CLAIM_IGNORES_READERS", Set.of(UNLINK_IN_LARGE, STAT_IN_LARGE)),
          Map.entry("A_BATCH_IS_NOT_FSYNCED", Set.of(DELIVER, BLACKOUT)),
          Map.entry("ONE_LEASE_BLOCKS_THE_TRASH", Set.of(CREATE_FILE, REMOVE_FILE, ABANDON_MOUNT)),
          Map.entry("A_COMMITTED_CHANGE_IS_REDONE", Set.of(CHANGE_TREE, WRITE_HELD, LEAVE_TREE)),
          Map.entry("A_REDO_OVERWRITES_ANOTHER_MOUNTS_CHANGE", Set.of(CHANGE_TREE, CONTEST_TREE)),
          Map.entry("A_MARK_FOLLOWS_THE_RESPONSE", Set.of(WRITE_HELD, ROLL_BACK_DAEMON)),
          Map.entry("A_MARK_IS_CLEARED_AT_THE_SEND", Set.of(CHANGE_TREE, ROLL_BACK_DAEMON)));

  private SearchOrder() {}

  /** First the scenarios that lack fewest of the needed actions, then those with fewest others. */
  static Comparator<Scenario> of(String bug) {
    Set<Action> needed = NEEDED_ACTIONS.get(bug);
    if (needed == null) {
      return (_, _) -> 0;
    }
    return Comparator.comparing(
        SearchOrder::actionsOf,
        Comparator.<Set<Action>>comparingLong(
                actions -> needed.stream().filter(action -> !actions.contains(action)).count())
            .thenComparingInt(Set::size));
  }

  private static Set<Action> actionsOf(Scenario scenario) {
    return scenario.steps().stream()
        .map(Step::action)
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(Action.class)));
  }
}
