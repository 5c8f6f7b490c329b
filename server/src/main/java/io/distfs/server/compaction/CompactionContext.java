package io.distfs.server.compaction;

import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.namespace.Level;
import io.distfs.server.namespace.MetaStore;
import io.distfs.server.namespace.StateFacts;
import io.distfs.server.namespace.StoredExtents;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * What compaction works with, and its ways to wait. Every wait and scan ends with FsException
 * EAGAIN once this server stops leading. Thread-safe.
 *
 * @param builders sends a build order to a server and yields the checksum; bounded in time
 * @param isStopped whether the server is shutting down
 */
public record CompactionContext(
    RaftEngine raft,
    MetadataState state,
    ReportBoard board,
    SystemCommands commands,
    BiFunction<ServerId, BlockBuild, CompletableFuture<BlockBuild.Built>> builders,
    BooleanSupplier isStopped) {
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Whether this server leads, and is not shutting down. */
  public boolean isActive() {
    return !isStopped.getAsBoolean() && raft.isLeader() && state.level() >= Level.SELF_HEALING;
  }

  void requireActive() {
    if (!isActive()) {
      throw new FsException(Errno.EAGAIN, "this server no longer leads");
    }
  }

  Capacity capacity() {
    return facts(facts -> Capacity.of(state.clusterMap(), facts.serverStates(), board.members()));
  }

  <T> T facts(Function<StateFacts, T> reading) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return reading.apply(new StateFacts(snapshot));
    }
  }

  <T> T extents(Function<StoredExtents, T> reading) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return reading.apply(new StoredExtents(snapshot, this::requireActive));
    }
  }

  /** Waits a tenth of a second. */
  void pause() {
    rest(CHECK_NANOS);
  }

  void rest(long nanos) {
    for (long left = nanos; left > 0; left -= CHECK_NANOS) {
      requireActive();
      Scheduler.current().parkNanos(Math.min(left, CHECK_NANOS));
    }
  }

  /** Waits for a server's response, but not once the server counts as unresponsive. */
  public <T> T awaitFrom(ServerId server, CompletableFuture<T> future) {
    return await(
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
    return await(future, this::requireActive);
  }

  private static <T> T await(CompletableFuture<T> future, Runnable check) {
    while (true) {
      try {
        return Scheduler.current().get(future, CHECK_NANOS);
      } catch (TimeoutException e) {
        check.run();
      } catch (ExecutionException e) {
        throw e.getCause() instanceof FsException known
            ? known
            : new FsException(Errno.EAGAIN, Reasons.of(e), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new FsException(Errno.EINTR, "compaction was interrupted", e);
      }
    }
  }

  /** Returns when the servers in service report that all blocks freed so far are deleted. */
  void awaitDeletions() {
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
