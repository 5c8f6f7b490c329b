package io.distfs.mount.pagecache;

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

/**
 * Has the kernel give up pages of a file. That waits for every page that is locked, for a read or a
 * write which may in turn wait for a recall to end. So such pages are left out after a moment:
 * nobody can read one while it is locked, and whoever has it sees to what is in it afterwards.
 * Thread-safe.
 */
final class RecalledPages {
  /** So long pages are waited for before it is looked whether a request holds one. */
  private static final Duration LOCKED_MAX = Duration.ofMillis(5);

  /** Longer than a read usually takes that holds a page. */
  private static final Duration DROPPED_MAX = Duration.ofSeconds(60);

  private static final long END = Long.MAX_VALUE;

  private final Kernel kernel;
  private final Set<Locked> locked = ConcurrentHashMap.newKeySet();

  /** How the kernel is told. */
  interface Kernel {
    /** Begins to drop the pages of a range; with a length of 0 all from there on. */
    CompletableFuture<Void> drop(InodeId inode, long offset, long length);
  }

  /** Pages that are left out, until this is closed. */
  final class Locked implements AutoCloseable {
    private final InodeId inode;
    private final long from;
    private final long to;
    private final long patienceNanos;

    private Locked(InodeId inode, long from, long to, long patienceNanos) {
      this.patienceNanos = patienceNanos;
      this.inode = inode;
      this.from = from;
      this.to = to;
    }

    @Override
    public void close() {
      locked.remove(this);
    }
  }

  RecalledPages(Kernel kernel) {
    this.kernel = kernel;
  }

  /**
   * A request has pages locked; after closing the result it has to look at its lease.
   *
   * @param patienceNanos so long an invalidation waits for them before it leaves them out
   */
  Locked locked(InodeId inode, long offset, int length, long patienceNanos) {
    long page = RawFile.pageBytes();
    long last = (offset + length - 1) | (page - 1);
    Locked pages =
        new Locked(inode, offset / page * page, last == END ? END : last + 1, patienceNanos);
    locked.add(pages);
    return pages;
  }

  /** Returns when the kernel answers no read of the range by itself any more. ETIMEDOUT. */
  void drop(InodeId inode, long from, long to) {
    drop(inode, from, to, DROPPED_MAX);
  }

  /** As {@link #drop(InodeId, long, long)}, with a limit. */
  void drop(InodeId inode, long from, long to, Duration limit) {
    Deadline end = Deadline.in(ClientClock.system(), limit);
    long begun = CachedFile.now();
    List<Locked> leftOut = List.of();
    CompletableFuture<?> dropped = dropAround(inode, from, to, leftOut);
    while (!isDoneSoon(dropped)) {
      if (end.passed()) {
        throw new FsException(Errno.ETIMEDOUT, "the kernel has not invalidated inode " + inode);
      }
      List<Locked> now =
          locked.stream()
              .filter(pages -> pages.inode.equals(inode) && pages.from < to)
              .filter(pages -> CachedFile.now() - begun >= pages.patienceNanos)
              .sorted(Comparator.comparingLong(pages -> pages.from))
              .toList();
      if (!leftOut.containsAll(now)) {
        leftOut = now;
        dropped = CompletableFuture.anyOf(dropped, dropAround(inode, from, to, now));
      }
    }
  }

  private CompletableFuture<Void> dropAround(
      InodeId inode, long from, long to, List<Locked> sorted) {
    List<CompletableFuture<Void>> parts = new ArrayList<>();
    long at = from;
    for (Locked pages : sorted) {
      if (pages.from > at) {
        parts.add(kernel.drop(inode, at, pages.from - at));
      }
      at = Math.max(at, pages.to);
    }
    if (at < to) {
      parts.add(kernel.drop(inode, at, to == END ? 0 : to - at));
    }
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new));
  }

  private static boolean isDoneSoon(CompletableFuture<?> dropped) {
    try {
      var _ = Waiting.on(dropped, LOCKED_MAX, "dropping pages");
      return true;
    } catch (FsException e) {
      if (e.errno() != Errno.ETIMEDOUT) {
        throw e;
      }
      return false;
    }
  }
}
