package io.distfs.server.assembly;

import io.distfs.server.compaction.CompactionContext;
import io.distfs.server.compaction.Packer;
import io.distfs.server.maintenance.Job;
import io.distfs.server.namespace.Level;
import io.distfs.server.namespace.StateFacts;
import io.distfs.server.task.TaskSpec;
import io.distfs.server.tier.InlineRelief;
import io.distfs.server.tier.Migrator;
import io.distfs.server.tier.TierContext;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.maintenance.StorageUsage;
import java.time.Duration;
import java.util.List;

/** Wires the storage classes. All of it waits for feature level 15. */
final class TierServices {
  private static final Duration PERIOD = Duration.ofMillis(500);

  private final ServerCore core;
  private final Migrator migrator;
  private final InlineRelief relief;

  TierServices(ServerCore core, CompactionContext cluster, Packer packer) {
    this.core = core;
    TierContext context = new TierContext(cluster, packer);
    migrator = new Migrator(context);
    relief = new InlineRelief(context, () -> core.live().packInlineAboveBytes());
    core.state().onApplied((commands, _) -> migrator.noteApplied(commands));
    core.maintenance().register(Operation.MIGRATE, inode -> migrate(inode, false));
    core.maintenance().register(Operation.MIGRATE_NOW, inode -> migrate(inode, true));
    core.maintenance().addActivities(migrator::activities);
    core.maintenance()
        .setStorage(() -> new StorageUsage(cluster.facts(StateFacts::inlineBytes), List.of()));
  }

  void schedule(Closing closing) {
    closing
        .add("migration", core.tasks().lane("distfs-migrate"))
        .start(
            TaskSpec.onLeader("migrate", PERIOD).fromLevel(Level.RESILIENCE).withOwnStatus(),
            migrator);
    closing
        .add("packing of inline data", core.tasks().lane("distfs-pack"))
        .start(
            TaskSpec.onLeader("pack-inline", PERIOD).dormantWhenIdle().fromLevel(Level.RESILIENCE),
            relief);
  }

  private Job migrate(long inode, boolean ignoresAge) {
    if (core.state().level() < Level.RESILIENCE) {
      throw new FsException(
          Errno.EOPNOTSUPP,
          "this needs feature level "
              + Level.RESILIENCE
              + ": upgrade all servers, then run 'distfs upgrade --now'");
    }
    return migrator.start(inode, ignoresAge);
  }
}
