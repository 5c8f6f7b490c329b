package io.distfs.server.repair;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Ordered;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the leader knows of a block beyond its row. Immutable.
 *
 * @param stray a server that reported a replica which the row does not list
 * @param failed servers whose order for the block has just failed
 */
record Hints(@Nullable ServerId stray, Set<ServerId> failed) {
  static final Hints NONE = new Hints(null, Set.of());

  static Hints strayOn(ServerId server) {
    return new Hints(server, Set.of());
  }

  Hints withFailed(List<ServerId> servers) {
    Set<ServerId> all = new HashSet<>(failed);
    all.addAll(servers);
    return new Hints(stray, Ordered.copyOf(all));
  }
}
