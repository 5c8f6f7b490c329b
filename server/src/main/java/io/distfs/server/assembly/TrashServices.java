package io.distfs.server.assembly;

import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.namespace.MetaStore;
import io.distfs.server.namespace.StateFacts;
import io.distfs.server.trash.TrashKeeper;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Wires the leader's work for the trash. */
final class TrashServices {
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final long COMMIT_SECONDS_MAX = 60;

  private final ServerCore core;
  private final SystemCommands commands;
  private final TrashKeeper keeper;
  private volatile boolean stopped;
  private volatile CompletableFuture<?> inFlight = CompletableFuture.allOf();

  TrashServices(ServerCore core, MetadataServices metadata) {
    this.core = core;
    this.commands = metadata.commands();
    keeper =
        new TrashKeeper(
            new TrashKeeper.Parts(
                core.state()::snapshot,
                this::commit,
                commands::isBlocked,
                () -> core.board().provenSpace(core.state().clusterMap()),
                this::isCollecting,
                () -> ServerWiring.wallClock().seconds()));
    core.maintenance().addActivities(keeper::activities);
    metadata.service().makeRoomBy(keeper::makeRoom);
  }

  void schedule(Closing closing) {
    closing.add("trash", new Chores("distfs-trash")).every(PERIOD, "keeping the trash", this::work);
    closing.add("trash commands", this::stop);
  }

  private void work() {
    boolean more = true;
    while (more) {
      more = !stopped && core.raft().isLeader() && keeper.step();
    }
  }

  private CompletableFuture<Outcome> commit(Mutation command) {
    CompletableFuture<Outcome> outcome =
        Scheduler.current()
            .orTimeout(commands.proposeGated(command), Duration.ofSeconds(COMMIT_SECONDS_MAX));
    inFlight = outcome;
    if (stopped) {
      stop();
    }
    return outcome;
  }

  /** A command may be waiting for a lease that no mount can release any more. */
  private void stop() {
    stopped = true;
    inFlight.completeExceptionally(new FsException(Errno.EAGAIN, "the server is stopping"));
  }

  private boolean isCollecting() {
    try (MetaStore.Snapshot snapshot = core.state().snapshot()) {
      return core.state().hasFreeOrphan() || new StateFacts(snapshot).hasReclaims();
    }
  }
}
