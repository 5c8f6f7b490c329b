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
 */
final class WriteThrottle {
  private static final Logger LOG = LoggerFactory.getLogger(WriteThrottle.class);

  private final FileParts parts;
  private final ChunkPool pool;
  private final BufferedFiles buffered;
  private final LinkProbe link;

  WriteThrottle(FileParts parts, ChunkPool pool, BufferedFiles buffered) {
    this.parts = parts;
    this.pool = pool;
    this.buffered = buffered;
    this.link = new LinkProbe(parts);
  }

  /** Returns when the dirty bytes fit the window, all earlier ones are gone, or uploads stall. */
  void afterWrite() {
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
    long left =
        Math.min(windowBytes, parts.behind().pace().mountBytesMax()) - parts.behind().queuedBytes();
    return pool.usedBytes() <= left || buffered.bytes() <= left; // the first is a cheap upper bound
  }
}
