package io.distfs.client.file;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.ChunkPool;
import io.distfs.client.loss.LossWatch;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Flush and sync of regular files: when buffered data is ordered and made durable. Thread-safe.
 * {@link Files} documents each operation.
 */
final class FileSync {
  private final FileParts parts;
  private final ChunkPool pool;
  private final OpenInodes open;
  private final OpenFiles opens;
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
    this.room = components.room();
    this.relocator = components.relocator();
    this.buffered = components.buffered();
    this.closed = components.closed();
    this.behind = components.parts().behind();
  }

  void flushWriteBack(InodeId inode, Duration limit) {
    OpenInode file = open.find(inode);
    if (file != null) {
      file.flushSoon();
      var flushed = parts.metadata().uplink().demand().until(file.content().flushed());
      Waiting.upTo(flushed, limit);
    }
  }

  void syncAll() {
    LossWatch watch = parts.ledger().watchMount();
    FsException lost = buffered.empty(null);
    behind.commit();
    parts.ledger().reportToSyncfs(watch, lost);
  }

  void sync(OpenDescriptor descriptor) {
    if (coversAllFiles()) {
      var _ = buffered.empty(descriptor.file()); // who has another file open hears of its loss
      behind.commit();
    } else {
      descriptor.file().flush();
    }
    parts.metadata().awaitLossHandled();
    descriptor.errors().reportToFsync();
    OpenInode file = descriptor.file();
    relocator.afterSync(file.content(), () -> open.find(file.inode()) == file);
  }

  void syncNames() {
    if (coversAllFiles()) {
      emptyBuffers();
      behind.commit();
    }
  }

  /** Under leases, also without write-behind: the writes to open files are still buffered then. */
  private boolean coversAllFiles() {
    return behind.leases().areRequired();
  }

  void syncClosed() {
    closed.await();
    behind.commit();
  }

  boolean isClean() {
    return open.all().stream().noneMatch(OpenInode::isBuffered) && behind.queuedBytes() == 0;
  }

  boolean hasWritten() {
    return pool.usedBytes() > 0 || parts.ledger().hasLosses();
  }

  void requireWhole(InodeId inode) {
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

  void flush(OpenDescriptor descriptor) {
    OpenInode file = descriptor.file();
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
    descriptor.errors().reportToClose();
  }

  boolean isBuffered(InodeId inode) {
    OpenInode file = open.find(inode);
    return file != null && file.isBuffered();
  }

  void emptyBuffers(List<InodeId> inodes) {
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

  void emptyBuffers() {
    var _ = buffered.empty(null); // losses are told to those whom they concern
  }

  boolean isReserving(InodeId inode) {
    OpenInode file = open.find(inode);
    return file != null && file.content().reservations().isPending();
  }

  Deadline flushAll(Duration within) {
    return new ClosingFlush(parts, open).run(within);
  }
}
