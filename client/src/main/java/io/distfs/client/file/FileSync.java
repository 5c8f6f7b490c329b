package io.distfs.client.file;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.ChunkPool;
import io.distfs.client.loss.LossWatch;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.metrics.Metrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Flush and sync of regular files: when buffered data is ordered and made durable. Thread-safe; a
 * flush blocks its caller beyond the operation deadline, for as long as its uploads make progress.
 */
public final class FileSync {
  private final FileParts parts;
  private final ChunkPool pool;
  private final OpenInodes open;
  private final OpenFiles opens;
  private final SpaceWait space;
  private final RoomGate room;
  private final InlineRelocator relocator;
  private final BufferedFiles buffered;
  private final CloseBarrier closed;
  private final WriteBehind behind;

  FileSync(FileComponents components) {
    this.parts = components.parts();
    this.pool = components.pool();
    this.open = components.open();
    this.opens = components.opens();
    this.space = components.space();
    this.room = components.room();
    this.relocator = components.relocator();
    this.buffered = components.buffered();
    this.closed = components.closed();
    this.behind = components.parts().behind();
  }

  /** As {@link io.distfs.client.vfs.Vfs#flushWriteBack}. */
  public void flushWriteBack(InodeId inode, Duration limit) {
    OpenInode file = open.find(inode);
    if (file != null) {
      file.flushSoon();
      var flushed = parts.metadata().uplink().demand().until(file.content().flushed());
      Waiting.upTo(flushed, limit);
    }
  }

  /** syncfs(2): everything written before is durable; throws the first failure there is. */
  public void syncAll() {
    LossWatch watch = parts.ledger().watchMount();
    FsException lost = buffered.empty(null);
    behind.commit();
    parts.metadata().awaitLossHandled();
    parts.ledger().reportToSyncfs(watch, lost);
  }

  /**
   * fsync(2): returns when all earlier writes are durable, and under leases all other changes of
   * this client. Throws each failure once.
   *
   * @param dataOnly fdatasync(2), which leaves out the write buffers of other open files
   */
  public void sync(OpenDescriptor descriptor, boolean dataOnly) {
    OpenInode file = descriptor.file();
    if (!coversAllFiles()) {
      file.flush();
    } else if (dataOnly) {
      file.emptyBuffer();
      closed.await();
      buffered.emptyMapped();
      buffered.awaitReservations();
      behind.commit();
    } else {
      var _ = buffered.empty(file); // who has another file open hears of its loss
      behind.commit();
    }
    parts.metadata().awaitLossHandled();
    descriptor.errors().reportToFsync();
    relocator.afterSync(file.content(), () -> open.find(file.inode()) == file);
  }

  /** fsync(2) of a directory: returns when all changes that were written behind are durable. */
  public void syncNames() {
    if (coversAllFiles()) {
      emptyBuffers();
      behind.commit();
      parts.metadata().replays().await();
    }
  }

  /** Under leases, also without write-behind: the writes to open files are still buffered then. */
  private boolean coversAllFiles() {
    return behind.leases().areRequired();
  }

  /** As {@link #syncNames}, without cutting up what is still being written. */
  public void syncClosed() {
    closed.await();
    behind.commit();
    parts.metadata().replays().await();
  }

  /** Whether no change is buffered or queued. In this order, because data moves in it. */
  public boolean isClean() {
    return open.all().stream().noneMatch(OpenInode::isBuffered)
        && behind.queuedBytes() == 0
        && parts.metadata().replays().isOpen();
  }

  /** Whether any write of this client may be buffered or lost. */
  public boolean hasWritten() {
    return pool.usedBytes() > 0 || parts.ledger().hasLosses();
  }

  /**
   * Orders an inode's buffered data before the next change. Throws if that fails, or if data was
   * lost and no fsync(2) has reported it.
   */
  public void requireWhole(InodeId inode) {
    OpenInode file = open.find(inode);
    FsException lost = file == null ? parts.ledger().unreportedError(inode) : null;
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
   * Without, it waits for the commit.
   */
  public void flush(OpenDescriptor descriptor) {
    OpenInode file = descriptor.file();
    if (behind.coversAll()) {
      orderAtClose(file);
    } else {
      behind.closing(file.inode());
      file.flush();
      parts.metadata().awaitLossHandled();
    }
    descriptor.errors().reportToClose();
  }

  private void orderAtClose(OpenInode file) {
    // Pages written back without a write lease stay invisible to others until they are committed.
    boolean isVisible = behind.leases().has(file.inode()) || !file.isBuffered();
    // It is on only while each sign of life is answered with room for more than a write buffer.
    if (isVisible
        && behind.isOn()
        && !file.isSmall()
        && !room.wasTight()
        && opens.mayCloseAhead()
        // The barrier orders only data before later changes.
        && !file.content().reservations().isPending()) {
      closed.close(file);
    } else {
      file.emptyBuffer();
    }
  }

  /** Whether an inode has buffered data that is not yet ordered among the changes. */
  public boolean isBuffered(InodeId inode) {
    OpenInode file = open.find(inode);
    return file != null && file.isBuffered();
  }

  /** Returns when all earlier writes to these inodes are ordered or have failed. ETIMEDOUT. */
  public void emptyBuffers(List<InodeId> inodes) {
    parts.metadata().replays().await();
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

  /** Whether a reservation of space is pending for an inode; its commit changes the times. */
  public boolean isReserving(InodeId inode) {
    OpenInode file = open.find(inode);
    return file != null && file.content().reservations().isPending();
  }

  /**
   * Flushes all files; what fails is named.
   *
   * @param within how long to wait without anything being saved
   * @return by when the rest is to end: as long from now, or now where nothing was saved any more
   */
  public Deadline flushAll(Duration within) {
    Deadline end = new ClosingFlush(parts, open).run(within);
    if (parts.metadata().replays().isOpen()) {
      return end;
    }
    boolean isReplayed = parts.metadata().replays().opensWithin(end.left());
    return Deadline.in(parts.clock(), isReplayed ? within : Duration.ZERO);
  }

  /** Returns when no buffered data is overdue. ETIMEDOUT. */
  public void awaitOverdue() {
    buffered.awaitOverdue();
  }

  /** Written bytes that are still in the write buffers. */
  public long dirtyBytes() {
    return buffered.dirtyBytes();
  }

  /** Whether an upload is waiting for the servers to free space. */
  public boolean waitsForSpace() {
    return space.isWaiting();
  }

  /** Registers the gauges of the write buffers and the block cache. */
  public void exportPools(Metrics metrics) {
    metrics.bufferPool("write", pool::usedBytes, parts.settings()::writeBufferBytes);
    parts.cached().exportPools(metrics);
  }
}
