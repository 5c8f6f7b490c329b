package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.List;

/**
 * What a session is being told. Immutable.
 *
 * @param index of the last log entry that the answer knows of
 */
public record Told(SessionId session, List<InodeId> inodes, long index) {
  public Told {
    inodes = List.copyOf(inodes);
  }
}
