package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.List;

/**
 * The inodes that a response describes, on which its session may get leases. Immutable.
 *
 * @param index of the last log entry that the response reflects
 */
public record ReadSet(SessionId session, List<InodeId> inodes, long index) {
  public ReadSet {
    inodes = List.copyOf(inodes);
  }

  ReadSet with(List<InodeId> others) {
    return new ReadSet(session, others, index);
  }
}
