package io.distfs.server.task;

import java.time.Duration;

/** The result of one step of a {@link Task}. Immutable. */
public sealed interface Step {
  /** See {@link Idle}. */
  Step IDLE = new Idle();

  /** Progress with an unknown remainder. */
  Step MORE = new Progress(-1);

  /** {@link #MORE} or {@link #IDLE}. */
  static Step of(boolean hasMore) {
    return hasMore ? MORE : IDLE;
  }

  /** Nothing more can be done before the next period. */
  record Idle() implements Step {}

  /**
   * The next step follows at once.
   *
   * @param left items; negative if unknown
   */
  record Progress(long left) implements Step {}

  /**
   * The task waits for something that is ordinary or has its own health code, such as a peer.
   *
   * @param pause the least time until the next step
   */
  record Waiting(String cause, Duration pause) implements Step {}
}
