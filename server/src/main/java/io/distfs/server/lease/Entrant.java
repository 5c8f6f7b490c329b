package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.Footprint;
import java.util.List;

/**
 * A change on its way into the log. Immutable.
 *
 * @param touched all inodes that it changes, those among them that lose a name found by looking
 *     them up
 */
public record Entrant(SessionId by, Footprint change, List<Wanted> touched) {
  public Entrant {
    touched = List.copyOf(touched);
  }
}
