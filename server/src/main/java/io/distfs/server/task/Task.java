package io.distfs.server.task;

import org.jspecify.annotations.Nullable;

/** Background work that a {@link TaskRunner} repeats. All methods are called on the task's lane. */
@FunctionalInterface
public interface Task {
  /**
   * Does a bounded part of the work. A step that may take long waits and polls through {@link
   * Cancellation}. An exception counts as a failure, unless {@link Failures#isExpected}.
   */
  Step step();

  /** What the task is skipping, usually from a {@link RetrySet}. Read after each step. */
  default @Nullable Blocked blocked() {
    return null;
  }

  /** Discards what was valid only in the term of the last step, which this server led. */
  default void reset() {}
}
