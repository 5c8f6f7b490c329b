package io.distfs.mount.pagecache;

import static io.distfs.mount.pagecache.KernelCache.ATTRIBUTES_ONLY;
import static io.distfs.mount.pagecache.KernelCache.TO_THE_END;

import io.distfs.client.call.Waiting;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends all notifications about files, and keeps their {@link CachedFile} in step. Thread-safe.
 *
 * <p>Those that concern pages are sent by threads of their own. They wait for whoever has a page
 * locked, which may be the very request whose worker asks for them.
 */
final class KernelNotifier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KernelNotifier.class);

  /** Between two tries where an inode is on its way into the kernel. */
  private static final Duration ARRIVAL_PAUSE = Duration.ofMillis(1);

  /** Longer than a read usually takes that holds a page. */
  private static final Duration INVALIDATION_MAX = Duration.ofSeconds(60);

  /**
   * So long a response waits for a notification. A page may be locked for a read that the kernel
   * holds back until writes have their responses; that read gets the new bytes.
   */
  private static final Duration RESPONSE_DELAY_MAX = Duration.ofSeconds(1);

  /** A notification that blocks on the caller's own page has no end to wait for. */
  private static final long OWN_PAGE_NANOS = 200_000;

  private final KernelCache kernel;
  private final ToldNames told;
  private final CachedFiles files;
  private final ExecutorService threads;
  private final RecalledPages pages = new RecalledPages(this::dropSoon);

  /** Lets {@link #close} wait for the notifications that recalls send on their own threads. */
  private final ReadWriteLock sending = Scheduler.current().newReadWriteLock();

  KernelNotifier(KernelCache kernel, ToldNames told, CachedFiles files, ExecutorService threads) {
    this.kernel = kernel;
    this.told = told;
    this.files = files;
    this.threads = threads;
  }

  /** See {@link RecalledPages#locked}. */
  RecalledPages.Locked locked(IoRequest request) {
    return locked(request, 0);
  }

  RecalledPages.Locked locked(IoRequest request, long patienceNanos) {
    return pages.locked(request.inode(), request.offset(), request.length(), patienceNanos);
  }

  /** Invalidates pages around those that waiting requests have locked. ETIMEDOUT. */
  void dropPages(InodeId inode, long from, long to) {
    awaitNoTurn(inode);
    pages.drop(inode, from, to);
  }

  /** A wait for a turn would pass for a locked page, and cause ever more notifications. */
  private void awaitNoTurn(InodeId inode) {
    CachedFile file = files.find(inode);
    if (file != null) {
      file.awaitNoTurn();
    }
  }

  /** Invalidates the attributes of an inode that is in use. No page is waited for. */
  void attributesChanged(InodeId inode) {
    boolean _ = invalidate(inode, ATTRIBUTES_ONLY, TO_THE_END, () -> {});
  }

  /** As {@link #attributesChanged} for a file's only open, beside which no read is in flight. */
  void attributesChangedBeforeUse(InodeId inode) {
    boolean _ = kernel.invalidate(inode, ATTRIBUTES_ONLY, TO_THE_END);
  }

  /** Invalidates attributes, and maybe all pages. ETIMEDOUT if the kernel may still have them. */
  void drop(InodeId inode, boolean pagesToo) {
    Void _ =
        Waiting.on(
            dropSoon(inode, pagesToo ? 0 : ATTRIBUTES_ONLY, TO_THE_END),
            INVALIDATION_MAX,
            "invalidating inode " + inode);
  }

  /**
   * As {@link #drop} for the attributes of an inode that is not open. Such recalls come by the
   * thousand and wait for no page, so they save the switch to another thread.
   */
  void dropAttributesOfClosed(InodeId inode) {
    boolean mayBeArriving;
    sending.readLock().lock();
    try {
      mayBeArriving =
          !threads.isShutdown()
              && !invalidate(inode, ATTRIBUTES_ONLY, TO_THE_END, () -> {})
              && told.isFresh(inode);
    } finally {
      sending.readLock().unlock();
    }
    if (mayBeArriving) {
      drop(inode, false);
    }
  }

  /** As {@link #dropPages} for a request, which must not fail or hang because of it. */
  void dropBriefly(InodeId inode, long from, long to) {
    try {
      if (from < to) {
        awaitNoTurn(inode);
        pages.drop(inode, from, to, RESPONSE_DELAY_MAX);
      }
    } catch (FsException e) {
      LOG.warn("stale pages of inode {} may be cached for a moment: {}", inode, e.getMessage());
    }
  }

  /** As {@link #dropBriefly}, and also waits for the reads in flight, whose bytes may be older. */
  void dropOverwritten(InodeId inode, long offset, long length) {
    Waiting.upTo(dropSoon(inode, offset, length), RESPONSE_DELAY_MAX);
  }

  /**
   * Invalidates a page that the caller's own request may have locked. If it has, the page has no
   * content, and the notification ends after the response.
   *
   * @param isCached whether the page very likely has content, so that the end is worth waiting for
   */
  void dropOwnPage(InodeId inode, long offset, boolean isCached) {
    sendAndLinger(
        isCached ? ShortReads.SETTLE_NANOS : ShortReads.ENTRY_NANOS,
        entering -> {
          boolean _ = invalidate(inode, offset, 1, entering);
        });
  }

  /**
   * Raises the kernel's cached size of an open file. {@link CachedPages#mayExceedSize} tells
   * whether that is certain to have happened.
   *
   * @param isOwnPage whether the caller's request may have the file's last page locked
   */
  void raiseSize(InodeId inode, long size, boolean isOwnPage) {
    CachedFile file = mayGrow(inode, size);
    sendAndLinger(
        isOwnPage ? OWN_PAGE_NANOS : ShortReads.ENTRY_NANOS,
        entering -> {
          boolean _ = raise(inode, file, size, entering);
        });
  }

  /**
   * As {@link #raiseSize} for a change or a lock. The notification may overtake a read, so it
   * counts as an invalidation.
   */
  void raiseSizeOutsideRead(InodeId inode, long size, boolean isOwnPage) {
    CachedFile file = mayGrow(inode, size);
    sendAndLinger(
        isOwnPage ? OWN_PAGE_NANOS : ShortReads.SETTLE_NANOS,
        entering -> {
          boolean _ = file.invalidate(0, 0, () -> raise(inode, file, size, entering));
        });
  }

  private CachedFile mayGrow(InodeId inode, long size) {
    CachedFile file = files.get(inode);
    file.mayGrow(size);
    file.pages.leftUnfilled(size - 1, size);
    return file;
  }

  private boolean raise(InodeId inode, CachedFile file, long size, Runnable entering) {
    entering.run();
    boolean isRaised = kernel.raiseSize(inode, size);
    if (isRaised) {
      file.pages.raised(size, CachedFile.now());
    }
    file.mayGrow(size); // a truncation may have come in between
    return isRaised;
  }

  /** Waits until a notification has returned, or has been in the kernel for so long. */
  private void sendAndLinger(long nanos, Consumer<Runnable> notification) {
    CompletableFuture<Void> entered = new CompletableFuture<>();
    try {
      CompletableFuture<Void> done =
          submit(() -> notification.accept(() -> entered.complete(null)));
      Waiting.upTo(CompletableFuture.anyOf(entered, done).thenRun(() -> {}), RESPONSE_DELAY_MAX);
      Waiting.upTo(done, Duration.ofNanos(nanos));
    } catch (FsException e) {
      LOG.warn("the kernel was not notified: {}", e.getMessage());
    }
  }

  void expire(InodeId parent, FileName name) {
    kernel.expire(parent, name);
  }

  /** One that the kernel does not know may be about to get there, by a response not read yet. */
  private CompletableFuture<Void> dropSoon(InodeId inode, long offset, long length) {
    return submit(
        () -> {
          while (!invalidate(inode, offset, length, () -> {})
              && told.isFresh(inode)
              && !threads.isShutdown()) {
            Waiting.pause(ARRIVAL_PAUSE);
          }
        });
  }

  private boolean invalidate(InodeId inode, long offset, long length, Runnable entering) {
    BooleanSupplier send =
        () -> {
          entering.run();
          return kernel.invalidate(inode, offset, length);
        };
    CachedFile file = files.invalidating(inode);
    if (file == null) {
      return send.getAsBoolean();
    }
    return offset == ATTRIBUTES_ONLY
        ? file.invalidate(0, 0, send)
        : file.invalidate(offset, length == TO_THE_END ? PageSet.END : offset + length, send);
  }

  private CompletableFuture<Void> submit(Runnable notification) {
    try {
      return CompletableFuture.runAsync(notification, threads);
    } catch (RejectedExecutionException e) {
      LOG.debug("the mount is ending", e);
      return CompletableFuture.completedFuture(null);
    }
  }

  /** After the unmount: returns when the kernel is told nothing any more. */
  @Override
  public void close() {
    sending.writeLock().lock();
    try {
      threads.close();
    } finally {
      sending.writeLock().unlock();
    }
  }
}
