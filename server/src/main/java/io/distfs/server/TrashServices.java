package io.distfs.server;

import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.namespace.ServerStates;
import io.distfs.server.namespace.Space;
import io.distfs.server.trash.TrashKeeper;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Wires the leader's work for the trash. */
final class TrashServices {
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final long COMMIT_SECONDS_MAX = 60;

  private final ServerCore core;
  private final SystemCommands commands;
  private final TrashKeeper keeper;
  private volatile boolean stopped;
  private volatile CompletableFuture<?> inFlight = CompletableFuture.allOf();

  TrashServices(ServerCore core, SystemCommands commands) {
    this.core = core;
    this.commands = commands;
    keeper =
        new TrashKeeper(
            new TrashKeeper.Parts(
                core.state()::snapshot,
                this::commit,
                this::space,
                core.state()::hasFreeOrphan,
                () -> ServerAssembly.wallClock().seconds()));
    core.maintenance().addActivities(keeper::activities);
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
        commands.proposeGated(command).orTimeout(COMMIT_SECONDS_MAX, TimeUnit.SECONDS);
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

  /** Unknown while a server is silent: its reboot must not cost the trash. */
  private Space space() {
    ClusterMap map = core.state().clusterMap();
    ServerStates states = core.state().serverStates();
    List<ServerId> counted =
        core.board().members().stream()
            .filter(member -> member.alive() && !member.report().opening())
            .map(member -> member.report().server())
            .toList();
    boolean known =
        map.servers().stream()
            .map(ServerInfo::id)
            .allMatch(id -> counted.contains(id) || states.of(id).out());
    return known ? core.board().space(map.replicas()) : new Space(0, 0);
  }
}
