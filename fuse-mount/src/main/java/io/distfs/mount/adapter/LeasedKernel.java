package io.distfs.mount.adapter;

import io.distfs.client.call.Waiting;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what the kernel has cached within the leases of its mount. Thread-safe.
 *
 * <p>Pages are dropped by threads of their own: that waits for whoever has one locked, which may be
 * a read that a worker is to answer.
 */
public final class LeasedKernel implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeasedKernel.class);

  /** The kernel counts in ticks, from when it has the answer; callers may run late. */
  private static final Duration TICK = Duration.ofMillis(100);

  /** Between two tries where an inode is on its way into the kernel. */
  private static final Duration ARRIVAL_PAUSE = Duration.ofMillis(1);

  /** So often a read asks for a lease; the pauses between add up to two seconds. */
  private static final int TRIES_MAX = 64;

  /** So long a recall waits for reads: beside a busy writer none would end under its lease. */
  private static final long READ_MILLIS_MAX = 30;

  /**
   * How long a recall waits for the commit of mapped pages. If two mounts have dirty pages, each
   * commit needs the other mount's response first.
   */
  private static final Duration WRITE_BACK_MAX = Duration.ofSeconds(1);

  private static final Duration INVALIDATION_MAX = Duration.ofSeconds(60);

  /** A file up to this size is cheap to read again, so that any read of it can update atime. */
  private static final long REREAD_BYTES_MAX = 1 << 20;

  private final Vfs vfs;
  private final FuseSettings settings;
  private final Invalidation kernel;
  private final ToldNames told;
  private final Set<Attempt> attempts = ConcurrentHashMap.newKeySet();
  private final RecalledPages pages = new RecalledPages(this::dropSoon);
  private final ShortReads shortReads = new ShortReads();
  private final ExecutorService threads = NotificationPool.create("fuse-recall");
  private final ConcurrentMap<InodeId, Recalls> recalls = new ConcurrentHashMap<>();
  private final ConcurrentMap<InodeId, Integer> openHandles = new ConcurrentHashMap<>();

  /** The recalls in progress for one file, and whether they made the kernel write pages back. */
  private record Recalls(int count, boolean wroteBack) {}

  private record Attempt(InodeId inode, CompletableFuture<Void> over) {}

  /** FUSE_NOTIFY_INVAL_INODE. */
  public interface Invalidation {
    /** In place of an offset: all pages stay. */
    long ATTRIBUTES_ONLY = -1;

    /**
     * Drops attributes and a range of pages, with a length of 0 all; false if the kernel does not
     * know the inode.
     */
    boolean send(InodeId inode, long offset, long length);
  }

  /** Of one mount. */
  public LeasedKernel(Vfs vfs, FuseSettings settings, Invalidation kernel) {
    this.vfs = vfs;
    this.settings = settings;
    this.kernel = kernel;
    this.told = new ToldNames(settings.entryTimeout().plus(TICK).toNanos(), System::nanoTime);
  }

  /** This daemon follows another one, whose entry timeout may have been up to a second. */
  public void inheritEntries() {
    told.inherit(Duration.ofSeconds(1).plus(TICK).toNanos());
  }

  /** How long the kernel may believe what it is told. */
  public Beliefs beliefs(BelievedNames withoutLeases, DirectoryNodes directories) {
    return new Beliefs(vfs, settings, withoutLeases, told, directories);
  }

  /**
   * Counts a handle until {@link #released}. Called before the open checks its lease: a recall
   * drops the lease first and looks at the handles then, so one of the two notices the other.
   */
  public void opened(InodeId inode) {
    openHandles.merge(inode, 1, Integer::sum);
  }

  /** The kernel has released a handle, with all its mappings, or never received it. */
  public void released(InodeId inode) {
    if (openHandles.computeIfPresent(inode, (_, count) -> count == 1 ? null : count - 1) == null) {
      shortReads.forget(inode);
    }
  }

  /**
   * Whether an open of unchanged content may keep the cached pages. They need a lease, and a read
   * that updates atime has to reach the mount: for that a large file loses its first and last page,
   * or all with strictatime.
   */
  public boolean keepPages(Vfs.OpenFile file, long size, long sinceNanos) {
    InodeId inode = file.inode();
    if (vfs.awaitsRead(file)) {
      if (size <= REREAD_BYTES_MAX || vfs.hasStrictAccessTimes()) {
        return false;
      }
      try {
        pages.drop(inode, 0, 1);
        pages.drop(inode, size - 1, size);
      } catch (FsException e) {
        LOG.debug("the open invalidates all pages instead: {}", e.getMessage());
        return false;
      }
    }
    return vfs.mayKeepContent(inode, sinceNanos);
  }

  /**
   * As {@link io.distfs.client.vfs.InvalidationListener#recalled}. ETIMEDOUT if the kernel may
   * still have old pages.
   */
  long recalled(InodeId inode) {
    if (!openHandles.containsKey(inode)) {
      // The pages are unreachable until the next open, which compares the content version.
      return invalidateAttributes(inode);
    }
    recalls.merge(
        inode, new Recalls(1, false), (old, _) -> new Recalls(old.count + 1, old.wroteBack));
    try {
      pages.drop(inode);
    } finally {
      if (endRecall(inode)) {
        vfs.flushWriteBack(inode, WRITE_BACK_MAX);
      }
    }
    return told.waitNanos(inode);
  }

  /** As {@link io.distfs.client.vfs.InvalidationListener#attributesRecalled}. ETIMEDOUT. */
  OptionalLong attributesRecalled(InodeId inode) {
    return openHandles.containsKey(inode)
        ? OptionalLong.of(invalidateAttributes(inode))
        : OptionalLong.empty();
  }

  /** Returns for how many nanoseconds the kernel may still cache a dentry of the inode. */
  private long invalidateAttributes(InodeId inode) {
    var _ =
        Waiting.on(
            dropSoon(inode, Invalidation.ATTRIBUTES_ONLY, 0),
            INVALIDATION_MAX,
            "invalidating attributes");
    return told.waitNanos(inode);
  }

  /** Returns whether pages were written back meanwhile. */
  private boolean endRecall(InodeId inode) {
    Recalls left =
        Objects.requireNonNull(
            recalls.computeIfPresent(inode, (_, old) -> new Recalls(old.count - 1, old.wroteBack)));
    recalls.computeIfPresent(inode, (_, now) -> now.count == 0 ? null : now);
    return left.wroteBack;
  }

  /**
   * Whether the file's pages are being invalidated. The kernel then writes dirty ones back one at a
   * time, so each must not wait for a commit of its own.
   */
  boolean isRecalling(InodeId inode) {
    return recalls.containsKey(inode);
  }

  /** Pages went to {@link Vfs#writeBack}: a recall in progress flushes them all at its end. */
  void wroteBack(InodeId inode) {
    Recalls now = recalls.computeIfPresent(inode, (_, old) -> new Recalls(old.count, true));
    if (now == null || now.count == 0) {
      vfs.flushWriteBack(inode, WRITE_BACK_MAX);
    }
  }

  /** Returns when the reads are answered that are under way, or after a moment. */
  void awaitReads(InodeId inode) {
    CompletableFuture<?>[] ends =
        attempts.stream()
            .filter(attempt -> attempt.inode.equals(inode))
            .map(Attempt::over)
            .toArray(CompletableFuture<?>[]::new);
    Waiting.until(
        CompletableFuture.allOf(ends)
            .completeOnTimeout(null, READ_MILLIS_MAX, TimeUnit.MILLISECONDS));
  }

  /**
   * Answers a read of pages under a lease: others who wait for the same pages may have come after a
   * change that the bytes are older than.
   *
   * @param reply sends so many bytes of the room
   * @throws FsException ESTALE for readahead that {@link ShortReads} rejects
   */
  public void read(Vfs.OpenFile file, long offset, ByteBuffer room, IntConsumer reply) {
    InodeId inode = file.inode();
    int length = room.remaining();
    try {
      readPages(file, offset, room, count -> shortReads.respond(inode, length, count, reply));
    } catch (FsException e) {
      if (e.errno() == Errno.ESTALE) {
        awaitReads(inode); // the kernel's next request must not race with the rest of the readahead
      }
      throw e;
    }
  }

  private void readPages(Vfs.OpenFile file, long offset, ByteBuffer room, IntConsumer reply) {
    InodeId inode = file.inode();
    int length = room.remaining();
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      if (readsUnderLease(file, offset, room.duplicate(), reply)) {
        return;
      }
      pauseRead(inode, offset, length, Duration.ofMillis(tries));
    }
    reply.accept(vfs.read(file, offset, room));
    dropAfterResponse(inode, offset, length);
  }

  /** Waits between two attempts to read pages, without holding up a recall. */
  void pauseRead(InodeId inode, long offset, int length, Duration time) {
    try (var _ = pages.locked(inode, offset, length)) {
      Waiting.pause(time);
    }
  }

  /** Does not throw: a request that already has its response must not be retried. */
  private void dropAfterResponse(InodeId inode, long offset, int length) {
    try {
      pages.drop(inode, offset, offset + length);
    } catch (FsException e) {
      LOG.warn("the kernel still caches pages without a lease: {}", e.getMessage());
    }
  }

  private boolean readsUnderLease(
      Vfs.OpenFile file, long offset, ByteBuffer room, IntConsumer reply) {
    long begun = System.nanoTime();
    Attempt attempt = new Attempt(file.inode(), new CompletableFuture<>());
    attempts.add(attempt);
    try {
      int count;
      try (var _ = pages.locked(file.inode(), offset, room.remaining())) {
        count = vfs.read(file, offset, room);
      }
      boolean isLeased = vfs.mayKeepContent(file.inode(), begun);
      if (isLeased) {
        reply.accept(count);
      }
      return isLeased;
    } finally {
      attempts.remove(attempt);
      attempt.over.complete(null);
    }
  }

  /**
   * Carries out a write that has gone through pages.
   *
   * @param write answers it too: until then the kernel may have the last of them locked
   * @param isDoubtful asked afterwards: whether they are to go though there is a lease
   */
  public void write(
      InodeId inode, long offset, int length, Runnable write, BooleanSupplier isDoubtful) {
    long begun = System.nanoTime();
    try (var _ = pages.locked(inode, offset, length)) {
      write.run();
    }
    if (isDoubtful.getAsBoolean() || !vfs.mayKeepContent(inode, begun)) {
      dropAfterResponse(inode, offset, length);
    }
  }

  /** One that the kernel does not know may be about to get there, by an answer not read yet. */
  private CompletableFuture<Void> dropSoon(InodeId inode, long offset, long length) {
    try {
      return CompletableFuture.runAsync(
          () -> {
            while (!kernel.send(inode, offset, length)
                && told.isFresh(inode)
                && !threads.isShutdown()) {
              Waiting.pause(ARRIVAL_PAUSE);
            }
          },
          threads);
    } catch (RejectedExecutionException e) {
      LOG.debug("the mount is ending", e);
      return CompletableFuture.completedFuture(null);
    }
  }

  /** After the unmount: returns when the kernel is told nothing any more. */
  @Override
  public void close() {
    threads.close();
  }
}
