package io.distfs.server.compaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.query.StateFacts;
import io.distfs.server.leader.Capacity;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.leader.LeaderGrant;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.ring.Ring;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Rewrites extents into a new block. Thread-safe.
 *
 * <pre>
 *  ID from the grant --> every holder builds and fsyncs the block --> Repack(sources)
 *                                   +--- too few, or they disagree --> Repack(nothing): deletes it
 * </pre>
 *
 * Safety rests on the state machine alone, which compares each extent. A block whose command is
 * lost with the leadership is swept once its ID is closed.
 */
final class Repacker {
  /** Grace period, deletion and the next report: after that the freed space is known. */
  private static final long FREEING_NANOS = TimeUnit.SECONDS.toNanos(6);

  /** A server that refuses a longer block may only lack the space in one run. */
  static final int SMALL_BYTES = 256 << 10;

  private final LeaderContext context;
  private final BiFunction<ServerId, BlockBuild, CompletableFuture<BlockBuild.Built>> builders;
  private final AtomicLong freedBytes = new AtomicLong();
  private volatile Predicate<StorageClass> downClasses = _ -> false;
  private volatile long freeingUntilNanos = Scheduler.current().nanos();

  /** Held from drawing an ID to its commit, since IDs must reach the log in ascending order. */
  private final ReentrantLock turn = Scheduler.current().newFairLock();

  @GuardedBy("turn")
  private final LeaderGrant grant;

  @GuardedBy("turn")
  private Placement placement;

  private record Placement(long epoch, Ring ring) {
    static Placement of(ClusterMap map) {
      return new Placement(map.epoch(), Ring.of(map));
    }
  }

  Repacker(
      LeaderContext context,
      BiFunction<ServerId, BlockBuild, CompletableFuture<BlockBuild.Built>> builders) {
    this.context = context;
    this.builders = builders;
    this.grant = LeaderGrant.ofRepacks(context);
    this.placement = Placement.of(context.state().clusterMap());
  }

  void skipClasses(Predicate<StorageClass> isDown) {
    downClasses = isDown;
  }

  /** Whether a block lies in a store that is unavailable. */
  boolean isOutOfReach(BlockInfo block) {
    return downClasses.test(block.location().storageClass());
  }

  /** Space freed so far less space taken, of one replica. */
  long freedBytes() {
    return freedBytes.get();
  }

  /** Whether blocks were freed so recently that their space is still to come. */
  boolean isFreeing() {
    return Scheduler.current().nanos() - freeingUntilNanos < 0;
  }

  /**
   * Rewrites what is left of these extents: ascending, and one block's worth at most.
   *
   * @return whether any extent was moved
   * @throws FsException ENOSPC; EIO for a source without an intact replica; others that may pass
   */
  boolean repack(InodeId inode, List<Extent> planned) {
    turn.lock();
    try {
      List<Extent> live =
          context.extents(
              table ->
                  planned.stream()
                      .flatMap(extent -> table.remainsOf(inode, extent).stream())
                      .limit(Mutation.Repack.VISITS_MAX)
                      .toList());
      boolean moved = false;
      for (int from = 0; from < live.size(); from += Mutation.SEGMENTS_MAX) {
        moved |=
            repackLive(
                inode, live.subList(from, Math.min(live.size(), from + Mutation.SEGMENTS_MAX)));
      }
      return moved;
    } finally {
      turn.unlock();
    }
  }

  @GuardedBy("turn")
  private boolean repackLive(InodeId inode, List<Extent> extents) {
    Map<BlockId, BlockInfo> rows = rowsOf(extents);
    List<Extent> sources =
        extents.stream().filter(extent -> rows.containsKey(extent.block())).toList();
    if (sources.isEmpty()) {
      return false;
    }
    BlockBuild order = new BlockBuild(drawId(), inode, sources, List.copyOf(rows.values()));
    try {
      Result _ = write(order, built -> new Mutation.Repack(inode, built, sources));
    } catch (FsException e) {
      if (e.errno() == Errno.EIO && !rowsOf(sources).equals(rows)) {
        return repackLive(inode, sources); // a source was deleted or moved under the builders
      }
      throw e;
    }
    return context.facts(facts -> account(facts, order));
  }

  /**
   * Writes what is left of a pack. Empty if no file has come to reference it.
   *
   * @throws FsException as {@link #repack}; EBUSY if a mount keeps its lease
   */
  Optional<Packer.Written> pack(PackPlan planned) {
    turn.lock();
    try {
      Map<BlockId, BlockInfo> rows = rowsOf(planned.extents());
      PackPlan plan =
          planned
              .filter(
                  source ->
                      !(source.data() instanceof Extent extent) || rows.containsKey(extent.block()))
              .orElse(null);
      return plan == null ? Optional.empty() : packLive(plan, rows);
    } finally {
      turn.unlock();
    }
  }

