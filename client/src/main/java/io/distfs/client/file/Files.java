package io.distfs.client.file;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.clock.Deadline;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.meta.HeldInodes;
import io.distfs.client.rescue.Rescue;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.metrics.Metrics;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The regular files of this client: opening, reading, writing, flushing, closing. Thread-safe;
 * blocks its callers, each call within the operation deadline; a flush for longer, as long as what
 * it flushes still moves.
 *
 * <p>A released facade that only delegates: logic belongs in {@link FileIo}, {@link FileSync} or
 * {@link FileEvents}.
 */
public final class Files {
  private final FileComponents components;
  private final FileIo io;
  private final FileSync sync;
  private final FileEvents events;

  public Files(FileParts parts) {
    this(parts, new Rescue(List.of(), "", parts.background(), parts.ledger()), MapSource.NONE);
  }

  /** Internal: files whose undeliverable content goes to this rescue. */
  public Files(FileParts parts, Rescue rescue, MapSource prefetched) {
    this.components = FileComponents.assemble(parts, rescue, prefetched);
    this.io = new FileIo(components);
    this.sync = new FileSync(components);
    this.events = new FileEvents(components);
  }

  /** How files come into use, and out of it. */
  public OpenFiles opens() {
    return components.opens();
  }

  /** Internal: how open files and their errors pass between processes. */
  public FileTransfer transfer() {
    return new FileTransfer(components, events);
  }

  /** Internal: handles what cannot be delivered. */
  public Rescue rescue() {
    return components.rescue();
  }

  /** Internal: the acknowledged changes that are lost or at risk. */
  public LossLedger ledger() {
    return components.parts().ledger();
  }

  /** Which inodes are open here. */
  public HeldInodes held() {
    return components.open();
  }

  /** Internal: whether the whole map of an open or recently closed file is cached. */
  public boolean isMapped(InodeId inode) {
    return io.isMapped(inode);
  }

  /** All files that are open here, or about to be. */
  public List<InodeId> inUse() {
    return events.inUse();
  }

  /** Internal: whether a file is among those {@link #inUse}. */
  public boolean isInUse(InodeId inode) {
    return events.isInUse(inode);
  }

  /** This client has removed a file: who finds no space waits for it to be deleted. */
  public void removed() {
    components.space().freed();
  }

  /** pread(2); 0 at the end of the file. */
  public int read(OpenDescriptor descriptor, long offset, ByteBuffer destination) {
    return io.read(descriptor, offset, destination);
  }

  /**
   * pwrite(2): takes all remaining bytes; a negative offset means the end of the file.
   *
   * @param taken called when readers here find them, before anybody else is waited for
   */
  public int write(OpenDescriptor descriptor, long offset, ByteBuffer source, Runnable taken) {
    return write(descriptor, offset, source, taken, () -> {});
  }

  /**
   * Internal: as {@link #write(OpenDescriptor, long, ByteBuffer, Runnable)}.
   *
   * @param check runs after all waits, under the lock that admits the bytes, and may refuse them
   */
  public int write(
      OpenDescriptor descriptor, long offset, ByteBuffer source, Runnable taken, Runnable check) {
    return io.write(descriptor, offset, source, taken, check);
  }

  /** Internal: the same for {@link io.distfs.client.vfs.Vfs#writePages}. */
  public int writePages(
      OpenDescriptor descriptor, long offset, ByteBuffer source, Runnable taken, Runnable check) {
    return io.writePages(descriptor, offset, source, taken, check);
  }

  /** As {@link io.distfs.client.vfs.Vfs#writeBack}. Earlier losses are left for fsync to report. */
  public void writeBack(OpenDescriptor descriptor, long offset, ByteBuffer source) {
    io.writeBack(descriptor, offset, source);
  }

  /** As {@link io.distfs.client.vfs.Vfs#flushWriteBack}. */
  public void flushWriteBack(InodeId inode, Duration limit) {
    sync.flushWriteBack(inode, limit);
  }

  /** lseek(2) with SEEK_DATA, or with SEEK_HOLE. */
  public long seek(OpenDescriptor descriptor, long offset, boolean forData) {
    return io.seek(descriptor, offset, forData);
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
    return io.copyRange(source, sourceOffset, target, targetOffset, length, check);
  }

  /** syncfs(2): everything written before is durable; throws the first failure there is. */
  public void syncAll() {
    sync.syncAll();
  }

  /**
   * fsync(2): returns when everything written before is durable, and under leases all else that was
   * changed here; throws what failed, once.
   */
  public void sync(OpenDescriptor descriptor) {
    sync.sync(descriptor);
  }

  /** fsync(2) of a directory: returns when all is durable whose callers did not wait for that. */
  public void syncNames() {
    sync.syncNames();
  }

  /** As {@link #syncNames}, without cutting up what is still being written. */
  public void syncClosed() {
    sync.syncClosed();
  }

  /** Whether no change is buffered or queued. In this order, because data moves in it. */
  public boolean isClean() {
    return sync.isClean();
  }

  /** Whether anything written here may not be durable: not yet, or lost. */
  public boolean hasWritten() {
    return sync.hasWritten();
  }

  /**
   * Returns when what is written to the inode here, if anything, comes before the next change;
   * throws if it cannot, or was lost and no fsync(2) was told.
   */
  public void requireWhole(InodeId inode) {
    sync.requireWhole(inode);
  }

