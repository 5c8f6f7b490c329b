package io.distfs.server.lease;

import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import java.util.List;

/** The leases that a session gets with a response. */
public record GrantedLeases(Generation generation, List<Lease> leases) {
  /** Of a server that does not lead. */
  static final GrantedLeases NOTHING = new GrantedLeases(Generation.NONE, List.of());
}
