package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.client.call.Waiting;
import io.distfs.client.file.PendingRead;
import io.distfs.client.vfs.PendingReads;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.pagecache.ShortReads.Read;
import io.distfs.mount.pagecache.ShortReads.Verdict;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fills the kernel's pages, under a lease: other callers that wait for the same pages may have come
 * after a change that the bytes are older than. Thread-safe.
 */
final class PageReads {
  /** So often a read asks for a lease and its turn; the pauses between add up to two seconds. */
  private static final int TRIES_MAX = 64;

  /** So long a recall waits for reads: beside a busy writer none would end under its lease. */
  private static final Duration READ_MAX = Duration.ofMillis(30);

  /**
   * So long an overtaken read that cannot be refused waits for another call to correct the size.
   */
  private static final long CORRECTION_NANOS = 2 * ShortReads.SETTLE_NANOS;

  /** So long a caller that gets no processor may hold up recalls. */
  private static final Duration STALL_MAX = Duration.ofSeconds(1);

  private final Vfs vfs;
  private final KernelNotifier kernel;
  private final CachedFiles files;
  private final WritesUnderWay writes;
  private final PageCallers callers;
  private final Set<Filling> inFlight = ConcurrentHashMap.newKeySet();

  /** What to do with the so many bytes in a request's buffer. */
  private record Decision(Verdict verdict, int count) {}

  PageReads(
      Vfs vfs,
      KernelNotifier kernel,
      CachedFiles files,
      WritesUnderWay writes,
      PageCallers callers) {
    this.vfs = vfs;
    this.kernel = kernel;
    this.files = files;
    this.writes = writes;
    this.callers = callers;
  }

  /**
   * Responds to a read of pages.
   *
   * @param onFailure takes over a read that has failed without a response, or throws
   */
  void read(IoRequest request, Consumer<FsException> onFailure) {
    Filling filling = new Filling(request, files.get(request.inode()), onFailure);
    inFlight.add(filling);
    filling.begin();
  }

  /** Waits between two attempts to read pages, without holding up a recall. */
  void pause(IoRequest request, Duration time) {
    try (var _ = kernel.locked(request)) {
      Waiting.pause(time);
    }
  }

  /** Before a recall: returns when the reads in flight have their responses, or after a moment. */
  void awaitReads(InodeId inode) {
    CompletableFuture<?>[] ends =
        inFlight.stream()
            .filter(filling -> filling.inode.equals(inode))
            .map(filling -> filling.attempt)
            .toArray(CompletableFuture<?>[]::new);
    Waiting.upTo(CompletableFuture.allOf(ends), READ_MAX);
  }

  /** One request. One thread at a time serves it. */
  private final class Filling {
    private final IoRequest request;
    private final InodeId inode;
    private final CachedFile file;
    private final Read read;
    private final PageFills.Fill fill;
    private final Consumer<FsException> onFailure;
    private final Runnable endPending;
    private final Runnable endShield;

    /** Whether it may not be readahead. Judged on arrival, when the kernel has just sent it. */
    private final boolean isShielded;

    /** The end of its latest attempt, which recalls wait for. */
    private volatile CompletableFuture<Void> attempt = CompletableFuture.completedFuture(null);

    private boolean hasLowered;
    private boolean awaitsCorrection;

    /** Bytes on their way. Recalls leave the pages out until they have arrived. */
    private record Fetch(long begunNanos, RecalledPages.Locked pages, PendingRead bytes) {
      int await() {
        try (pages) {
          return bytes.await();
        }
      }
    }

    Filling(IoRequest request, CachedFile file, Consumer<FsException> onFailure) {
      this.onFailure = onFailure;
      this.request = request;
      this.inode = request.inode();
      this.file = file;
      var origin = new ShortReads.Origin(request.thread(), CachedFile.now());
      this.read = new Read(origin, request.offset(), request.length());
      this.fill = file.fills.begin(origin, request.offset(), request.end());
      this.isShielded =
          !read.isReadahead() && !file.pages.isReadAhead(request.offset(), origin.receivedNanos());
      this.endPending = file.pending.beginRead();
      this.endShield = isShielded ? file.shielded.begin(request.offset()) : () -> {};
    }

    void begin() {
      writes.await(inode, request.offset(), request.length());
      if (file.ask(reads -> reads.bytesToRepeat(read, CachedFile.now()) != null)) {
        finish(() -> fill(attempt()));
      } else {
        Fetch first = fetch();
        request.whenRead(
            first.bytes, () -> shortcut(first), () -> finish(() -> fill(complete(first))));
      }
    }

