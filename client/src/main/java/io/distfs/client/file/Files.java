package io.distfs.client.file;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.ChunkPool;
import io.distfs.client.content.CommittedContent;
import io.distfs.client.file.CloseBarrier.Change;
import io.distfs.client.loss.MountLosses;
import io.distfs.client.loss.Unsaved;
import io.distfs.client.meta.HeldInodes;
import io.distfs.client.rescue.Rescue;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The regular files of this client: opening, reading, writing, flushing, closing. Thread-safe;
 * blocks its callers, each call within the operation deadline; a flush for longer, as long as what
 * it flushes still moves.
 */
public final class Files {
  /** Flags of fallocate(2), linux/falloc.h. */
  private static final int KEEP_SIZE = 0x01;

  private static final int PUNCH_HOLE = 0x02;
  private static final int ZERO_RANGE = 0x10;

  /**
   * Data ends here at the latest, so that the end of the block that holds it is still an offset.
   */
  private static final long DATA_END_MAX = Long.MAX_VALUE - Extent.BLOCK_BYTES_MAX;

  private static final int WRITE_BYTES_MAX = 1 << 20;

  /** Share of the heap for where the bytes of open files lie; beyond it that is asked for again. */
  private static final long MAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  private final FileParts parts;
  private final ChunkPool pool;
  private final OpenInodes open;
  private final OpenFiles opens;
  private final FileReader reader;
  private final FileChanges changes;
  private final RangeCopy copies;
  private final Unsaved unsaved = new Unsaved();
  private final SpaceWait space;
  private final RoomGate room;
  private final InlineRelocator relocator;
  private final BufferedFiles buffered;
  private final WriteThrottle throttle;
  private final CloseBarrier closed;
  private final WriteBehind behind;
  private final Rescue rescue;
  private final Redelivery redelivery;

  public Files(FileParts parts) {
    this(parts, new Rescue(List.of(), "", parts.background()), MapSource.NONE);
  }

  /** Internal: files whose undeliverable content goes to this rescue. */
  public Files(FileParts parts, Rescue rescue, MapSource prefetched) {
    this.rescue = rescue;
    this.parts = parts;
    this.pool = new ChunkPool(parts.settings().writeBufferBytes());
    this.space = new SpaceWait(parts.clock());
    this.behind = parts.behind();
    this.buffered = new BufferedFiles(parts);
    this.throttle = new WriteThrottle(parts, pool, buffered);
    this.closed = new CloseBarrier(parts.metadata(), behind);
    this.room = new RoomGate(parts);
    this.relocator = new InlineRelocator(parts);
    var shared =
        new OpenInode.Shared(
            parts,
            pool,
            new BatchCommitter(parts, space, room, rescue.blocks(), relocator),
            buffered,
            rescue,
            prefetched);
    this.open = new OpenInodes((inode, errors) -> new OpenInode(inode, shared, errors));
    this.reader = new FileReader(parts);
    this.changes = new FileChanges(parts, space, room);
    this.opens = new OpenFiles(parts, open, changes, unsaved, rescue.fence());
    this.copies = new RangeCopy(parts, changes, reader);
    this.redelivery = new Redelivery(parts, opens, changes, room, rescue);
  }

  /** How files come into use, and out of it. */
  public OpenFiles opens() {
    return opens;
  }

  /** Internal: handles what cannot be delivered. */
  public Rescue rescue() {
    return rescue;
  }

  private void admitChange(InodeId inode) {
    rescue.fence().admitChange(List.of(inode));
  }

  /** Which inodes are open here. */
  public HeldInodes held() {
    return open;
  }

  /** Internal: whether the whole map of an open or recently closed file is cached. */
  public boolean isMapped(InodeId inode) {
    return open.isMapped(inode);
  }

  /** All files that are open here, or about to be. */
  public List<InodeId> inUse() {
    return open.all().stream().map(OpenInode::inode).toList();
  }

  /** This client has removed a file: who finds no space waits for it to be deleted. */
  public void removed() {
    space.freed();
  }

