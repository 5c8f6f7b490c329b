package io.distfs.server.assembly;

import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.rebuild.FreshSnapshots;
import io.distfs.server.rebuild.MetadataScrub;
import io.distfs.server.rebuild.OfferService;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.route.Routes;
import java.time.Duration;

/** Wires a running server's part in keeping metadata intact: its own, and that of its peers. */
final class RebuildServices {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final ServerCore core;
  private final OfferService offers;
  private final MetadataScrub scrub;

  RebuildServices(ServerCore core, DurableMetaStore store, SystemCommands commands) {
    this.core = core;
    FreshSnapshots snapshots = new FreshSnapshots(core.raft(), core.state(), commands);
    offers = new OfferService(snapshots, core.damage(), core.board());
    scrub = new MetadataScrub(store, snapshots, core.damage(), core.tasks()::isCancelled);
  }

  MetadataScrub scrub() {
    return scrub;
  }

  void schedule(Closing closing, TaskLane chores) {
    chores.repeat(
        TaskSpec.fromStart("peers", PERIOD), () -> core.damage().setPeers(core.peers().others()));
    chores.repeat(
        TaskSpec.fromStart("snapshot-offers", PERIOD), core.raft().snapshots()::expireOffers);
    closing
        .add("snapshot renewal", core.tasks().lane("distfs-snapshot-renewal"))
        .repeat(TaskSpec.onEveryServer("snapshot-renewal", PERIOD), scrub::renewSnapshot);
  }

  void register(Routes routes) {
    offers.register(routes, core.pools().maintenance());
  }
}
