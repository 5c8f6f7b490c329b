package io.distfs.server.repair;

import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.StorageTable;
import io.distfs.server.maintenance.Job;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Serves the administrator's commands for repair, on the leader. Thread-safe; blocks for a commit.
 */
public final class RepairCommands {
  private static final long COMMIT_SECONDS_MAX = 5;

  private final Repair repair;
  private final Repair.Parts parts;

  private final BooleanSupplier droppingVotes;

  /**
   * Commands for this repair.
   *
   * @param droppingVotes whether a dead server has yet to lose its vote
   */
  public RepairCommands(Repair repair, BooleanSupplier droppingVotes) {
    this.droppingVotes = droppingVotes;
    this.repair = repair;
    this.parts = repair.parts();
  }

  /** {@code distfs heal}. */
  public Job heal() {

    return new RepairJob(repair, false, this::healProgress);
  }

  private JobProgress healProgress(JobVerdicts verdicts) {
    JobProgress replicas = verdicts.heal();
    return replicas.state() == JobProgress.State.DONE && droppingVotes.getAsBoolean()
        ? replicas.as(JobProgress.State.RUNNING, "taking the vote of a dead server")
        : replicas;
  }

  /** {@code distfs rebalance}. */
  public Job rebalance() {

    long movedBefore = progress().rebalancedBytes();
    return new RepairJob(repair, true, verdicts -> verdicts.rebalance(movedBefore));
  }

  /** {@code distfs servers drain}. */
  public Job drain(ServerId server) {

    DepartureChecks checks = checks(server);
    if (!checks.node().state().draining()) {
      checks.requireDrainable();
      checks.requireFitting(classesInUse(), "drained");
      commit(new HealingChange.SetDraining(server, true));
    }
    return new RepairJob(repair, false, verdicts -> drainProgress(verdicts, server));
  }

  private JobProgress drainProgress(JobVerdicts verdicts, ServerId server) {
    Node node = verdicts.progress().cluster().node(server);
    if (node == null) {
      return JobProgress.failed("server " + server + " is no longer in the cluster");
    }
    return node.state().draining()
        ? verdicts.drain(node, repair::uploader)
        : JobProgress.failed("the drain of server " + server + " was cancelled");
  }

  /** {@code SERVER_ADMIN}: the response to a {@link ServerRequest}. */
  public Optional<ServerRequest.DrainEstimate> serve(ServerRequest request) {

    DepartureChecks checks = checks(request.server());
    switch (request) {
      case ServerRequest.EstimateDrain _ -> {
        checks.requireDrainable();
        checks.requireFitting(classesInUse(), "drained");
        RepairProgress progress = checks.progress();
        return Optional.of(
            new ServerRequest.DrainEstimate(
                progress.drainBytes(checks.node()), progress.lastBytesPerSecond()));
      }
      case ServerRequest.CancelDrain(ServerId server) ->
          commit(new HealingChange.SetDraining(server, false));
      case ServerRequest.Quiet(ServerId server, long seconds) ->
          commit(new HealingChange.SetQuiet(server, seconds));
      case ServerRequest.Remove remove -> remove(checks, remove.lost());
    }
    return Optional.empty();
  }

  private void remove(DepartureChecks checks, boolean lost) {
    Node node = checks.node();
    if (node.state().leaving()) {
      return;
    }
    if (!node.isAvailable() && parts.board().responsive().contains(node.id())) {
      throw new FsException(Errno.EAGAIN, "server " + node.id() + " is starting; try again");
    }
    checks.requireRemovable(lost, parts.state().members().pair(), parts.board().roles());
    if (!lost) {
      checks.requireFitting(classesInUse(), "removed");
    }
    commit(new HealingChange.Leave(node.id(), checks.progress().cluster().map().epoch()));
  }

  private Set<StorageClass> classesInUse() {
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      return new StorageTable(snapshot).classesInUse();
    }
  }

  private DepartureChecks checks(ServerId server) {
    RepairProgress progress = progress();
    Node node = progress.cluster().node(server);
    if (node == null) {
      throw new FsException(
          Errno.ENODEV,
          "server " + server + " is not in the cluster; 'distfs servers' lists the IDs");
    }
    return new DepartureChecks(progress, node);
  }

  private RepairProgress progress() {
    RepairProgress progress = repair.progress();
    if (progress == null) {
      throw new FsException(
          Errno.EAGAIN, "the leader is waiting for the servers' reports; try again");
    }
    return progress;
  }

  /** Every change may be repeated, so the command retries one whose fate is unknown. */
  private void commit(HealingChange change) {
    CompletableFuture<Outcome> outcome =
        Scheduler.current()
            .orTimeout(
                parts.commands().propose(new Mutation.Heal(change)),
                Duration.ofSeconds(COMMIT_SECONDS_MAX));
    Errno result =
        Futures.join(
                outcome,
                cause ->
                    new FsException(
                        Errno.EAGAIN, "the leader could not commit the change; try again", cause))
            .errno();
    if (result != Errno.OK) {
      throw new FsException(
          result,
          result == Errno.EBUSY
              ? "the server is being removed, which cannot be undone"
              : "the cluster changed meanwhile; try again");
    }
  }
}