  /** pread(2); 0 at the end of the file. */
  public int read(OpenDescriptor descriptor, long offset, ByteBuffer destination) {
    if (offset < 0) {
      throw new FsException(Errno.EINVAL, "offset " + offset);
    }
    OpenInode file = descriptor.file();
    if (!destination.hasRemaining()) {
      return 0;
    }
    file.refresh(offset);
    if (offset >= file.content().size()) {
      return 0;
    }
    return reader.read(file, offset, destination, descriptor.window());
  }

  /**
   * pwrite(2): takes all remaining bytes; a negative offset means the end of the file.
   *
   * @param taken called when readers here find them, before anybody else is waited for
   */
  public int write(OpenDescriptor descriptor, long offset, ByteBuffer source, Runnable taken) {
    int length = source.remaining();
    requireWithinLimit(offset, length);
    OpenInode file = descriptor.file();

    if (behind.leases().areRequired()) {
      parts.metadata().requireServers();
      boolean overwrites = offset >= 0 && offset < file.content().size();
      closed.admitData(overwrites ? Change.DESTRUCTIVE : Change.ADDITIVE, file.inode());
      behind.awaitRoom();
      file.awaitLessThan(behind.pace().fileBytesMax());
    }
    long errorsBefore = file.errors().now();
    Lock shared = changes.acquire(file.order().readLock());
    try {
      buffer(
          file,
          offset,
          source,
          from -> {
            admitChange(file.inode());
            descriptor.tellLoss(from);
          });
      taken.run();
      file.publish(errorsBefore);
    } catch (FsException e) {
      descriptor.refused(e, errorsBefore);
      throw e;
    } finally {
      shared.unlock();
      opens.flushForgotten(file);
    }
    throttle.afterWrite();
    return length;
  }

  /** As {@link io.distfs.client.vfs.Vfs#writeBack}. Earlier losses are left for fsync to report. */
  public void writeBack(OpenDescriptor descriptor, long offset, ByteBuffer source) {
    requireWithinLimit(offset, source.remaining());
    OpenInode file = descriptor.file();
    Lock shared = changes.acquire(file.order().readLock());
    try {
      buffer(file, offset, source, _ -> {});
    } finally {
      shared.unlock();
    }
  }

  /** As {@link io.distfs.client.vfs.Vfs#flushWriteBack}. */
  public void flushWriteBack(InodeId inode, Duration limit) {
    OpenInode file = open.find(inode);
    if (file != null) {
      file.flushSoon();
      Waiting.until(
          Scheduler.current().completeOnTimeout(file.content().flushed().copy(), null, limit));
    }
  }

  private static void requireWithinLimit(long offset, int length) {
    if (offset > DATA_END_MAX - length) {
      throw new FsException(Errno.EFBIG, "write of " + length + " bytes at " + offset);
    }
  }

  private static void buffer(
      OpenInode file, long offset, ByteBuffer source, LongConsumer tellLoss) {
    long at = offset;
    while (source.hasRemaining()) {
      int take = Math.min(WRITE_BYTES_MAX, source.remaining());
      file.write(at, source.slice(source.position(), take), tellLoss);
      source.position(source.position() + take);
      at = at < 0 ? at : at + take;
    }
  }

  /** lseek(2) with SEEK_DATA, or with SEEK_HOLE. */
  public long seek(OpenDescriptor descriptor, long offset, boolean forData) {
    if (offset < 0) {
      throw new FsException(Errno.ENXIO, "offset " + offset);
    }
    Deadline deadline = Deadline.in(parts.clock(), parts.settings().deadline());
    descriptor.file().refresh(offset);
    return reader.seek(descriptor.file(), offset, forData, deadline);
  }

  /**
   * copy_file_range(2); how many bytes, which may be fewer than asked for. The check as for
   * ftruncate(2).
   */
  public long copyRange(
      OpenDescriptor source,
      long sourceOffset,
      OpenDescriptor target,
      long targetOffset,
      long length,
      Runnable check) {
    // Nobody holds so much; but the sum of offset and length must be a number.
    long within = Math.min(length, Long.MAX_VALUE - Math.max(0, sourceOffset));
    RangeCopy.Range range = new RangeCopy.Range(source.file(), sourceOffset, within);
    admitChange(target.inode());
    return copies.copy(range, target.file(), targetOffset, check);
  }

  /** syncfs(2): everything written before is durable; throws the first failure there is. */
  public void syncAll() {
    MountLosses.Watch watch = behind.losses().watch();
    FsException lost = buffered.empty(null);
    behind.commit();
    watch.report();
    if (lost != null) {
      throw new FsException(lost.errno(), "some written data is not durable", lost);
    }
  }

