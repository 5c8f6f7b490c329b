package io.distfs.server.disk;

import io.distfs.server.block.BlockData;
import io.distfs.server.block.BlockDescription;
import io.distfs.server.block.BlockLocks;
import io.distfs.server.block.BlockPlace;
import io.distfs.server.block.BlockStorage;
import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockUsage;
import io.distfs.server.block.BlockWriter;
import io.distfs.server.block.CommittedBlock;
import io.distfs.server.block.RawReplica;
import io.distfs.server.block.StoredBlock;
import io.distfs.server.block.medium.ReadBatch;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.sizing.Hardware;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The blocks on all disks of a server, as one store; the methods are those of {@link BlockStore}.
 * Thread-safe.
 *
 * <p>A replica counts, and can be verified, only on a disk in service. Failing disks are still read
 * as a last resort. {@link #read}, {@link #readTogether} and {@link #place} belong on the threads
 * of {@link #readers}; no other method waits for a disk after that counts as hung.
 */
public final class DiskArray implements BlockStorage {
  private static final Set<Errno> FULL = Set.of(Errno.ENOSPC);

  private final Disks disks;
  private final BlockLocks locks = new BlockLocks();

  /**
   * Raised between a block's arrival on one disk and its deletion from another, since a search
   * could miss both.
   */
  private final AtomicLong moves = new AtomicLong();

  /** Over these disks, which stay the caller's. */
  public DiskArray(Disks disks) {
    this.disks = disks;
  }

  /** The disks themselves. */
  public Disks disks() {
    return disks;
  }

  /** See {@link Disks#opened}. Until then calls fail with EAGAIN. */
  public CompletableFuture<Void> opened() {
    return disks.opened();
  }

  /** Whether that has succeeded. */
  public boolean isOpen() {
    return opened().state() == Future.State.SUCCESS;
  }

  /** Changes when a disk has entered or left service, and its blocks with it. */
  public long generation() {
    return disks.context().generation.get();
  }

  private List<OpenDisk> open() {
    if (!isOpen()) {
      throw new FsException(
          Errno.EAGAIN, "this server is still loading its block tables; use another replica");
    }
    return disks.open();
  }

  private List<OpenDisk> inService() {
    return open().stream().filter(OpenDisk::isInService).toList();
  }

  /** The disks that have a block, those in service first. */
  List<OpenDisk> holders(BlockId block) {
    List<OpenDisk> found = new ArrayList<>(1);
    long before;
    do {
      before = moves.get();
      for (OpenDisk disk : open()) {
        if (disk.store().contains(block)) {
          found.add(disk.isInService() ? 0 : found.size(), disk);
        }
      }
    } while (found.isEmpty() && before != moves.get());
    return found;
  }

  /** Reads from the first holder that has the block intact, following it if it moves. */
  private <T> T fromHolder(
      BlockId block, Predicate<OpenDisk> eligible, Function<OpenDisk, T> reading) {
    List<OpenDisk> damaged = new ArrayList<>();
    FsException damage = null;
    for (boolean first = true; ; first = false) {
      List<OpenDisk> left = holders(block);
      left.removeIf(disk -> !eligible.test(disk) || damaged.contains(disk));
      if (!first) {
        left.removeIf(disk -> !disk.isResponsive());
      }
      if (left.isEmpty()) {
        throw damage == null ? absent(block) : damage;
      }
      try {
        return reading.apply(left.getFirst());
      } catch (FsException e) {
        if (e.errno() == Errno.EIO) {
          damage = e;
          damaged.add(left.getFirst());
        } else if (e.errno() != Errno.ENOENT) { // it has left that disk, and may come back
          throw e;
        }
      }
    }
  }

  private static FsException absent(BlockId block) {
    return new FsException(Errno.ENOENT, "block " + block + " is not here");
  }

  @Override
  public boolean contains(BlockId block) {
    return holders(block).stream().anyMatch(OpenDisk::isInService);
  }

  /** The threads of the disk that has a block. Does not block. ENOENT, or EAGAIN if they hang. */
  public Executor readers(BlockId block) {
    return fromHolder(block, _ -> true, OpenDisk::readers);
  }

  /** See {@link BlockStore#read}. */
  public BlockData read(BlockId block, int offset, int length) {
    return fromHolder(
        block, _ -> true, disk -> disk.use(store -> store.read(block, offset, length)));
  }

  /** See {@link BlockStore#wasReadRecently}. Does not block. */
  public boolean wasReadRecently(BlockId block) {
    return open().stream().anyMatch(disk -> disk.store().wasReadRecently(block));
  }

  /**
   * Reads the first ranges at once, each as {@link #read} does: at least one, and at most {@link
   * ReadBatch#READS_MAX}.
   *
   * @param continues checked before each further range, since loading tables may take long
   * @return their outcomes, all completed
   */
  public List<CompletableFuture<BlockData>> readTogether(
      List<BlockRead> ranges, BooleanSupplier continues) {
    // A block may have moved, and a disk that hangs must not be blamed on another.
    Map<OpenDisk, ReadBatch> batches = new HashMap<>();
    List<CompletableFuture<Supplier<BlockData>>> begun = new ArrayList<>();
    int countMax = Math.min(ranges.size(), ReadBatch.READS_MAX);
    do {
      BlockRead range = ranges.get(begun.size());
      begun.add(CompletableFuture.supplyAsync(() -> begin(range, batches), Runnable::run));
    } while (begun.size() < countMax && continues.getAsBoolean());
    return begun.stream().map(read -> read.thenApply(Supplier::get)).toList();
  }

  private Supplier<BlockData> begin(BlockRead range, Map<OpenDisk, ReadBatch> batches) {
    Supplier<BlockData> rest =
        fromHolder(
            range.block(),
            _ -> true,
            disk -> {
              ReadBatch batch = batches.computeIfAbsent(disk, _ -> new ReadBatch());
              return disk.use(store -> store.beginRead(range, batch));
            });
    return () -> {
      try {
        return rest.get();
      } catch (FsException e) {
        if (e.errno() != Errno.ENOENT && holders(range.block()).size() == 1) {
          throw e;
        }
        return read(range.block(), range.offset(), range.length());
      }
    };
  }

  /** See {@link BlockStore#place}. Mounts are not sent to a failing disk. */
  public BlockPlace place(BlockId block) {
    return fromHolder(block, OpenDisk::isInService, disk -> disk.use(store -> store.place(block)));
  }

  /** See {@link BlockStore#describe}. */
  public BlockDescription describe(BlockId block) {
    return fromHolder(block, _ -> true, disk -> disk.call(store -> store.describe(block)));
  }

  /** See {@link BlockStore#salvage}. */
  public RawReplica salvage(BlockId block, int offset, int length) {
    return fromHolder(
        block, _ -> true, disk -> disk.call(store -> store.salvage(block, offset, length)));
  }

  @Override
  public @Nullable FsException damageOnDisk(BlockInfo row) {
    return fromHolder(
            row.block(),
            OpenDisk::isInService,
            disk -> disk.call(store -> Optional.ofNullable(store.damageOnDisk(row))))
        .orElse(null);
  }

  /** See {@link BlockStore#isWholeOnDisk}. */
  public boolean isWholeOnDisk(BlockInfo row) {
    return fromHolder(
        row.block(), OpenDisk::isInService, disk -> disk.call(store -> store.isWholeOnDisk(row)));
  }

  /** Where a new block goes. Does not block. EEXIST if it is here, or being written. */
  public DiskChoice choose(BlockId block) {
    List<OpenDisk> open = open();
    for (OpenDisk disk : open) {
      if (disk.isInService() && disk.store().knows(block)) {
        throw new FsException(
            Errno.EEXIST, "block " + block + " is here already, or being written");
      }
    }
    return DiskChoice.among(open, Scheduler.current().random());
  }

  /** Has a new block written and committed, maybe on another thread, and returns the result. */
  public CommittedBlock write(
      BlockId block,
      int length,
      BlockPiece.Hint hint,
      Function<BlockWriter, CommittedBlock> writing) {
    return choose(block)
        .first(
            FULL,
            disk ->
                disk.call(
                    _ -> {
                      try (BlockWriter writer =
                          disk.add(block, store -> store.begin(block, length, hint))) {
                        return writing.apply(writer);
                      }
                    }));
  }

  @Override
  public void replace(BlockInfo row, ByteBuffer data) {
    exclusively(
        row.block(), () -> rewrite(row.block(), store -> store.replace(row, data.duplicate())));
  }

  /** Keeps deletions and other rewrites of the block away. */
  void exclusively(BlockId block, Runnable action) {
    boolean _ =
        locks.exclusively(
            block,
            () -> {
              action.run();
              return true;
            });
  }

  /**
   * Writes a verified replica to any disk, then deletes the others. Inside {@link #exclusively}.
   */
  void rewrite(BlockId block, Consumer<BlockStore> writing) {
    OpenDisk target =
        DiskChoice.among(open(), Scheduler.current().random())
            .first(
                FULL,
                disk ->
                    disk.call(
                        _ ->
                            disk.add(
                                block,
                                store -> {
                                  writing.accept(store);
                                  return disk;
                                })));
    keepOnly(block, target);
  }

  /**
   * Deletes a block from all disks but one, where it has just been verified. Inside {@link
   * #exclusively}.
   */
  void keepOnly(BlockId block, OpenDisk keeper) {
    moves.incrementAndGet();
    for (OpenDisk disk : holders(block)) {
      if (!disk.equals(keeper) && keeper.isInService()) {
        delete(block, disk);
      }
    }
  }

  @Override
  public boolean delete(BlockId block) {
    return locks.exclusively(
        block,
        () -> {
          boolean wasHere = contains(block);
          open().stream()
              .filter(disk -> disk.store().knows(block))
              .forEach(disk -> delete(block, disk));
          return wasHere;
        });
  }

  private static void delete(BlockId block, OpenDisk disk) {
    if (disk.isInService()) {
      whileInService(disk, store -> store.delete(block));
    } else {
      disk.deleteLater(block);
    }
  }

  /**
   * The failure of a disk that leaves service meanwhile is no error: its replicas no longer count.
   */
  private static void whileInService(OpenDisk disk, Consumer<BlockStore> work) {
    try {
      disk.run(work);
    } catch (FsException e) {
      if (disk.isInService()) {
        throw e;
      }
    }
  }

  @Override
  public void sync() {
    inService().forEach(disk -> whileInService(disk, BlockStore::sync));
  }

  @Override
  public List<BlockId> blocksBetween(BlockId after, BlockId last, int countMax) {
    return open().stream()
        .filter(OpenDisk::isResponsive)
        .flatMap(disk -> disk.store().blocksBetween(after, last, countMax).stream())
        .sorted()
        .distinct()
        .limit(countMax)
        .toList();
  }

  @Override
  public boolean takeArrivals(Consumer<BlockId> visitor) {
    boolean isComplete = true;
    for (OpenDisk disk : open()) {
      isComplete &= disk.store().takeArrivals(visitor);
    }
    return isComplete;
  }

  /** {@inheritDoc} The disks are interleaved, which spreads a scrub over all of them. */
  @Override
  public List<StoredBlock> blocksFrom(long position, int countMax) {
    List<StoredBlock> first = new ArrayList<>();
    for (OpenDisk disk : inService()) {
      first.addAll(disk.use(store -> store.blocksFrom(position, countMax)));
      first.sort(Comparator.comparingLong(StoredBlock::position));
      if (first.size() > countMax) {
        long last = first.get(countMax - 1).position();
        first.removeIf(stored -> stored.position() > last);
      }
    }
    return first;
  }

  /** {@inheritDoc} A draining disk adds no space, only blocks that the others must take. */
  @Override
  public BlockUsage usage() {
    long before = moves.get();
    long total = 0;
    long used = 0;
    long blocks = 0;
    for (OpenDisk disk : inService()) {
      BlockUsage own = disk.usage();
      total += disk.acceptsBlocks() ? own.totalBytes() : 0;
      used += own.usedBytes();
      blocks += own.blocks();
    }
    // A server drain ends at zero blocks, which must not be due to one that was moving.
    return new BlockUsage(
        Math.max(total, used),
        used,
        Math.max(0, total - used),
        Math.max(blocks, before == moves.get() ? 0 : 1));
  }

  /** How many repair copies the disks take at once while they serve clients. Does not block. */
  public int busyRepairCopies() {
    int ofDisks =
        disks.open().stream()
            .filter(OpenDisk::acceptsBlocks)
            .mapToInt(OpenDisk::busyRepairCopies)
            .sum();
    return Math.clamp(ofDisks, 1, Hardware.sizes().busyRepairCopiesMax());
  }

  /** See {@link BlockStore#listIdleFiles}. */
  public void listIdleFiles() {
    for (OpenDisk disk : inService()) {
      if (!disk.isStalled()) {
        whileInService(disk, store -> store.listIdleFiles(Scheduler.current()::nanos));
      }
    }
  }

  @Override
  public int verifyList(int file, Consumer<String> findings) {
    return inService().stream()
        .mapToInt(disk -> disk.call(store -> store.verifyList(file, findings)))
        .min()
        .orElse(NO_FILE);
  }

  /** See {@link BlockStore#giveBackEmptyFiles}. */
  public void giveBackEmptyFiles(long keptBytes) {
    keeping(keptBytes, BlockStore::giveBackEmptyFiles);
  }

  /** See {@link BlockStore#evacuateFiles}. */
  public void evacuateFiles(long keptBytes, BooleanSupplier isStopped) {
    keeping(keptBytes, (store, kept) -> store.evacuateFiles(kept, isStopped));
  }

  /** Each disk keeps free what the others cannot. */
  private void keeping(long keptBytes, BiConsumer<BlockStore, Long> work) {
    for (OpenDisk disk : open()) {
      if (disk.acceptsBlocks() && !disk.isStalled()) {
        long elsewhere =
            open().stream()
                .filter(other -> !other.equals(disk) && other.acceptsBlocks())
                .mapToLong(other -> other.sampledUsage().freeBytes())
                .sum();
        whileInService(disk, store -> work.accept(store, Math.max(0, keptBytes - elsewhere)));
      }
    }
  }

  /** See {@link BlockStore#onDamage}. */
  public void onDamage(Consumer<BlockId> listener) {
    disks.context().damageListener = listener;
  }

  @Override
  public void reportDamage(BlockId block) {
    disks.context().damageListener.accept(block);
  }
}