    /** What sends a full buffer without blocking; null if more has to be done. */
    private @Nullable Runnable shortcut(Fetch fetch) {
      if (mayBeExposed(request.length())) {
        return null;
      }
      fetch.pages.close();
      return decide(request.length(), () -> isLeased(fetch)) == Verdict.SEND
          ? () -> finish(() -> send(fetch.await()))
          : null;
    }

    /** Runs the last step, which responds unless it throws. */
    private void finish(Runnable step) {
      try {
        endAfter(step);
      } catch (FsException e) {
        onFailure.accept(e);
        return;
      }
      keepTurn();
    }

    private void endAfter(Runnable step) {
      try (fill) {
        step.run();
      } catch (RuntimeException | Error e) {
        file.pages.leftUnfilled(request.offset(), request.end());
        throw e;
      } finally {
        attempt.complete(null);
        endShield.run();
        endPending.run();
        inFlight.remove(this);
      }
    }

    /**
     * A shielded read does not depend on a recall's end, so the recall can wait for it. Otherwise
     * its next invalidation would overtake the read for certain.
     */
    private long patienceNanos() {
      return isShielded ? ShortReads.SETTLE_NANOS + (awaitsCorrection ? CORRECTION_NANOS : 0) : 0;
    }

    /** Continues after the first attempt, unless that has responded. */
    private void fill(boolean hasResponded) {
      if (hasResponded) {
        return;
      }
      for (int tries = 1; tries < TRIES_MAX; tries++) {
        try (var _ = kernel.locked(request, patienceNanos())) {
          Waiting.pause(Duration.ofMillis(tries - 1));
        }
        if (attempt()) {
          return;
        }
      }
      int count = readBytes();
      if (!respond(count, () -> true)) {
        send(count);
      }
      kernel.dropBriefly(inode, request.offset(), request.end());
    }

    private boolean attempt() {
      Optional<Decision> repetition = file.ask(this::decideOnRepetition);
      return repetition.isPresent() ? carryOut(repetition.get()) : complete(fetch());
    }

    /** Begins an attempt. A failure is kept for its end. */
    private Fetch fetch() {
      long begun = CachedFile.now();
      attempt = new CompletableFuture<>();
      fill.restart();
      RecalledPages.Locked pages = kernel.locked(request, patienceNanos());
      try {
        return new Fetch(
            begun,
            pages,
            PendingReads.of(vfs)
                .beginRead(request.file(), request.offset(), request.buffer().duplicate()));
      } catch (RuntimeException | Error e) {
        return new Fetch(
            begun,
            pages,
            () -> {
              throw e;
            });
      }
    }

    /** Ends an attempt; false if the read has to wait. */
    private boolean complete(Fetch fetch) {
      try {
        int count = fetch.await();
        long size = sizeToRaise(count);
        if (size > 0 && vfs.mayKeepContent(inode, fetch.begunNanos) && mayRaiseTo(size)) {
          kernel.raiseSize(inode, size, size <= request.end());
        }
        return respond(count, () -> isLeased(fetch));
      } finally {
        attempt.complete(null);
      }
    }

    private boolean isLeased(Fetch fetch) {
      return !fill.isOverwritten()
          && (vfs.mayKeepContent(inode, fetch.begunNanos)
              || (isShielded && file.shielded.borrowLease(fetch.begunNanos)));
    }

    private Optional<Decision> decideOnRepetition(ShortReads reads) {
      long now = CachedFile.now();
      ByteBuffer bytes = reads.bytesToRepeat(read, now);
      if (bytes == null) {
        return Optional.empty();
      }
      int count = bytes.remaining();
      request.buffer().duplicate().put(bytes);
      return Optional.of(new Decision(reads.decide(read, count, false, now), count));
    }

    private int readBytes() {
      try (var _ = kernel.locked(request, patienceNanos())) {
        return vfs.read(request.file(), request.offset(), request.buffer().duplicate());
      }
    }

    /**
     * The file's size if these bytes would be exposed to a write; otherwise 0. See {@link
     * CachedPages}.
     */
    private long sizeToRaise(int count) {
      if (!mayBeExposed(count)) {
        return 0;
      }
      try (var _ = kernel.locked(request, patienceNanos())) {
        return vfs.getAttributes(inode).size();
      }
    }

    private boolean mayBeExposed(int count) {
      return count > 0 && file.hasWriters() && file.pages.mayExceedSize(request.offset() + count);
    }

    /**
     * A thread that applies a smaller size may be waiting for this read. The pages then stay
     * exposed, unless a change in flight would miss that.
     */
    private boolean mayRaiseTo(long size) {
      return !file.pending.isAnyBelow(request.thread(), size) || file.ask(ShortReads::hasChanges);
    }

