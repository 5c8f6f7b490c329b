package io.distfs.mount.pagecache;

import io.distfs.client.call.Waiting;
import io.distfs.mount.pagecache.ShortReads.Origin;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/** What the kernel may have cached of one open file: its pages and its size. Thread-safe. */
final class CachedFile {
  /** Turns are rare and short, so waiting for one polls. */
  static final Duration TURN_PAUSE = Duration.ofMillis(1);

  /** More than an invalidation before a response may take. */
  private static final Duration WRITE_BACK_WAIT_MAX = Duration.ofSeconds(2);

  final CachedPages pages;
  final PendingSizes pending;
  final ShieldedReads shielded = new ShieldedReads();
  final PageFills fills = new PageFills();
  final StalePadding padding = new StalePadding();

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final ShortReads shortReads;

  /** Of mapped pages, until those are invalidated if a recall has left them out. */
  private final Set<CompletableFuture<Void>> writeBacks = ConcurrentHashMap.newKeySet();

  private final AtomicInteger handles = new AtomicInteger();
  private final AtomicInteger writers = new AtomicInteger();

  /** Whether a recall has come since the last change, so that the kernel may get another size. */
  private volatile boolean isRecalled;

  /** A write, truncation, allocation or copy in flight. */
  interface Change extends AutoCloseable {
    @Override
    void close();
  }

  /** The kernel's cached size lies within these bounds. */
  CachedFile(long sizeMin, long sizeMax, IntFunction<PageCallers.Progress> progress) {
    this.pending = new PendingSizes(progress);
    this.pages = new CachedPages(sizeMin);
    this.shortReads = new ShortReads(sizeMax);
  }

  static long now() {
    return Scheduler.current().nanos();
  }

  /** Counts a handle in or out; returns whether any is left. */
  boolean count(int openFlags, int difference) {
    writers.addAndGet(OpenFlags.isReadOnly(openFlags) ? 0 : difference);
    return handles.addAndGet(difference) > 0;
  }

  boolean hasWriters() {
    return writers.get() > 0;
  }

  /** Calls the rules of short reads under their lock; the call must not block. */
  <T> T ask(Function<ShortReads, T> call) {
    lock.lock();
    try {
      return call.apply(shortReads);
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #ask}, without a result. */
  void tell(Consumer<ShortReads> call) {
    lock.lock();
    try {
      call.accept(shortReads);
    } finally {
      lock.unlock();
    }
  }

  /**
   * A response is about to carry attributes with this size to a thread. Waits for those that apply
   * a smaller one.
   *
   * @return false if a read has found the file shorter meanwhile
   */
  boolean toldTo(int thread, long size) {
    long begun = now();
    // Reads wait for a truncation's response, and the kernel accepts no other size meanwhile.
    if (!ask(ShortReads::isTruncating)) {
      pending.awaitBeforeAttributes(thread, size);
    }
    told(size);
    if (!hasSize(size)) {
      pending.add(thread, size);
    }
    return !ask(reads -> reads.hasEndedBelow(size, begun));
  }

  /** A short response to a thread's read is about to end the file here. */
  void endsAt(int thread, long size) {
    if (!hasSize(size)) {
      pending.add(thread, size);
    }
  }

  /** Whether the kernel's cached size is certain to be this. */
  boolean hasSize(long size) {
    return !pages.mayExceedSize(size) && ask(ShortReads::sizeMax) <= size;
  }

  void recalled() {
    isRecalled = true;
  }

  /** The kernel may get this size. Waits for the reads that it must not overtake. */
  void told(long size) {
    // A read may itself be waiting for the change whose response this is.
    if (!shielded.isEmpty() && !ask(ShortReads::hasChanges)) {
      shielded.awaitWithin(size);
    }
    awaitTurn(() -> ask(reads -> reads.tryTell(size, now())));
    pages.told(size, now());
  }

  /** A change that ends here is about to be acknowledged. */
  void extended(long end) {
    pages.extended(end);
    mayGrow(end);
  }

  void mayGrow(long size) {
    tell(reads -> reads.raised(size));
  }

  /** Begins a change between the turns of short reads. It is closed after its response. */
  Change beginChange(Origin request) {
    if (isRecalled) {
      isRecalled = false;
      pending.awaitBeforeChange(request.thread());
    }
    awaitTurn(() -> ask(reads -> reads.tryBeginChange(request, now())));
    return () -> tell(reads -> reads.endChange(request, now()));
  }

  @SuppressWarnings("UndefinedEquals") // by identity
  Change beginWriteBack() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    writeBacks.add(over);
    return () -> {
      writeBacks.remove(over);
      over.complete(null);
    };
  }

  /** The caller of msync must not read a page that lacks the bytes with which it was merged. */
  void awaitWriteBacks() {
    if (!writeBacks.isEmpty()) {
      var all = CompletableFuture.allOf(writeBacks.toArray(CompletableFuture<?>[]::new));
      Waiting.upTo(all, WRITE_BACK_WAIT_MAX);
    }
  }

  /** The change in flight is a truncation, whose response sets this size. */
  void truncated(Origin request, long size) {
    pages.resized(size);
    fills.removing();
    tell(reads -> reads.truncated(request, size, now()));
  }

  /** Runs an invalidation between the turns of short reads; an empty range has only attributes. */
  boolean invalidate(long from, long to, BooleanSupplier invalidation) {
    awaitTurn(() -> ask(reads -> reads.tryBeginInvalidation(now())));
    // Only now: a read that was refused meanwhile has left pages which this removes.
    CachedPages.Before before = pages.beginInvalidation();
    long begun = now();
    try {
      boolean isKnown = invalidation.getAsBoolean();
      pages.invalidated(from, to, before);
      return isKnown;
    } finally {
      tell(reads -> reads.endInvalidation(from == 0 && to == PageSet.END, begun, now()));
    }
  }

  /** Returns when no short read has the turn. */
  void awaitNoTurn() {
    awaitTurn(() -> ask(reads -> reads.admitsInvalidation(now())));
  }

  /** A turn ends by itself: each of its phases has a time limit. */
  private static void awaitTurn(BooleanSupplier tryBegin) {
    while (!tryBegin.getAsBoolean()) {
      Waiting.pause(TURN_PAUSE);
    }
  }
}
