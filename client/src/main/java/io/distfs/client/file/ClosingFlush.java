package io.distfs.client.file;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last flush of a client: goes on for as long as something is saved. Used once. */
final class ClosingFlush {
  private static final Logger LOG = LoggerFactory.getLogger(ClosingFlush.class);

  private final FileParts parts;
  private final OpenInodes open;

  ClosingFlush(FileParts parts, OpenInodes open) {
    this.parts = parts;
    this.open = open;
  }

  /** See {@link FileSync#flushAll}. */
  Deadline run(Duration within) {
    CompletableFuture<Void> flushes =
        CompletableFuture.allOf(
            open.all().stream()
                .map(file -> CompletableFuture.runAsync(file::emptyBuffer, parts.background()))
                .toArray(CompletableFuture[]::new));
    long before = uncommitted();
    boolean moves = true;
    while (moves && !ends(flushes, within)) {
      long now = uncommitted();
      moves = now < before;
      LOG.warn("{} bytes are still to be saved, {} {} s ago", now, before, within.toSeconds());
      before = now;
    }
    nameUnsaved();
    return Deadline.in(parts.clock(), moves ? within : Duration.ZERO);
  }

  private boolean ends(CompletableFuture<Void> flushes, Duration limit) {
    try {
      Void _ =
          parts
              .metadata()
              .uplink()
              .awaitWhileMoving(limit, left -> Waiting.on(flushes, left, "flush of all files"));
    } catch (FsException e) {
      LOG.debug("flushing all files: {}", e.getMessage()); // each file knows its own errors
    }
    return flushes.isDone();
  }

  private long uncommitted() {
    return open.all().stream().mapToLong(file -> file.content().dirtyBytes()).sum();
  }

  private void nameUnsaved() {
    for (OpenInode file : open.all()) {
      parts.ledger().addUnreported(file.inode(), file.errors());
      long left = file.content().dirtyBytes();
      if (file.isBuffered()) {
        parts.ledger().addUnsaved(file.inode(), left, "not committed when the client closed");
      }
    }
  }
}
