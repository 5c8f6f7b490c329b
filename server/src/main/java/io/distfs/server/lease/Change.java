package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.Footprint;
import java.util.List;

/**
 * A mutation that has passed the gate. Immutable.
 *
 * @param touched the inodes of the footprint, and those that lose a directory entry
 */
public record Change(SessionId session, Footprint footprint, List<Wanted> touched) {
  public Change {
    touched = List.copyOf(touched);
  }
}