  /**
   * fsync(2): returns when everything written before is durable, and with write-behind all else
   * that was changed here; throws what failed, once.
   */
  public void sync(OpenDescriptor descriptor) {
    if (behind.isUsed()) {
      var _ = buffered.empty(descriptor.file()); // who has another file open hears of its loss
      behind.commit();
    } else {
      descriptor.file().flush();
    }
    reportLosses(descriptor.inode(), descriptor::reportErrors);
    OpenInode file = descriptor.file();
    relocator.afterSync(file.content(), () -> open.find(file.inode()) == file);
  }

  /** Ends an fsync(2): one call consumes the inode's own loss together with the other errors. */
  public void reportLosses(InodeId inode, Runnable otherErrors) {
    parts.metadata().awaitLossHandled();
    try {
      otherErrors.run();
    } finally {
      rescue.fence().admitSync(inode);
    }
  }

  /** fsync(2) of a directory: returns when all is durable whose callers did not wait for that. */
  public void syncNames() {
    if (behind.isUsed()) {
      emptyBuffers();
      behind.commit();
    }
  }

  /** As {@link #syncNames}, without cutting up what is still being written. */
  public void syncClosed() {
    closed.await();
    behind.commit();
  }

  /** Whether no change is buffered or queued. In this order, because data moves in it. */
  public boolean isClean() {
    return open.all().stream().noneMatch(OpenInode::isBuffered) && behind.queuedBytes() == 0;
  }

  /** Whether anything written here may not be durable: not yet, or lost. */
  public boolean hasWritten() {
    return pool.usedBytes() > 0 || open.haveLost();
  }

  /**
   * Returns when what is written to the inode here, if anything, comes before the next change;
   * throws if it cannot, or was lost and no fsync(2) was told.
   */
  public void requireWhole(InodeId inode) {
    OpenInode file = open.find(inode);
    FsException lost = file == null ? open.untoldError(inode) : null;
    if (file == null && lost == null) {
      file = open.find(inode); // somebody may have opened it, and taken what was kept, meanwhile
    }
    if (file != null) {
      long before = file.errors().begin();
      file.emptyBuffer();
      file.requireNoLoss(before);
    } else if (lost != null) {
      throw new FsException(lost.errno(), "written bytes of inode " + inode + " are lost", lost);
    }
  }

  /**
   * close(2): what failed is told, and to the next fsync(2) as well. With write-behind it waits
   * only where that is the last chance to tell of a full disk, or to keep a small file in order.
   */
  public void flush(OpenDescriptor descriptor) {
    OpenInode file = descriptor.file();
    // Pages written back without a write lease stay invisible to others until they are committed.
    boolean isVisible = behind.leases().has(file.inode()) || !file.isBuffered();
    // It is on only while each sign of life is answered with room for more than a write buffer.
    if (isVisible
        && behind.isOn()
        && !file.isSmall()
        && !room.wasTight()
        && opens.mayCloseAhead()) {
      closed.close(file);
    } else {
      file.emptyBuffer();
    }
    descriptor.tellErrors();
  }

  /**
   * Called before a change, without locks: returns when the content of the files closed so far is
   * ordered before it. ETIMEDOUT, or the error with which such a file failed.
   */
  public void awaitClosed() {
    closed.admit(Change.DESTRUCTIVE, null);
  }

  /** As {@link #awaitClosed()} before a change of attributes, which seldom has to wait. */
  public void awaitClosed(InodeId inode, AttributeChange change) {
    if (change.size() == null
        && change.mode() == null
        && change.uid() == null
        && change.gid() == null) {
      closed.admitData(Change.ADDITIVE, inode);
    } else {
      closed.admit(mayShrink(inode, change.size()) ? Change.DESTRUCTIVE : Change.ADDITIVE, inode);
    }
  }

  private boolean mayShrink(InodeId inode, @Nullable Long size) {
    if (size == null) {
      return false;
    }
    Attributes known = parts.attributes().known(inode);
    return known == null || size < merged(known).size();
  }

  /** As {@link #awaitClosed()} before an inode is created, which seldom has to wait. */
  public void admitCreation() {
    closed.admit(Change.ADDITIVE, null);
  }

