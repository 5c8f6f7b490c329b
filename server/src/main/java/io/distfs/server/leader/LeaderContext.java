package io.distfs.server.leader;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.WalkRecord;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.task.Cancellation;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.Walk;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * How the leader's work on blocks reads the state, commits and waits. Every wait and scan ends with
 * FsException EAGAIN once this server stops leading. Thread-safe.
 */
public record LeaderContext(
    RaftEngine raft,
    MetadataState state,
    ReportBoard board,
    SystemCommands commands,
    Cancellation cancellation) {
  private static final long CHECK_NANOS = Cancellation.CHECK_NANOS;

  /** Whether this server leads, and the calling task is not cancelled. */
  public boolean isActive() {
    return !cancellation.isCancelled() && raft.isLeader();
  }

  /** Throws EAGAIN unless {@link #isActive}. */
  public void requireActive() {
    if (!isActive()) {
      throw new FsException(Errno.EAGAIN, "this server no longer leads");
    }
  }

  /** Whether the reports since the election suffice to plan by. */
  public boolean hasReports() {
    return board.isComplete(state.clusterMap());
  }

  /** The servers that take blocks now. */
  public Capacity capacity() {
    return facts(facts -> Capacity.of(state.clusterMap(), facts.serverStates(), board.members()));
  }

  /** Reads one view of the state. */
  public <T> T read(Function<MetaReader, T> reading) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return reading.apply(snapshot);
    }
  }

  /** As {@link #read}. */
  public <T> T facts(Function<StateFacts, T> reading) {
    return read(reader -> reading.apply(new StateFacts(reader)));
  }

  /** As {@link #read}, for long scans. */
  public <T> T extents(Function<StoredExtents, T> reading) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return reading.apply(new StoredExtents(snapshot, this::requireActive));
    }
  }

  /**
   * Commits a command, after recalling the leases on its footprint.
   *
   * @param refusal makes the exception for an errno of the state machine
   * @throws FsException that one; EAGAIN if the outcome is unknown; EBUSY if a mount keeps its
   *     lease
   */
  public Result commit(Mutation mutation, Function<Errno, FsException> refusal) {
    requireActive();
    Outcome outcome =
        await(
            Footprint.of(mutation).affectsLeases()
                ? commands.proposeGated(mutation)
                : commands.propose(mutation));
    if (outcome.errno() != Errno.OK) {
      throw refusal.apply(outcome.errno());
    }
    return outcome.result();
  }

  /** The stored progress of a walk. */
  public WalkRecord progress(Walk walk) {
    return read(reader -> WalkRecord.read(reader, walk));
  }

  /** Waits a tenth of a second. */
  public void pause() {
    rest(CHECK_NANOS);
  }

  /** Waits while this server leads. */
  public void rest(long nanos) {
    for (long left = nanos; left > 0; left -= CHECK_NANOS) {
      requireActive();
      Scheduler.current().parkNanos(Math.min(left, CHECK_NANOS));
    }
  }

  /** Waits for a server's response, but not once the server counts as unresponsive. */
  public <T> T awaitFrom(ServerId server, CompletableFuture<T> future) {
    return Cancellation.await(
        future,
        () -> {
          requireActive();
          if (capacity().usable().stream().noneMatch(report -> report.server().equals(server))) {
            throw new FsException(Errno.EHOSTDOWN, "no longer in service");
          }
        });
  }

  /** Waits for a result while this server leads. */
  public <T> T await(CompletableFuture<T> future) {
    return Cancellation.await(future, this::requireActive);
  }

  /** Whether these servers respond and have opened their blocks, so that no failure is theirs. */
  public boolean areUp(List<ServerId> servers) {
    return board.members().stream()
        .filter(member -> member.alive() && !member.report().opening())
        .map(member -> member.report().server())
        .toList()
        .containsAll(servers);
  }

  /** Returns when the servers in service report that all blocks freed so far are deleted. */
  public void awaitDeletions() {
    long began = Scheduler.current().nanos();
    for (ServerReport report : capacity().usable()) {
      long newest = facts(facts -> facts.newestReclaim(report.server()));
      while (board.members().stream()
          .anyMatch(
              member ->
                  member.report().server().equals(report.server())
                      && isBehind(member, newest, began))) {
        pause();
      }
    }
  }

  private static boolean isBehind(ClusterState.Member member, long deletion, long sinceNanos) {
    boolean stale =
        TimeUnit.MILLISECONDS.toNanos(member.ageMillis())
            > Scheduler.current().nanos() - sinceNanos;
    return member.alive() && (stale || member.report().reclaimedUpTo() < deletion);
  }
}
