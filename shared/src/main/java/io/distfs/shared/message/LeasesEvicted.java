package io.distfs.shared.message;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.List;

/**
 * A session asks the leader to recall leases that it no longer uses. This releases nothing by
 * itself, so it may be lost, repeated, or overtaken by a new grant. The reply has no fields. EAGAIN
 * while too many recalls are open.
 *
 * @param inodes at most {@link AwaitRecall#RECALLS_MAX}
 */
public record LeasesEvicted(SessionId session, List<InodeId> inodes) {
  public LeasesEvicted {
    inodes = List.copyOf(inodes);
  }
}
