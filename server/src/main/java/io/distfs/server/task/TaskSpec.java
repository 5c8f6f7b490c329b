package io.distfs.server.task;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * When and where a task runs. Immutable.
 *
 * @param name unique and stable: it is a label of metrics and the name of an activity
 * @param level the feature level from which it runs
 * @param period the pause between two rounds
 * @param hasOwnStatus whether the task's service shows its progress in {@code distfs status}
 * @param hasIdleWork whether it keeps its period on an {@linkplain TaskRunner#wake idle} server;
 *     asked on its lane
 */
public record TaskSpec(
    String name,
    Scope scope,
    int level,
    Duration period,
    boolean hasOwnStatus,
    BooleanSupplier hasIdleWork) {
  /** Which servers run a task. */
  public enum Scope {
    /** The leader; a change of term cancels the step. */
    LEADER,
    EVERY_SERVER,
    /** Every server, and during a shutdown until the lane is closed. */
    UNTIL_CLOSED
  }

  /** For every feature level. */
  public static TaskSpec of(String name, Scope scope, Duration period) {
    return new TaskSpec(name, scope, 0, period, false, () -> true);
  }

  /** See {@link Scope#LEADER}. */
  public static TaskSpec onLeader(String name, Duration period) {
    return of(name, Scope.LEADER, period);
  }

  /** Also for a leader's task that has work to do on followers. */
  public static TaskSpec onEveryServer(String name, Duration period) {
    return of(name, Scope.EVERY_SERVER, period);
  }

  /** The same from this feature level on. */
  public TaskSpec fromLevel(int lowest) {
    return new TaskSpec(name, scope, lowest, period, hasOwnStatus, hasIdleWork);
  }

  /** The same, shown by the runner only while it is blocked or fails. */
  public TaskSpec withOwnStatus() {
    return new TaskSpec(name, scope, level, period, true, hasIdleWork);
  }

  /** The same, dormant on an idle server: its work follows from log entries, or can wait. */
  public TaskSpec dormantWhenIdle() {
    return dormantUnless(() -> false);
  }

  /** The same, dormant on an idle server unless it has work. */
  public TaskSpec dormantUnless(BooleanSupplier hasWork) {
    return new TaskSpec(name, scope, level, period, hasOwnStatus, hasWork);
  }
}
