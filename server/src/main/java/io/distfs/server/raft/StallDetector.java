package io.distfs.server.raft;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader that still exchanges heartbeats should step down. It counts checks, not
 * time, so a paused process does not blame its peers. Pure; not thread-safe.
 */
final class StallDetector {
  /** One check a second: this and an election fit into a client's 30 s deadline. */
  static final int CHECKS_MAX = 10;

  /** Where every server has the fault, leadership would otherwise rotate without pause. */
  private static final int BACKOFF_CHECKS_MAX = 640;

  private int limit = CHECKS_MAX;
  private int stalledChecks;
  private int healthyChecks;
  private long lastCommitted;

  /** Why to step down. */
  enum Stall {
    NO_COMMITS,
    NO_LARGE_FRAMES
  }

  /**
   * What the leader sees at one check.
   *
   * @param voters the leader included
   * @param responding followers that respond at all
   * @param takingLargeFrames those of them that large frames reach
   */
  record Sample(long committed, long logEnd, int voters, int responding, int takingLargeFrames) {}

  /** Returns null to go on leading. */
  @Nullable Stall check(Sample sample) {
    Stall stall = stall(sample);
    lastCommitted = sample.committed();
    if (stall == null) {
      stalledChecks = 0;
      if (++healthyChecks > BACKOFF_CHECKS_MAX) {
        healthyChecks = 0;
        limit = CHECKS_MAX;
      }
      return null;
    }
    if (++stalledChecks < limit) {
      return null;
    }
    stalledChecks = 0;
    healthyChecks = 0;
    limit = Math.min(2 * limit, BACKOFF_CHECKS_MAX);
    return stall;
  }

  private @Nullable Stall stall(Sample sample) {
    if (2 * sample.responding() <= sample.voters()) {
      return null; // the others could not elect a successor
    }
    if (2 * (sample.takingLargeFrames() + 1) <= sample.voters()) {
      return Stall.NO_LARGE_FRAMES;
    }
    return sample.logEnd() > sample.committed() && sample.committed() == lastCommitted
        ? Stall.NO_COMMITS
        : null;
  }

  /** This server does not lead. */
  void reset() {
    stalledChecks = 0;
  }
}
