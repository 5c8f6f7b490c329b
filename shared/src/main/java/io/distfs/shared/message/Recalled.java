package io.distfs.shared.message;

import io.distfs.shared.id.SessionId;
import java.util.List;

/**
 * A session has given leases back; to the leader that recalled them. The reply has no fields;
 * numbers that the leader does not know are passed over. Errnos as of {@link LeasedKeepAlive}.
 *
 * @param done at most {@link AwaitRecall#RECALLS_MAX}
 */
public record Recalled(SessionId session, List<Done> done) {
  public Recalled {
    done = List.copyOf(done);
  }

  /**
   * One recall carried out.
   *
   * @param namedMillis how long the session's kernel may still believe a name of the inode; 0 if it
   *     knows none
   * @param keepsContent whether the session keeps a content lease, which only {@link
   *     AwaitRecall.Kind#DROP_ATTRIBUTES} permits
   */
  public record Done(long number, int namedMillis, boolean keepsContent) {
    /** Without a content lease. */
    public Done(long number, int namedMillis) {
      this(number, namedMillis, false);
    }
  }
}