    /** False if the read has to wait. */
    private boolean respond(int count, BooleanSupplier isLeased) {
      return carryOut(new Decision(decide(count, isLeased), count));
    }

    /** The lease is checked under the lock that recalls need. */
    private Verdict decide(int count, BooleanSupplier isLeased) {
      return file.ask(
          reads -> reads.decide(read, count, isLeased.getAsBoolean(), CachedFile.now()));
    }

    private boolean carryOut(Decision decision) {
      if (decision.verdict == Verdict.SEND) {
        send(decision.count);
        return true;
      }
      return decision.verdict != Verdict.WAIT
          && respondInTurn(decision.count, decision.verdict == Verdict.OVERTAKEN);
    }

    private boolean respondInTurn(int count, boolean isOvertaken) {
      Consumer<ShortReads> end = ShortReads::endTurn;
      boolean isRefused = false;
      try {
        // An empty response leaves the size too large, and overtakes the reads of earlier pages.
        boolean isInexact = count == 0 && request.offset() > 0;
        if (isInexact && followsOlder()) {
          return false; // a refusal would keep that read from its turn until it is overtaken
        } else if (isOvertaken ? isRepeatable() : isInexact && isCertainlyRepeatable()) {
          Waiting.pause(
              Duration.ofNanos(file.ask(reads -> reads.nanosUntilCalm(CachedFile.now()))));
          file.pages.leftUnfilled(request.offset(), request.end());
          // A copy, because the buffer is the adapter's.
          ByteBuffer bytes =
              ByteBuffer.allocate(count).put(request.buffer().slice().limit(count)).flip();
          end = reads -> reads.refused(read, bytes, CachedFile.now());
          isRefused = true;
        } else if (isOvertaken && ageNanos() < CORRECTION_NANOS) {
          awaitsCorrection = true;
          return false;
        } else if (isInexact && followsAnother()) {
          return false;
        } else if (send(count) && !isOvertaken) {
          end = reads -> reads.sent(read, CachedFile.now());
          hasLowered = true;
        }
      } finally {
        file.tell(end);
      }
      if (isRefused) {
        request.response().error(Errno.ESTALE); // only now: the repetition follows at once
      }
      return true;
    }

    /** After the response: the turn lasts while its caller waits for a processor. */
    private void keepTurn() {
      if (!hasLowered) {
        return;
      }
      long begun = CachedFile.now();
      PageCallers.Progress first = callers.progressOf(request.thread());
      PageCallers.Progress last = first;
      while (last.state() == PageCallers.State.RUNNABLE
          && !last.hasRunSince(first)
          && CachedFile.now() - begun < STALL_MAX.toNanos()
          && file.ask(reads -> reads.tryExtendTurn(read, CachedFile.now()))) {
        Waiting.pause(CachedFile.TURN_PAUSE);
        last = callers.progressOf(request.thread());
      }
    }

    private long ageNanos() {
      return CachedFile.now() - read.origin().receivedNanos();
    }

    private boolean followsAnother() {
      return readsOfEarlierPages().findAny().isPresent();
    }

    /** Later reads do not count, or a busy file would keep this one waiting. */
    private boolean followsOlder() {
      return readsOfEarlierPages()
          .anyMatch(other -> other.origin().receivedNanos() - read.origin().receivedNanos() < 0);
    }

    private Stream<Read> readsOfEarlierPages() {
      long first = file.ask(ShortReads::firstOffsetInTurn);
      return inFlight.stream()
          .filter(other -> other.inode.equals(inode))
          .map(other -> other.read)
          .filter(other -> other.offset() >= first && other.offset() < read.offset());
    }

    private boolean isCertainlyRepeatable() {
      return read.isReadahead() || callers.sleepOf(request.thread()) == PageCallers.Sleep.ON_A_PAGE;
    }

    /** Only readahead: the error of any other read would reach the program. */
    private boolean isRepeatable() {
      return read.isReadahead()
          || switch (callers.sleepOf(request.thread())) {
            case ON_A_PAGE -> true;
            case ON_A_RESPONSE -> false;
            case UNKNOWN -> !isShielded;
          };
    }

    @CanIgnoreReturnValue
    private boolean send(int count) {
      file.pages.read(request.offset(), request.length(), count, CachedFile.now());
      if (ageNanos() > ShortReads.SETTLE_NANOS / 2) {
        file.pages.waitersWake(CachedFile.now());
      }
      if (count < request.length()) {
        file.endsAt(request.thread(), request.offset() + count);
      }
      boolean isTaken = request.response().transferred(count);
      if (!isTaken) {
        file.pages.leftUnfilled(request.offset(), request.end());
      }
      return isTaken;
    }
  }
}
