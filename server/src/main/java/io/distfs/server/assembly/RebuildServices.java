package io.distfs.server.assembly;

import io.distfs.server.maintenance.PooledHandler;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.rebuild.FreshSnapshots;
import io.distfs.server.rebuild.MetadataScrub;
import io.distfs.server.rebuild.OfferService;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.RequestHandler;
import java.time.Duration;
import java.util.Map;

/** Wires a running server's part in keeping metadata intact: its own, and that of its peers. */
final class RebuildServices {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final ServerCore core;
  private final OfferService offers;
  private final MetadataScrub scrub;
  private volatile boolean stopped;

  RebuildServices(ServerCore core, DurableMetaStore store, SystemCommands commands) {
    this.core = core;
    FreshSnapshots snapshots = new FreshSnapshots(core.raft(), core.state(), commands);
    offers = new OfferService(snapshots, core.damage(), core.board());
    scrub = new MetadataScrub(store, snapshots, core.damage(), () -> stopped);
  }

  MetadataScrub scrub() {
    return scrub;
  }

  /** To be called after the scrub is scheduled, so that a stop cancels its reading first. */
  void schedule(Closing closing, Chores chores) {
    chores.every(PERIOD, "noting the peers", () -> core.damage().setPeers(core.peers().others()));
    chores.every(PERIOD, "expiring offered snapshots", core.raft().snapshots()::expireOffers);
    closing
        .add("snapshot renewal", new Chores("distfs-snapshot-renewal"))
        .every(PERIOD, "replacing the damaged snapshot", scrub::renewSnapshot);
    closing.add("metadata scrub", () -> stopped = true);
  }

  Map<MessageKind, RequestHandler> handlers() {
    return Map.of(
        MessageKind.OFFER_SNAPSHOT,
        PooledHandler.ofHeaders(core.pools().maintenance(), offers::offer));
  }
}