  /**
   * close(2): what failed is told, and to the next fsync(2) as well. With write-behind it waits
   * only where that is the last chance to tell of a full disk, or to keep a small file in order.
   */
  public void flush(OpenDescriptor descriptor) {
    sync.flush(descriptor);
  }

  /**
   * Internal: returns when the content of the files closed so far is ordered before a namespace
   * mutation. Called without locks. ETIMEDOUT, or the error with which such a file failed.
   */
  public CloseOrder admit(Mutation mutation, CloseOrder.Renames renames) {
    return components.closed().admit(mutation, renames);
  }

  /** Internal: as {@link #admit}, once it is known that the mutation cannot be written behind. */
  public void admitSynchronous() {
    components.closed().admitSynchronous();
  }

  /** Asks for the file anew: what others committed before this call is seen after it. */
  public void revalidate(OpenDescriptor descriptor) {
    io.revalidate(descriptor);
  }

  /** chmod, chown, truncate, utimens of any inode, which a name led to. */
  public Attributes setAttributes(InodeId inode, AttributeChange change, Credentials credentials) {
    return io.setAttributes(inode, change, credentials);
  }

  /**
   * ftruncate(2).
   *
   * @param check throws if it must not be made any more, once all written before is committed
   */
  public Attributes setAttributes(
      OpenDescriptor through, AttributeChange change, Credentials credentials, Runnable check) {
    return io.setAttributes(through, change, credentials, check);
  }

  /** Whether something written to an inode here has no place among the changes yet. */
  public boolean isBuffered(InodeId inode) {
    return sync.isBuffered(inode);
  }

  /** Returns when all written to these inodes before has its place, or has failed. ETIMEDOUT. */
  public void emptyBuffers(List<InodeId> inodes) {
    sync.emptyBuffers(inodes);
  }

  /** As {@link #emptyBuffers(List)} of all files. */
  public void emptyBuffers() {
    sync.emptyBuffers();
  }

  /** Returns when nothing lies in a buffer for too long. ETIMEDOUT. */
  public void awaitOverdue() {
    components.buffered().awaitOverdue();
  }

  /** Whether space is being reserved for an inode, which moves its times when that is committed. */
  public boolean isReserving(InodeId inode) {
    return sync.isReserving(inode);
  }

  /** A change of attributes has gone ahead of what lies in the buffer, which must not undo it. */
  public void changedAhead(Attributes after, AttributeChange change) {
    events.changedAhead(after, change);
  }

  /** fallocate(2); the check as for ftruncate(2). */
  public void allocate(
      OpenDescriptor descriptor, int mode, long offset, long length, Runnable check) {
    io.allocate(descriptor, mode, offset, length, check);
  }

  /** Attributes with what is written here and not committed counted in. */
  public Attributes merged(Attributes attributes) {
    return io.merged(attributes);
  }

  /** Attributes of a file in use as they were told last, however long ago; null of others. */
  public @Nullable Attributes known(InodeId inode) {
    return io.known(inode);
  }

  /** Attributes a server told: an open file takes note. */
  public void learned(Attributes attributes) {
    events.learned(attributes);
  }

  /** Where the bytes of an inode lie has to be asked for again, if it is in use. */
  public void forgetMap(InodeId inode) {
    events.forgetMap(inode);
  }

  /** A session is lost, and with it what it wrote and did not commit. */
  public void sessionLost() {
    events.sessionLost();
  }

  /** A dirty change is lost that touched these: whoever has one open, or opens it next, is told. */
  public void lost(List<Attributes> touched, FsException why) {
    events.lost(touched, why);
  }

  /**
   * Internal: takes the outcome of a write-behind change.
   *
   * @return whether it only relocated bytes, so that its failure loses nothing
   */
  public boolean endRelocation(Foreseen change, boolean failed) {
    return events.endRelocation(change, failed);
  }

  /** Dirty changes are lost, a line each. */
  public void nameLost(List<String> lines) {
    ledger().addUnsaved(lines);
  }

  /** Begins to flush what lies in buffers for long, and bounds memory. Does not block. */
  public void tick() {
    components.buffered().tick();
    components.pool().trim(components.parts().clock().nanos());
    io.limitMaps();
  }

  /**
   * Flushes all files; what fails is named.
   *
   * @param within how long to wait without anything being saved
   * @return by when the rest is to end: as long from now, or now where nothing was saved any more
   */
  public Deadline flushAll(Duration within) {
    return sync.flushAll(within);
  }

  /**
   * Internal: starts to deliver rescued content, if that is due. Does not block.
   *
   * @param invalidate makes the kernel drop what a mutation has changed
   */
  public void redeliver(Consumer<Mutation> invalidate) {
    components.redelivery().tick(invalidate);
  }

  /** Lost data, a line each. */
  public List<String> unsaved() {
    return ledger().unsaved();
  }

  /** Memory of all write buffers. */
  public long writeBufferBytes() {
    return components.pool().allocatedBytes();
  }

  /** Written bytes that are still in the write buffers. */
  public long dirtyBytes() {
    return components.buffered().dirtyBytes();
  }

  /** How many losses were reported. */
  public long lossCount() {
    return ledger().unsavedCount();
  }

  /** Whether an upload is waiting for the servers to free space. */
  public boolean waitsForSpace() {
    return components.space().isWaiting();
  }

  /** Registers the gauges of the buffers and the block cache. */
  public void exportPools(Metrics metrics) {
    metrics.bufferPool(
        "write", components.pool()::usedBytes, components.parts().settings()::writeBufferBytes);
    components.parts().cached().exportPools(metrics);
  }
}
