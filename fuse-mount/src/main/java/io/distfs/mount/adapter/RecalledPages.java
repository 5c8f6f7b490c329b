package io.distfs.mount.adapter;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.RawFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Has the kernel give up the pages of a file whose lease is recalled. That waits for every page
 * that is locked, for a read or a write which may in turn wait for the recall. Thread-safe.
 *
 * <ul>
 *   <li>A page that is being written is left out after a moment. Nobody can read it while it is
 *       locked, and it goes as soon as it is free.
 *   <li>A read gets no lease while the recall lasts, and needs none: nobody changes the file before
 *       it is over. It joins the recall, which then lasts until the read has dropped its own pages.
 * </ul>
 */
final class RecalledPages {
  /** So long pages are waited for before it is looked whether a write holds one. */
  private static final Duration WRITTEN_MAX = Duration.ofMillis(20);

  /** Longer than a read usually takes that holds a page. */
  static final Duration DROPPED_MAX = Duration.ofSeconds(60);

  private final Kernel kernel;
  private final Set<Write> writes = ConcurrentHashMap.newKeySet();
  private final Set<Recall> recalls = ConcurrentHashMap.newKeySet();

  /** How the kernel is told. */
  interface Kernel {
    /** Begins to drop the pages of a range; with a length of 0 all from there on. */
    CompletableFuture<Void> drop(InodeId inode, long offset, long length);
  }

  /** A read or a write, until it is closed. */
  interface Request extends AutoCloseable {
    @Override
    void close();
  }

  private final class Write implements Request {
    final InodeId inode;
    final long from;
    final long to;

    Write(InodeId inode, long from, long to) {
      this.inode = inode;
      this.from = from;
      this.to = to;
    }

    @Override
    public void close() {
      writes.remove(this);
    }
  }

  private static final class Recall {
    final InodeId inode;

    /** The recall itself, and the reads that have joined it; none joins at 0. */
    final AtomicInteger parties = new AtomicInteger(1);

    final CompletableFuture<Void> over = new CompletableFuture<>();

    Recall(InodeId inode) {
      this.inode = inode;
    }

    void leave() {
      if (parties.decrementAndGet() == 0) {
        over.complete(null);
      }
    }
  }

  RecalledPages(Kernel kernel) {
    this.kernel = kernel;
  }

  /** A write through the page cache has come; to be closed when it is answered. */
  Request writing(InodeId inode, long offset, int length) {
    long page = RawFile.pageBytes();
    Write write =
        new Write(inode, offset / page * page, Math.ceilDiv(offset + length, page) * page);
    writes.add(write);
    return write;
  }

  /** Keeps a recall of the file from ending until the result is closed; null if there is none. */
  @Nullable Request join(InodeId inode) {
    for (Recall recall : recalls) {
      if (recall.inode.equals(inode)
          && recall.parties.getAndUpdate(now -> now == 0 ? 0 : now + 1) > 0) {
        return recall::leave;
      }
    }
    return null;
  }

  /** Returns when the kernel answers no read of the file by itself any more. ETIMEDOUT. */
  void drop(InodeId inode) {
    Recall recall = new Recall(inode);
    recalls.add(recall);
    try {
      dropPages(inode);
    } finally {
      recalls.remove(recall);
      recall.leave();
    }
    Void _ = Waiting.on(recall.over, DROPPED_MAX, "reads of inode " + inode);
  }

  private void dropPages(InodeId inode) {
    Deadline end = Deadline.in(ClientClock.system(), DROPPED_MAX);
    CompletableFuture<?> dropped = kernel.drop(inode, 0, 0);
    List<Write> leftOut = List.of();
    while (!isDoneSoon(dropped)) {
      if (end.passed()) {
        throw new FsException(Errno.ETIMEDOUT, "the kernel does not drop inode " + inode);
      }
      List<Write> now =
          writes.stream()
              .filter(write -> write.inode.equals(inode))
              .sorted(Comparator.comparingLong(write -> write.from))
              .toList();
      if (!leftOut.containsAll(now)) {
        leftOut = now;
        dropped = CompletableFuture.anyOf(dropped, dropAround(inode, now));
      }
    }
  }

  private CompletableFuture<Void> dropAround(InodeId inode, List<Write> sorted) {
    List<CompletableFuture<Void>> parts = new ArrayList<>();
    long at = 0;
    for (Write write : sorted) {
      if (write.from > at) {
        parts.add(kernel.drop(inode, at, write.from - at));
      }
      at = Math.max(at, write.to);
    }
    parts.add(kernel.drop(inode, at, 0));
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new));
  }

  private static boolean isDoneSoon(CompletableFuture<?> dropped) {
    try {
      var _ = Waiting.on(dropped, WRITTEN_MAX, "dropping pages");
      return true;
    } catch (FsException e) {
      if (e.errno() != Errno.ETIMEDOUT) {
        throw e;
      }
      return false;
    }
  }
}
