package io.distfs.server.block;

import io.distfs.server.block.format.SlotHeader;
import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.block.medium.MappedDirectory;
import io.distfs.server.block.medium.ReadBatch;
import io.distfs.server.block.space.BlockIndex;
import io.distfs.server.block.space.BlockLocation;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.metrics.Timer;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.sizing.Hardware;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blocks on one disk: immutable, checksummed, durable once committed. Thread-safe. Calls may
 * block on page faults and on making a block file: use platform threads, never an event loop.
 *
 * <p>Durability: a block is there after a crash if its commit completed; one whose commit did not
 * may be there, and is then either whole or refused by verification. A delete is durable by the
 * next force of its file: after a crash a deleted block may be there again, whole. Formats: {@code
 * docs/internals/disk.md}.
 */
public final class BlockStore implements BlockStorage, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BlockStore.class);

  /** Greatest length of a block. */
  public static final int BLOCK_BYTES_MAX = Extent.BLOCK_BYTES_MAX;

  /** Most blocks being written at once. */
  public static final int WRITERS_MAX = 4096;

  /** How long {@link #close} waits for readers and writers. */
  private static final long CLOSE_SECONDS_MAX = 5;

  private static final BlockPiece.Hint NO_HINT = new BlockPiece.Hint(new InodeId(0), 0, 0);

  private final StoreContext context;
  private final BlockFiles files;
  private final BlockReads reads;
  private final DeviceReads deviceReads;
  private final DeviceReads uncountedReads;
  private final BlockRewrites rewrites;
  private final BlockLocks locks = new BlockLocks();
  private final Arrivals arrivals = new Arrivals();
  private volatile Consumer<BlockId> damageListener = _ -> {};
  private final Runnable stopForces;
  private final Set<BlockId> writing = ConcurrentHashMap.newKeySet();

  /** Deleted while they were being forced. */
  private final Set<BlockId> abandoned = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean closed = new AtomicBoolean();
  private final CompletableFuture<Void> opened = new CompletableFuture<>();

  private BlockStore(StoreContext context, BlockStoreSettings settings, Runnable stopForces) {
    this.context = context;
    this.stopForces = stopForces;
    files = new BlockFiles(context, settings);
    reads = new BlockReads(context.index(), files, context.recent(), context.counters());
    deviceReads = new DeviceReads(reads);
    uncountedReads = new DeviceReads(reads.uncounted());
    rewrites = new BlockRewrites(context, files, this);
  }

  /**
   * Opens the store of a directory, recovering what a crash left; makes it when there is none.
   *
   * @param record the text file, elsewhere, that names the block files there must be
   * @throws FsException EBUSY when another process has it open; EINVAL when it is another store's;
   *     EOPNOTSUPP for an unknown format version; ENOENT when a block file is missing; EROFS,
   *     EACCES or EIO when the device refuses
   */
  public static BlockStore open(
      Path directory, Path record, BlockStoreSettings settings, UUID store) {
    MappedDirectory taken = MappedDirectory.take(directory, record);
    ForcePool pool = new ForcePool(Hardware.sizes().diskThreads(Hardware.diskOf(directory)));
    return open(taken, settings, store, pool, pool::close);
  }

  /** Opens a store on any directory and executor: the seam for tests. */
  static BlockStore open(
      BlockFileDirectory directory,
      BlockStoreSettings settings,
      UUID id,
      Executor forces,
      Runnable stopForces) {
    BlockStore store = new BlockStore(context(directory, id, forces), settings, stopForces);
    try {
      store.openFiles();
      return store;
    } catch (FsException e) {
      store.opened.completeExceptionally(e);
      store.close();
      throw e;
    }
  }

  /**
   * As {@link #open(Path, Path, BlockStoreSettings, UUID)}, but takes over an open directory and
   * returns at once. The tables are read meanwhile, which takes minutes after a crash: until {@link
   * #opened} all calls answer EAGAIN.
   */
  public static BlockStore openInBackground(
      BlockFileDirectory taken, BlockStoreSettings settings, UUID store, int fsyncThreads) {
    ForcePool pool = new ForcePool(fsyncThreads);
    return openInBackground(taken, settings, store, pool, pool::close);
  }

  /** Begins to open a store on any directory and executor: the seam for tests. */
  static BlockStore openInBackground(
      BlockFileDirectory directory,
      BlockStoreSettings settings,
      UUID id,
      Executor forces,
      Runnable stopForces) {
    BlockStore store = new BlockStore(context(directory, id, forces), settings, stopForces);
    Thread _ =
        Scheduler.current().start(ThreadKind.PLATFORM, "distfs-block-open", store::openFilesOrTell);
    return store;
  }

  private static StoreContext context(BlockFileDirectory directory, UUID id, Executor forces) {
    return new StoreContext(
        id,
        directory,
        new BlockIndex(),
        new RecentBlocks(),
        new BlockCounters(),
        new AtomicLong(1),
        forces);
  }

  private void openFiles() {
    files.open(closed::get);
    if (closed.get()) {
      opened.cancel(false);
    } else {
      opened.complete(null);
    }
  }

  private void openFilesOrTell() {
    try {
      openFiles();
    } catch (RuntimeException | Error e) { // the top of a thread: who waits must hear of it
      opened.completeExceptionally(e);
    }
  }

  /**
   * Completes when the blocks are there; exceptionally when they cannot be had, for the reasons of
   * {@link #open(Path, Path, BlockStoreSettings, UUID)}; cancelled when the store was closed first.
   */
  public CompletableFuture<Void> opened() {
    return opened;
  }

  /** Whether the blocks are there. */
  public boolean isOpen() {
    return opened.state() == Future.State.SUCCESS;
  }

  /**
   * Begins a block of a known length, its space reserved.
   *
   * @throws FsException ENOSPC when there is no room, everything stays readable; EEXIST when the
   *     block is here or being written; EINVAL for a length out of range; EAGAIN past {@link
   *     #WRITERS_MAX}
   */
  public BlockWriter begin(BlockId block, int length, BlockPiece.Hint hint) {
    requireOpen();
    if (length < 1 || length > BLOCK_BYTES_MAX) {
      throw new FsException(
          Errno.EINVAL,
          "block %s: length %d, 1 to %d allowed".formatted(block, length, BLOCK_BYTES_MAX));
    }
    if (writing.size() >= WRITERS_MAX) {
      throw new FsException(Errno.EAGAIN, WRITERS_MAX + " blocks are being written already");
    }
    if (!writing.add(block)) {
      throw new FsException(Errno.EEXIST, "block " + block + " is being written already");
    }
    BlockWriter writer = null;
    try {
      if (contains(block)) {
        throw new FsException(Errno.EEXIST, "block " + block + " is here already");
      }
      writer = writer(block, length, hint);
      return writer;
    } finally {
      if (writer == null) {
        writeEnded(block);
      }
    }
  }

  private BlockWriter writer(BlockId block, int length, BlockPiece.Hint hint) {
    BlockFiles.Run run = files.reserve(length);
    SlotHeader draft =
        new SlotHeader(
            context.nextSequence().getAndIncrement(),
            block.value(),
            hint.inode().value(),
            hint.fileOffset(),
            hint.timeMillis(),
            length,
            run.unit(),
            0);
    return new BlockWriter(this, run, draft);
  }

  /** A writer's block is durable: from here on it can be read. */
  void writeForced(BlockFiles.Run run, SlotHeader header) {
    long location = BlockLocation.of(run.file().number(), run.unit(), header.length());
    long other = context.index().putIfAbsent(header.block(), location);
    if (other != BlockLocation.NONE) {
      throw new IllegalStateException("block written twice at once: " + header);
    }
    context.counters().blocksForced.increment();
    run.file().pins().unpin(run.unit());
    writeEnded(new BlockId(header.block()));
  }

  void writeEnded(BlockId block) {
    writing.remove(block);
    arrivals.add(block);
    if (abandoned.remove(block)) {
      try {
        boolean _ = deleteForced(block);
      } catch (FsException e) { // of no concern to who waits for the other blocks of this force
        LOG.warn("{}: abandoned, and left to the next sweep: {}", block, e.getMessage());
      }
    }
  }

  BlockCounters counters() {
    return context.counters();
  }

  /**
   * Reads a range, verified, widened to whole 4 KiB units.
   *
   * @throws FsException ENOENT when the block is not here, EINVAL for a range outside it, EIO when
   *     the copy is damaged or the device fails
   */
  public BlockData read(BlockId block, int offset, int length) {
    requireOpen();
    return reportingDamage(block, () -> reads.read(block, offset, length));
  }

  /**
   * Begins a {@link #read} as part of a batch. The same thread calls the result exactly once, which
   * waits for the bytes; until then the block is pinned. That call fails with ENOENT if the replica
   * was damaged, and has been replaced or deleted meanwhile.
   */
  public Supplier<BlockData> beginRead(BlockRead range, ReadBatch batch) {
    requireOpen();
    Supplier<BlockData> rest = reportingDamage(range.block(), () -> reads.begin(range, batch));
    return () -> reportingDamage(range.block(), rest);
  }

  /** Whether a read of the block would probably need nothing from the device but its data. */
  public boolean wasReadRecently(BlockId block) {
    return context.recent().get(block) != null;
  }

  /**
   * Checks a whole block as its first {@link #read} does.
   *
   * @throws FsException ENOENT when it is not here, EIO when it is damaged
   */
  public void verify(BlockId block) {
    context.recent().invalidate(block);
    read(block, 0, describe(block).length()).close();
  }

  /** Checks slot, checksums and data against a row of the block table, bypassing the page cache. */
  @Override
  public @Nullable FsException damageOnDisk(BlockInfo row) {
    requireOpen();
    return deviceReads.damage(row);
  }

  /**
   * As {@link #damageOnDisk}, for a copy that may never have been acknowledged. A power cut can
   * tear it on a healthy disk, so a mismatch counts as no error.
   */
  public boolean isWholeOnDisk(BlockInfo row) {
    requireOpen();
    return uncountedReads.damage(row) == null;
  }

  /**
   * What the device still has of a range, unverified; unreadable sectors come as zeros.
   *
   * @throws FsException ENOENT when the block is not here, EINVAL for a range outside it
   */
  public RawReplica salvage(BlockId block, int offset, int length) {
    requireOpen();
    return deviceReads.salvage(block, offset, length);
  }

  /**
   * Stores a block durably in place of the replica that is here, if any. A failure or a crash
   * leaves the old replica or the new one.
   *
   * @throws FsException EBADMSG when the data does not match the row; EAGAIN while the block is
   *     being written; ENOSPC, EIO
   */
  @Override
  public void replace(BlockInfo row, ByteBuffer data) {
    rewrite(row.block(), () -> rewrites.write(row.block(), row.checksum(), data, NO_HINT));
  }

  /** As {@link #replace(BlockInfo, ByteBuffer)}, for a replica from another place. */
  public void replace(BlockDescription original, ByteBuffer data) {
    rewrite(
        original.block(),
        () -> rewrites.write(original.block(), original.checksum(), data, original.hint()));
  }

  /** A verified replica on the heap. */
  public record Loaded(BlockDescription description, ByteBuffer data) {}

  /** Reads a whole block; errors as {@link #read}. */
  public Loaded load(BlockId block) {
    BlockDescription description = reportingDamage(block, () -> describe(block));
    try (BlockData data = read(block, 0, description.length())) {
      return new Loaded(
          description, ByteBuffer.allocate(description.length()).put(data.buffer()).flip());
    }
  }

  /** Moves an intact replica to another place in this store. */
  void relocate(BlockId block) {
    rewrite(
        block,
        () -> {
          Loaded old = load(block);
          rewrites.write(block, old.description().checksum(), old.data(), old.description().hint());
        });
  }

  private void rewrite(BlockId block, Runnable write) {
    requireOpen();
    boolean written =
        locks.exclusively(
            block,
            () -> {
              if (!writing.add(block)) {
                return false;
              }
              try {
                write.run();
                return true;
              } finally {
                writeEnded(block);
              }
            });
    if (!written) {
      throw new FsException(Errno.EAGAIN, "block " + block + " is being written already");
    }
  }

  /**
   * Empties and removes block files that are sealed, or nearly empty on a full disk. May take
   * minutes.
   *
   * @param keptBytes free space for blocks that has to stay
   */
  public void evacuateFiles(long keptBytes, BooleanSupplier isStopped) {
    requireOpen();
    rewrites.evacuate(keptBytes, isStopped);
  }

  /** The first blocks from a position on, in disk order. */
  @Override
  public List<StoredBlock> blocksFrom(long position, int countMax) {
    requireOpen();
    return StoredBlock.from(context.index(), position, countMax);
  }

  /** Sets the listener for damaged replicas. It runs on the reader's thread and must not block. */
  public void onDamage(Consumer<BlockId> listener) {
    damageListener = listener;
  }

  /** Tells the listener of a replica that is damaged or missing. */
  @Override
  public void reportDamage(BlockId block) {
    damageListener.accept(block);
  }

  private <T> T reportingDamage(BlockId block, Supplier<T> reading) {
    try {
      return reading.get();
    } catch (FsException e) {
      if (e.errno() == Errno.EIO && !closed.get()) {
        reportDamage(block);
      }
      throw e;
    }
  }

  /**
   * What is known of a block without reading its data.
   *
   * @throws FsException ENOENT when it is not here, EIO when its slot is damaged
   */
  public BlockDescription describe(BlockId block) {
    requireOpen();
    return reads.withBlock(
        block,
        (held, header) ->
            new BlockDescription(
                block, header.length(), header.checksum(), header.sequence(), hint(header)));
  }

  /**
   * Where a block lies now, for a process of this machine that reads it there by itself.
   *
   * @throws FsException ENOENT when it is not here, EOPNOTSUPP when it is in no file, EIO when its
   *     slot or its checksums are damaged
   */
  public BlockPlace place(BlockId block) {
    requireOpen();
    return reportingDamage(block, () -> reads.place(block));
  }

  static BlockPiece.Hint hint(SlotHeader header) {
    return new BlockPiece.Hint(
        new InodeId(header.inode()), header.fileOffset(), header.timeMillis());
  }

  /** Whether the block is here, forced. */
  @Override
  public boolean contains(BlockId block) {
    requireFiles();
    return context.index().get(block.value()) != BlockLocation.NONE;
  }

  /**
   * Deletes a block; its space is given back after the next force and when no reader has it pinned.
   * One that is being forced is deleted after that.
   *
   * @return whether it was here
   */
  @Override
  public boolean delete(BlockId block) {
    requireOpen();
    return locks.exclusively(block, () -> deleteOrAbandon(block));
  }

  private boolean deleteOrAbandon(BlockId block) {
    if (writing.contains(block)) {
      abandoned.add(block);
      if (writing.contains(block) || !abandoned.remove(block)) {
        return false; // who ends the write deletes it, or has
      }
    }
    return deleteForced(block);
  }

  private boolean deleteForced(BlockId block) {
    long location = context.index().remove(block.value());
    if (location == BlockLocation.NONE) {
      return false;
    }
    try {
      files.delete(location);
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        context.index().putIfAbsent(block.value(), location); // to be deleted another time
      }
      throw e;
    }
    return true;
  }

  /** Makes all deletes so far durable. */
  @Override
  public void sync() {
    requireOpen();
    files.sync();
  }

  /**
   * Gives block files that hold no block back to the device if it has less free than its reserve.
   * To be called about once a second.
   *
   * @param keptBytes free room for blocks that has to stay
   */
  public void giveBackEmptyFiles(long keptBytes) {
    requireOpen();
    files.giveBackEmpty(keptBytes);
  }

  /** Writes the block lists of some files that have been idle. For one thread, once a second. */
  public void listIdleFiles(LongSupplier nanoClock) {
    requireOpen();
    files.listIdle(nanoClock);
  }

  @Override
  public int verifyList(int file, Consumer<String> findings) {
    requireOpen();
    return files.verifyList(file, findings);
  }

  /** Removes all block files that hold no block. */
  public void removeEmptyFiles() {
    requireOpen();
    files.removeEmpty(_ -> true);
  }

  /** Whether the block is here, or being written. */
  public boolean knows(BlockId block) {
    return writing.contains(block) || contains(block);
  }

  /** Whether no block is here, or being written. */
  public boolean isEmpty() {
    requireFiles();
    return writing.isEmpty() && context.index().size() == 0;
  }

  /** Whether a reader or writer holds a part of a block file. */
  public boolean isPinned() {
    return files.all().stream().anyMatch(file -> !file.pins().isEmpty());
  }

  /** Visits every block that is here all the while; others may be visited or not. */
  public void forEach(Consumer<BlockId> visitor) {
    requireFiles();
    context.index().forEach(block -> visitor.accept(new BlockId(block)));
  }

  @Override
  public List<BlockId> blocksBetween(BlockId after, BlockId last, int countMax) {
    requireFiles();
    return context.index().order().between(after.value(), last.value(), countMax);
  }

  @Override
  public boolean takeArrivals(Consumer<BlockId> visitor) {
    return arrivals.take(visitor);
  }

  /** Space and number of blocks. */
  @Override
  public BlockUsage usage() {
    requireOpen();
    return files.usage();
  }

  /** Takes over the sizes for a filesystem that has grown or shrunk. For one thread. */
  public void resize(BlockStoreSettings settings) {
    files.resize(settings);
  }

  /** Has {@link #usage} count only a part of the device's free space. Writes may take all of it. */
  public void setShare(DeviceShare share) {
    files.setShare(share);
  }

  /** Exports the store's I/O under that disk label. */
  public void export(Metrics metrics, String disk, String poolSuffix) {
    context.counters().export(metrics, disk);
    if (context.forces() instanceof ForcePool pool) {
      pool.export(metrics, poolSuffix);
    }
  }

  /** The durations of its fsyncs. */
  public Timer fsyncs() {
    return context.counters().fsyncs;
  }

  /** The durations of reads. */
  public Timer readTimes() {
    return context.counters().reads;
  }

  /** Events so far. */
  public BlockStatistics statistics() {
    return context.counters().snapshot();
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new FsException(Errno.EIO, "block store is closed");
    }
    requireFiles();
  }

  private void requireFiles() {
    if (!isOpen()) {
      throw new FsException(
          Errno.EAGAIN, "this server is still loading its block tables; use another replica");
    }
  }

  private boolean hasEndedOpening() {
    try {
      return Futures.get(
          opened.handle((_, _) -> true),
          TimeUnit.SECONDS.toNanos(CLOSE_SECONDS_MAX),
          Futures::unchecked);
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits a little for readers and writers, leaves the files in order and the directory free. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      if (!hasEndedOpening()) { // it repairs tables: nobody else may have them before it ends
        LOG.warn("a block file is still being read; the directory is free when the process ends");
        return;
      }
      files.close(TimeUnit.SECONDS.toNanos(CLOSE_SECONDS_MAX));
      stopForces.run();
      context.index().clear();
      context.directory().close();
    }
  }
}
