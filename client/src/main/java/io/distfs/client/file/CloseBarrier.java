package io.distfs.client.file;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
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
 * The others wait here, so that they can still fail if the upload does. {@link CloseOrder} says
 * which is which. Callers hold no lock.
 */
public final class CloseBarrier {
  private final MetadataClient metadata;
  private final WriteBehind behind;
  private final FileParts.AttributeSink attributes;
  private final LossLedger ledger;
  private final OpenInodes open;
  private final Map<InodeId, Closed> pending = new ConcurrentHashMap<>();

  /** Those of the pending that concern every change: without a barrier in the queue, or failed. */
  private final Map<InodeId, Closed> blocking = new ConcurrentHashMap<>();

  /** The file closed last, until something else changes: more of its data overtakes nothing. */
  private volatile @Nullable InodeId newest;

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

  CloseBarrier(FileParts parts, OpenInodes open) {
    this.metadata = parts.metadata();
    this.behind = parts.behind();
    this.attributes = parts.attributes();
    this.ledger = parts.ledger();
    this.open = open;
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
                failNextChange(closed);
              }
            });
  }

  /** Whether every closed file is either queued for commit, or recorded in the ledger as failed. */
  boolean isSettled() {
    return pending.keySet().stream().allMatch(ledger::isFailedClose);
  }

  /** Returns when the files closed so far are queued for commit, or have failed. ETIMEDOUT. */
  void await() {
    List.copyOf(pending.values()).forEach(this::await);
  }

  private void await(Closed closed) {
    metadata.awaitDirty(closed.flushed, "upload of closed inode " + closed.file.inode());
  }

  /** Whether all that is buffered of a file precedes its barrier in the queue. */
  private boolean covers(InodeId file) {
    Closed closed = pending.get(file);
    return closed != null && closed.holdsQueue && closed.writeCount == closed.file.writeCount();
  }

  /**
   * Returns when a mutation may be made. ETIMEDOUT, or the error with which a closed file failed.
   */
  public CloseOrder admit(Mutation mutation, CloseOrder.Renames renames) {
    CloseOrder order = CloseOrder.of(mutation, this::sizeMax, renames);
    ledger.reportInheritedClose();
    pass(order.awaitsAll(), order.resized());
    InodeId renamed = order.renamed();
    OpenInode unordered = renamed == null || covers(renamed) ? null : open.find(renamed);
    if (unordered != null) {
      unordered.emptyBuffer();
    }
    return order;
  }

  private long sizeMax(InodeId inode) {
    Attributes known = attributes.known(inode);
    return known == null ? Long.MAX_VALUE : open.merged(known).size();
  }

  /**
   * As {@link #admit} for any mutation that is not written behind. Here it waits for as long as the
   * uploads progress; in the queue it would time out after one deadline.
   */
  public void admitSynchronous() {
    ledger.reportInheritedClose();
    pass(true, null);
  }

  /**
   * As {@link #admit} for data, which travels with the file's batches.
   *
   * @param offset negative for the end of the file
   */
  void admitWrite(OpenInode file, long offset) {
    ledger.reportInheritedCloseToWrite(file.errors());
    boolean overwrites = offset >= 0 && offset < file.content().size();
    InodeId inode = file.inode();
    if (inode.equals(newest) && !behind.isFollowed(inode)) {
      awaitOthers(overwrites, inode);
    } else {
      pass(overwrites, inode);
    }
  }

  /** The subject is the existing file whose content changes, if any. */
  private void pass(boolean awaitsAll, @Nullable InodeId subject) {
    newest = null;
    Closed own = subject == null ? null : pending.get(subject);
    if (own != null) {
      requireSaved(own);
    }
    awaitOthers(awaitsAll, subject);
  }

  private void awaitOthers(boolean awaitsAll, @Nullable InodeId subject) {
    Collection<Closed> awaited = awaitsAll ? pending.values() : blocking.values();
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
    metadata.replays().await();
    FsException failure = closed.failure();
    if (failure != null) {
      forget(closed);
      throw new FsException(
          failure.errno(),
          "inode " + closed.file.inode() + ", closed before this change, was not saved",
          failure);
    }
  }

  /** The ledger keeps the error for a successor, unless a waiting change has just reported it. */
  private void failNextChange(Closed closed) {
    ledger.addFailedClose(closed.file.inode());
    block(closed);
    if (!blocking.containsKey(closed.file.inode())) {
      ledger.removeFailedClose(closed.file.inode());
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
    Closed newer =
        pending.computeIfPresent(
            closed.file.inode(),
            (inode, current) -> {
              if (!current.equals(closed)) {
                return current;
              }
              blocking.remove(inode);
              return null;
            });
    if (newer == null) {
      ledger.removeFailedClose(closed.file.inode());
    }
  }
}