  /** Asks for the file anew: what others committed before this call is seen after it. */
  public void revalidate(OpenDescriptor descriptor) {
    OpenInode file = descriptor.file();
    if (behind.leases().areRequired()) {
      return; // as after any call
    }
    long asked = parts.clock().nanos();
    parts.attributes().learned(file.askMap(0, Long.MAX_VALUE).attributes(), asked);
  }

  /** chmod, chown, truncate, utimens of any inode, which a name led to. */
  public Attributes setAttributes(InodeId inode, AttributeChange change, Credentials credentials) {
    Attributes known = parts.attributes().known(inode);
    if (change.size() == null
        || known == null
        || known.type() != FileType.REGULAR
        || !behind.leases().isHeld(inode)) {
      return setAttributes(inode, open.find(inode), change, credentials);
    }
    OpenInode file = open.acquire(inode); // only a file in use has a map, to predict the truncation
    try {
      return setAttributes(inode, file, change, credentials);
    } finally {
      opens.letGo(inode);
    }
  }

  private Attributes setAttributes(
      InodeId inode, @Nullable OpenInode file, AttributeChange change, Credentials credentials) {
    admitChange(inode);
    Attributes after =
        changes.setAttributes(inode, file, OpenFiles.byName(file, change), credentials);
    Long size = change.size();
    if (file == null && size != null && size == 0) {
      open.forgive(inode); // one in use has done so itself
    }
    return merged(after);
  }

  /**
   * ftruncate(2).
   *
   * @param check throws if it must not be made any more, once all written before is committed
   */
  public Attributes setAttributes(
      OpenDescriptor through, AttributeChange change, Credentials credentials, Runnable check) {
    admitChange(through.inode());
    return merged(changes.inOrder(through.file(), change, credentials, check));
  }

  /** Whether something written to an inode here has no place among the changes yet. */
  public boolean isBuffered(InodeId inode) {
    OpenInode file = open.find(inode);
    return file != null && file.isBuffered();
  }

  /** Returns when all written to these inodes before has its place, or has failed. ETIMEDOUT. */
  public void emptyBuffers(List<InodeId> inodes) {
    List<OpenInode> files = new ArrayList<>();
    for (InodeId inode : inodes) {
      OpenInode file = open.find(inode);
      if (file != null) {
        files.add(file);
      }
    }
    files.stream().skip(1).forEach(OpenInode::flushSoon); // side by side
    files.forEach(OpenInode::emptyBuffer);
  }

  /** As {@link #emptyBuffers(List)} of all files. */
  public void emptyBuffers() {
    var _ = buffered.empty(null); // losses are told to those whom they concern
  }

  /** Returns when nothing lies in a buffer for too long. ETIMEDOUT. */
  public void awaitOverdue() {
    buffered.awaitOverdue();
  }

  /** Whether space is being reserved for an inode, which moves its times when that is committed. */
  public boolean isReserving(InodeId inode) {
    OpenInode file = open.find(inode);
    return file != null && file.content().reservations().isPending();
  }

  /** A change of attributes has gone ahead of what lies in the buffer, which must not undo it. */
  public void changedAhead(Attributes after, AttributeChange change) {
    OpenInode file = open.find(after.inode());
    if (file != null) {
      file.content().changed(after.times(), change.mtime() != null);
    }
  }

  /** fallocate(2); the check as for ftruncate(2). */
  public void allocate(
      OpenDescriptor descriptor, int mode, long offset, long length, Runnable check) {
    if (offset < 0 || length <= 0) {
      throw new FsException(Errno.EINVAL, "fallocate of " + length + " bytes at " + offset);
    }
    if (offset > Long.MAX_VALUE - length) {
      throw new FsException(Errno.EFBIG, "fallocate of " + length + " bytes at " + offset);
    }
    boolean known = (mode & ~(KEEP_SIZE | PUNCH_HOLE | ZERO_RANGE)) == 0;
    boolean both = (mode & PUNCH_HOLE) != 0 && (mode & ZERO_RANGE) != 0;
    if (!known || both || mode == PUNCH_HOLE) {
      throw new FsException(Errno.EOPNOTSUPP, "fallocate mode " + mode);
    }
    admitChange(descriptor.inode());
    changes.allocate(descriptor.file(), mode, offset, length, check);
  }

