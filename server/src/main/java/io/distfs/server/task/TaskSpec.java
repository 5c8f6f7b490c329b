package io.distfs.server.task;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * When and where a task runs. Immutable.
 *
 * @param name unique and stable: it is a label of metrics and the name of an activity
 * @param period the pause between two rounds
 * @param hasOwnStatus whether the task's service shows its progress in {@code distfs status}
 * @param hasIdleWork whether it keeps its period on an {@linkplain TaskRunner#wake idle} server;
 *     asked on its lane
 */
public record TaskSpec(
    String name, Scope scope, Duration period, boolean hasOwnStatus, BooleanSupplier hasIdleWork) {

  /** Which servers run a task. */
  public enum Scope {
    /** The leader; a change of term cancels the step. */
    LEADER,
    EVERY_SERVER,
    /** Every server, even before it serves: for what a server needs to reach a quorum. */
    FROM_START,
    /** As {@link #FROM_START}, and during a shutdown until the lane is closed. */
    UNTIL_CLOSED
  }

  /** Without a status of its own, and never dormant. */
  public static TaskSpec of(String name, Scope scope, Duration period) {
    return new TaskSpec(name, scope, period, false, () -> true);
  }

  /** See {@link Scope#LEADER}. */
  public static TaskSpec onLeader(String name, Duration period) {
    return of(name, Scope.LEADER, period);
  }

  /** Also for a leader's task that has work to do on followers. */
  public static TaskSpec onEveryServer(String name, Duration period) {
    return of(name, Scope.EVERY_SERVER, period);
  }

  /** See {@link Scope#FROM_START}. */
  public static TaskSpec fromStart(String name, Duration period) {
    return of(name, Scope.FROM_START, period);
  }

  /** The same, shown by the runner only while it is blocked or fails. */
  public TaskSpec withOwnStatus() {
    return new TaskSpec(name, scope, period, true, hasIdleWork);
  }

  /** The same, dormant on an idle server: its work follows from log entries, or can wait. */
  public TaskSpec dormantWhenIdle() {
    return dormantUnless(() -> false);
  }

  /** The same, dormant on an idle server unless it has work. */
  public TaskSpec dormantUnless(BooleanSupplier hasWork) {
    return new TaskSpec(name, scope, period, hasOwnStatus, hasWork);
  }
}
