package io.distfs.shared.message;

import io.distfs.shared.id.SessionId;
import org.jspecify.annotations.Nullable;

/**
 * A session says that it is alive; to the leader. Errno ESTALE if the session is gone.
 *
 * @param orphanPosition every orphan up to this sequence that the session holds is in a committed
 *     {@link Mutation.ReportHeld}
 */
public record KeepAlive(SessionId session, long orphanPosition) {
  /** In place of an orphan position: the session commits all its reports. */
  public static final long NO_POSITION = -1;

  /** Without a position. */
  public KeepAlive(SessionId session) {
    this(session, NO_POSITION);
  }

  /**
   * The leader's reply.
   *
   * @param orphanSequence number of the newest orphan: above what the session last reported, it
   *     asks {@link Query.OrphansAfter} and sends {@link Mutation.ReportHeld}
   * @param clusterEpoch of the cluster map: a newer one is fetched
   * @param sessionMillis how long the server keeps the session without another word
   * @param sessions how many are open, by which clients pace their search for a leader; 0 unless
   *     the request had a position
   * @param orphans null unless the leader has accepted the request's position
   */
  public record Reply(
      long orphanSequence,
      long clusterEpoch,
      int sessionMillis,
      int sessions,
      @Nullable OrphanPage orphans) {
    /** To a request without a position. */
    public Reply(long orphanSequence, long clusterEpoch, int sessionMillis) {
      this(orphanSequence, clusterEpoch, sessionMillis, 0, null);
    }
  }
}