  /** Attributes with what is written here and not committed counted in. */
  public Attributes merged(Attributes attributes) {
    OpenInode file = attributes.type() == FileType.REGULAR ? open.find(attributes.inode()) : null;
    return file == null ? attributes : file.content().merged(attributes);
  }

  /** Attributes of a file in use as they were told last, however long ago; null of others. */
  public @Nullable Attributes known(InodeId inode) {
    OpenInode file = open.find(inode);
    return file == null ? null : file.known();
  }

  /** Attributes a server told: an open file takes note. */
  public void learned(Attributes attributes) {
    OpenInode file = open.find(attributes.inode());
    if (file != null) {
      file.content().told(known -> known.learned(attributes));
    }
  }

  /** Where the bytes of an inode lie has to be asked for again, if it is in use. */
  public void forgetMap(InodeId inode) {
    OpenInode file = open.find(inode);
    if (file != null) {
      file.content().told(CommittedContent::forgetMap);
    }
  }

  /** A session is lost, and with it what it wrote and did not commit. */
  public void sessionLost() {
    open.all().forEach(file -> file.content().sessionLost());
  }

  /** A dirty change is lost that touched these: whoever has one open, or opens it next, is told. */
  public void lost(List<Attributes> touched, FsException why) {
    behind.losses().add(why);
    for (Attributes one : touched) {
      if (one.type() == FileType.REGULAR) {
        OpenInode file = open.acquire(one.inode());
        file.content().told(CommittedContent::forget);
        file.errors().add(why, 0);
        parts.metadata().ownContents().forget(one.inode());
        opens.letGo(one.inode());
      }
    }
  }

  /**
   * Internal: takes the outcome of a write-behind change.
   *
   * @return whether it only relocated bytes, so that its failure loses nothing
   */
  public boolean endRelocation(Foreseen change, boolean failed) {
    boolean isRelocation = relocator.ended(change.mutation());
    if (isRelocation && failed) {
      InodeId inode = change.subject().inode();
      open.acquire(inode).content().told(CommittedContent::forget);
      parts.metadata().ownContents().forget(inode);
      opens.letGo(inode);
    }
    return isRelocation;
  }

  /** Dirty changes are lost, a line each. */
  public void nameLost(List<String> lines) {
    lines.forEach(unsaved::add);
  }

  /** Begins to flush what lies in buffers for long, and bounds memory. Does not block. */
  public void tick() {
    buffered.tick();
    long mapBytes = 0;
    for (OpenInode file : open.all()) {

      long bytes = file.content().ask(CommittedContent::heapBytes);
      if (mapBytes + bytes > MAP_BYTES_MAX) {
        file.content().told(CommittedContent::forgetMap);
      } else {
        mapBytes += bytes;
      }
    }
  }

  /**
   * Flushes all files; what fails is named.
   *
   * @param within how long to wait without anything being saved
   * @return by when the rest is to end: as long from now, or now where nothing was saved any more
   */
  public Deadline flushAll(Duration within) {
    return new ClosingFlush(parts, open, unsaved).run(within);
  }

  /**
   * Internal: starts to deliver rescued content, if that is due. Does not block.
   *
   * @param invalidate makes the kernel drop what a mutation has changed
   */
  public void redeliver(Consumer<Mutation> invalidate) {
    redelivery.tick(invalidate);
  }

  /** Lost data, a line each. */
  public List<String> unsaved() {
    return unsaved.lines();
  }

  /** Memory of all write buffers. */
  public long writeBufferBytes() {
    return pool.allocatedBytes();
  }

  /** Written bytes that are still in the write buffers. */
  public long dirtyBytes() {
    return buffered.dirtyBytes();
  }

  /** How many losses were reported. */
  public long lossCount() {
    return unsaved.count();
  }

  /** Whether an upload is waiting for the servers to free space. */
  public boolean waitsForSpace() {
    return space.isWaiting();
  }

  /** Registers the gauges of the buffers and the block cache. */
  public void exportPools(Metrics metrics) {
    metrics.bufferPool("write", pool::usedBytes, parts.settings()::writeBufferBytes);
    parts.cached().exportPools(metrics);
  }
}
