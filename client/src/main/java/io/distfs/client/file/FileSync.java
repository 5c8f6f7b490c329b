package io.distfs.client.file;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.ChunkPool;
import io.distfs.client.loss.MountLosses;
import io.distfs.client.loss.Unsaved;
import io.distfs.client.rescue.Rescue;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Flush and sync of regular files: when buffered data is ordered and made durable, and which call
 * reports its loss. Thread-safe. {@link Files} documents each operation.
 */
final class FileSync {
  private final FileParts parts;
  private final ChunkPool pool;
  private final OpenInodes open;
  private final OpenFiles opens;
  private final Unsaved unsaved;
  private final RoomGate room;
  private final InlineRelocator relocator;
  private final BufferedFiles buffered;
  private final CloseBarrier closed;
  private final WriteBehind behind;
  private final Rescue rescue;

  FileSync(FileComponents components) {
    this.parts = components.parts();
    this.pool = components.pool();
    this.open = components.open();
    this.opens = components.opens();
    this.unsaved = components.unsaved();
    this.room = components.room();
    this.relocator = components.relocator();
    this.buffered = components.buffered();
    this.closed = components.closed();
    this.behind = components.parts().behind();
    this.rescue = components.rescue();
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
    MountLosses.Watch watch = behind.losses().watch();
    FsException lost = buffered.empty(null);
    behind.commit();
    watch.report();
    if (lost != null) {
      throw new FsException(lost.errno(), "some written data is not durable", lost);
    }
  }

  void sync(OpenDescriptor descriptor) {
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

  void reportLosses(InodeId inode, Runnable otherErrors) {
    parts.metadata().awaitLossHandled();
    try {
      otherErrors.run();
    } finally {
      rescue.fence().admitSync(inode);
    }
  }

  void syncNames() {
    if (behind.isUsed()) {
      emptyBuffers();
      behind.commit();
    }
  }

  void syncClosed() {
    closed.await();
    behind.commit();
  }

  boolean isClean() {
    return open.all().stream().noneMatch(OpenInode::isBuffered) && behind.queuedBytes() == 0;
  }

  boolean hasWritten() {
    return pool.usedBytes() > 0 || open.haveLost() || rescue.fence().wasRaised();
  }

  void requireWhole(InodeId inode) {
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
    descriptor.tellErrors();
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
    return new ClosingFlush(parts, open, unsaved).run(within);
  }
}
