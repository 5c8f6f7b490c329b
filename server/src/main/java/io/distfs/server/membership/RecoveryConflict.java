package io.distfs.server.membership;

/**
 * Decides whether a server retires because another one has recovered its cluster under a new ID.
 * Recovery presumes that the quorum is lost. Where it is not, this side has acknowledged writes
 * that the recovered side lacks. Pure; not thread-safe.
 */
final class RecoveryConflict {
  /** A second or more each: enough for an election among servers that start together. */
  static final int ROUNDS_WITHOUT_QUORUM_MAX = 8;

  private boolean hasSurvived;
  private int roundsWithoutQuorum;

  /** What the server does. */
  enum Decision {
    WAIT,
    KEEP_SERVING,
    RETIRE
  }

  /**
   * @param hasSurvived whether an earlier run has decided to keep serving
   */
  RecoveryConflict(boolean hasSurvived) {
    this.hasSurvived = hasSurvived;
  }

  /**
   * Judges one round of requests to the peers in which the recovered cluster responded.
   *
   * @param hasQuorum whether this cluster has a leader, or enough servers to elect one
   */
  Decision next(boolean hasQuorum) {
    hasSurvived |= hasQuorum;
    if (hasSurvived) {
      return Decision.KEEP_SERVING;
    }
    return ++roundsWithoutQuorum < ROUNDS_WITHOUT_QUORUM_MAX ? Decision.WAIT : Decision.RETIRE;
  }
}
