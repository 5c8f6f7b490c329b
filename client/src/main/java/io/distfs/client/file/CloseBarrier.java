package io.distfs.client.file;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders the content of closed files before later changes. close(2) returns while a large file's
 * blocks are in flight. Without this order a crash could keep the removal of an original and lose
 * its copy. Thread-safe.
 *
 * <p>Changes that destroy no data return at once and are held behind a barrier in the dirty queue.
 * The others wait here, so that they can still fail if the upload does.
 */
final class CloseBarrier {
  private final MetadataClient metadata;
  private final WriteBehind behind;
  private final Map<InodeId, Closed> pending = new ConcurrentHashMap<>();

  /** Those of the pending that concern every change: without a barrier in the queue, or failed. */
  private final Map<InodeId, Closed> blocking = new ConcurrentHashMap<>();

  /** The file closed last, until something else changes: more of its data overtakes nothing. */
  private volatile @Nullable InodeId newest;

  /** What a change does, which decides the uploads that it waits for. */
  enum Change {
    /** Removes or replaces data, or is synchronous: waits for all. */
    DESTRUCTIVE,
    /** Waits only for its own file, and for files without a barrier in the queue. */
    ADDITIVE
  }

  private record Closed(
      OpenInode file,
      CompletableFuture<Void> flushed,
      long errorsBefore,
      boolean holdsQueue,
      long writeCount) {
    @Nullable FsException failure() {
      return file.errors().newsSince(errorsBefore).error();
    }

    Closed and(Closed other) {
      return flushed.isDone() && failure() == null
          ? other
          : new Closed(
              file,
              CompletableFuture.allOf(flushed, other.flushed),
              errorsBefore,
              holdsQueue && other.holdsQueue,
              other.writeCount);
    }
  }

  CloseBarrier(MetadataClient metadata, WriteBehind behind) {
    this.behind = behind;
    this.metadata = metadata;
  }

  /** Starts to flush a file that is being closed. Does not block. */
  void close(OpenInode file) {
    long errorsBefore = file.errors().now();
    long writeCount = file.writeCount();
    file.closeAhead();
    CompletableFuture<Void> flushed = file.content().flushed();
    CompletableFuture<Void> lifted =
        flushed.isDone() ? null : behind.holdUntil(file.inode(), flushed);
    Closed own =
        new Closed(
            file, lifted == null ? flushed : lifted, errorsBefore, lifted != null, writeCount);
    if (!pending.containsKey(file.inode())) {
      newest = file.inode();
    }
    Closed closed = pending.merge(file.inode(), own, Closed::and);
    if (!closed.holdsQueue && !closed.flushed.isDone()) {
      block(closed);
    }
    var _ =
        closed.flushed.thenRun(
            () -> {
              // A lost session fails later changes by itself. A full cluster does not.
              FsException failure = closed.failure();
              if (failure == null || failure.errno() != Errno.ENOSPC) {
                forget(closed);
              } else {
                block(closed);
              }
            });
  }

  /** Returns when the files closed so far are queued for commit, or have failed. ETIMEDOUT. */
  void await() {
    List.copyOf(pending.values()).forEach(this::await);
  }

  private void await(Closed closed) {
    metadata.awaitDirty(closed.flushed, "upload of closed inode " + closed.file.inode());
  }

  /** Whether all that is buffered of a file precedes its barrier in the queue. */
  boolean covers(InodeId file) {
    Closed closed = pending.get(file);
    return closed != null && closed.holdsQueue && closed.writeCount == closed.file.writeCount();
  }

  /** As {@link #admit} for data, which travels with the file's batches. */
  void admitData(Change change, InodeId file) {
    if (file.equals(newest) && !behind.isFollowed(file)) {
      admitAfterOthers(change, file);
    } else {
      admit(change, file);
    }
  }

  /**
   * Returns when a change may be made. ETIMEDOUT, or the error with which a closed file failed.
   *
   * @param subject the existing file whose content changes, if any
   */
  void admit(Change change, @Nullable InodeId subject) {
    newest = null;
    Closed own = subject == null ? null : pending.get(subject);
    if (own != null) {
      requireSaved(own);
    }
    admitAfterOthers(change, subject);
  }

  private void admitAfterOthers(Change change, @Nullable InodeId subject) {
    Collection<Closed> awaited =
        change == Change.DESTRUCTIVE ? pending.values() : blocking.values();
    if (awaited.isEmpty()) {
      return;
    }
    for (Closed closed : List.copyOf(awaited)) {
      InodeId inode = closed.file.inode();
      if (!inode.equals(subject)) {
        requireSaved(closed);
      }
    }
  }

  private void requireSaved(Closed closed) {
    await(closed);
    FsException failure = closed.failure();
    if (failure != null) {
      forget(closed);
      throw new FsException(
          failure.errno(),
          "inode " + closed.file.inode() + ", closed before this change, was not saved",
          failure);
    }
  }

  /** Atomically with {@link #forget}, so that a failure is reported once. */
  private void block(Closed closed) {
    Closed _ =
        pending.computeIfPresent(
            closed.file.inode(),
            (inode, current) -> {
              blocking.put(inode, current);
              return current;
            });
  }

  private void forget(Closed closed) {
    Closed _ =
        pending.computeIfPresent(
            closed.file.inode(),
            (inode, current) -> {
              if (!current.equals(closed)) {
                return current;
              }
              blocking.remove(inode);
              return null;
            });
  }
}