  @GuardedBy("turn")
  private Optional<Packer.Written> packLive(PackPlan plan, Map<BlockId, BlockInfo> rows) {
    BlockBuild order = plan.order(drawId(), List.copyOf(rows.values()));
    try {
      int files = ((Result.Collected) write(order, plan::command)).inodes();
      return context.facts(
          facts ->
              account(facts, order)
                  ? Optional.of(
                      new Packer.Written(Objects.requireNonNull(facts.block(order.block())), files))
                  : Optional.empty());
    } catch (FsException e) {
      if (e.errno() == Errno.EIO && !rowsOf(plan.extents()).equals(rows)) {
        return pack(plan);
      }
      throw e;
    }
  }

  /** Builds a block and commits the command that references it; else has the block deleted. */
  @GuardedBy("turn")
  private Result write(BlockBuild order, Function<BlockInfo, Mutation> command) {
    Capacity capacity = context.capacity();
    if (placement.epoch() != capacity.map().epoch()) {
      placement = Placement.of(capacity.map());
    }
    List<ServerId> holders = capacity.holders(placement.ring(), order.block(), order.length());
    try {
      return grant.commit(command.apply(build(order, holders, capacity)));
    } catch (FsException e) {
      // Harmless if the command was applied after all: the ID is closed then.
      Result _ =
          grant.commit(
              new Mutation.Repack(
                  order.inode(),
                  new BlockInfo(order.block(), (int) order.length(), 0, holders, holders.size()),
                  List.of()));
      throw e;
    }
  }

  private Map<BlockId, BlockInfo> rowsOf(List<Extent> extents) {
    return context.facts(
        facts ->
            extents.stream()
                .map(Extent::block)
                .distinct()
                .map(facts::block)
                .filter(Objects::nonNull)
                .collect(Collectors.toMap(BlockInfo::block, row -> row)));
  }

  /** Each holder builds its own replica: in parallel, and mostly from its own disk. */
  private BlockInfo build(BlockBuild order, List<ServerId> holders, Capacity capacity) {
    List<CompletableFuture<BlockBuild.Built>> builds =
        holders.stream().map(holder -> builders.apply(holder, order)).toList();
    List<ServerId> durable = new ArrayList<>();
    Set<BlockBuild.Built> checksums = new HashSet<>();
    FsException failure = null;
    for (int i = 0; i < holders.size(); i++) {
      try {
        checksums.add(context.awaitFrom(holders.get(i), builds.get(i)));
        durable.add(holders.get(i));
      } catch (FsException e) {
        failure = new FsException(e.errno(), "server " + holders.get(i) + ": " + e.detail(), e);
      }
    }
    boolean mayShrink = order.length() > SMALL_BYTES && order.sources().size() > 1;
    if (failure != null
        && (durable.size() < capacity.replicasNeeded()
            || (failure.errno() == Errno.ENOSPC && mayShrink))) {
      throw failure;
    }
    if (checksums.size() != 1) {
      throw new FsException(
          Errno.EIO,
          "servers %s built block %s with different checksums; test their memory, and that all can run code from /tmp"
              .formatted(durable, order.block()));
    }
    return order.row(checksums.iterator().next(), durable, capacity.map().replicas());
  }

  private boolean account(StateFacts facts, BlockBuild order) {
    BlockInfo built = facts.block(order.block());
    if (built == null) {
      return false;
    }
    long freed =
        order.rows().stream()
            .filter(row -> facts.block(row.block()) == null)
            .mapToLong(row -> SparsePlanner.allocated(row.length()))
            .sum();
    if (order.inline().length() == 0) { // inline data took no space in blocks before
      freedBytes.addAndGet(freed - SparsePlanner.allocated(built.length()));
    }
    if (freed > 0) {
      freeingUntilNanos = Scheduler.current().nanos() + FREEING_NANOS;
    }
    return true;
  }

  @GuardedBy("turn")
  private BlockId drawId() {
    if (!grant.has(1)) {
      grant.renew();
    }
    return new BlockId(grant.draw(1));
  }

  void closeAbandonedIds() {
    if (turn.tryLock()) { // else a block is being written, under a new grant
      try {
        grant.closeAbandonedIds();
      } finally {
        turn.unlock();
      }
    }
  }
}
