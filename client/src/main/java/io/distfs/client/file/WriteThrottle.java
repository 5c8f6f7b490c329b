package io.distfs.client.file;

import io.distfs.client.content.ChunkPool;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.uplink.Uplink;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the return of a write while more bytes are dirty than the upload window allows. It waits
 * after buffering, like Linux's balance_dirty_pages, so that the bound on acknowledged bytes also
 * holds for concurrent writes and for writes larger than the window. Thread-safe.
 *
 * <p>A file with little dirty data is exempt, within an allowance that all such files share. A log
 * that is synced record by record would otherwise wait for the blocks of a stream beside it.
 */
final class WriteThrottle {
  private static final Logger LOG = LoggerFactory.getLogger(WriteThrottle.class);

  /** The smallest upload window, so that small writes alone never exceed any window. */
  private static final long ALLOWANCE_BYTES = 128 << 10;

  private final FileParts parts;
  private final ChunkPool pool;
  private final BufferedFiles buffered;
  private final CloseBarrier closed;
  private final LinkProbe link;

  WriteThrottle(FileParts parts, ChunkPool pool, BufferedFiles buffered, CloseBarrier closed) {
    this.parts = parts;
    this.pool = pool;
    this.buffered = buffered;
    this.closed = closed;
    this.link = new LinkProbe(parts);
  }

  /** Returns when what is already dirty is young and small enough to add to it. ETIMEDOUT. */
  void beforeWrite(OpenInode file, int bytes) {
    if (buffered.hasOverdue() && (buffered.isOverdue(file) || !isExempt(file, bytes))) {
      parts.behind().awaitRoom();
    } else {
      parts.behind().awaitRoomInQueue();
    }
    file.awaitLessThan(parts.behind().pace().fileBytesMax());
    parts.metadata().awaitDirty(parts.behind().leases().credit().spend(bytes), "earlier writes");
  }

  /** Returns when the dirty bytes fit the window, all earlier ones are gone, or uploads stall. */
  void afterWrite(OpenInode file) {
    if (fits() || isExempt(file, 0)) {
      return;
    }
    long now = parts.clock().nanos();
    try {
      // Blocks in flight first: flushing at once would cut a stream into partial blocks.
      if (fitsAfterBatches(now)) {
        return;
      }
      buffered.flushSoon();
      if (!fitsAfterBatches(now)) {
        await(parts.behind().push(), "commit of earlier writes");
      }
    } catch (FsException e) {
      if (e.errno() != Errno.ETIMEDOUT) {
        throw e;
      }
      // This write has taken effect, so it must not fail. The next finds its bytes overdue.
      LOG.debug("a write returns with the upload window exceeded: {}", e.getMessage());
    }
  }

  /** Not behind a closed file's upload: the write could not be committed before it anyway. */
  private boolean isExempt(OpenInode file, int moreBytes) {
    if (!file.hasLittleDirty(moreBytes) || !closed.isSettled()) {
      return false;
    }
    long smallBytes = buffered.dirtyBytesUpTo(parts.settings().inlineBytesMax());
    return parts.behind().queuedBytes() + smallBytes + moreBytes <= ALLOWANCE_BYTES;
  }

  private boolean fitsAfterBatches(long beforeNanos) {
    while (!fits()) {
      FlushBatch oldest = buffered.oldestBatch(beforeNanos);
      if (oldest == null) {
        return false;
      }
      await(oldest.over(), "earlier writes");
    }
    return true;
  }

  private void await(CompletableFuture<Void> upload, String what) {
    var _ = parts.metadata().uplink().demand().until(upload);
    if (!fits(parts.metadata().uplink().outageWindowBytes()) || !link.isDownDuring(upload)) {
      parts.metadata().awaitDirty(upload, what);
    }
  }

  private boolean fits() {
    Uplink uplink = parts.metadata().uplink();
    return fits(link.isDown() ? uplink.outageWindowBytes() : uplink.windowBytes());
  }

  private boolean fits(long windowBytes) {
    long left = windowBytes - parts.behind().queuedBytes();
    return pool.usedBytes() <= left
        || buffered.dirtyBytes() <= left; // the first is a cheap upper bound
  }
}
