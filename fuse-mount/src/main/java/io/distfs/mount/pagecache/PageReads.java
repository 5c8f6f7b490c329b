package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.client.call.Waiting;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.pagecache.ShortReads.Read;
import io.distfs.mount.pagecache.ShortReads.Verdict;
import io.distfs.shared.error.Errno;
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

  /** Responds to a read of pages, unless it throws. */
  void read(IoRequest request) {
    CachedFile file = files.get(request.inode());
    Filling filling = new Filling(request, file);
    inFlight.add(filling);
    try (var _ = filling.fill) {
      file.pending.whileReading(filling::run);
    } catch (RuntimeException | Error e) {
      file.pages.leftUnfilled(request.offset(), request.end());
      throw e;
    } finally {
      inFlight.remove(filling);
    }
    filling.keepTurn();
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

  /** One request. Confined to its worker. */
  private final class Filling {
    private final IoRequest request;
    private final InodeId inode;
    private final CachedFile file;
    private final Read read;
    private final PageFills.Fill fill;

    /** Whether it may not be readahead. Judged on arrival, when the kernel has just sent it. */
    private final boolean isShielded;

    /** The end of its latest attempt, which recalls wait for. */
    private volatile CompletableFuture<Void> attempt = CompletableFuture.completedFuture(null);

    private boolean hasLowered;
    private boolean awaitsCorrection;

    Filling(IoRequest request, CachedFile file) {
      this.request = request;
      this.inode = request.inode();
      this.file = file;
      var origin = new ShortReads.Origin(request.thread(), CachedFile.now());
      this.read = new Read(origin, request.offset(), request.length());
      this.fill = file.fills.begin(origin, request.offset(), request.end());
      this.isShielded =
          !read.isReadahead() && !file.pages.isReadAhead(request.offset(), origin.receivedNanos());
    }

    void run() {
      if (isShielded) {
        file.shielded.run(request.offset(), this::fill);
      } else {
        fill();
      }
    }

    /**
     * A shielded read does not depend on a recall's end, so the recall can wait for it. Otherwise
     * its next invalidation would overtake the read for certain.
     */
    private long patienceNanos() {
      return isShielded ? ShortReads.SETTLE_NANOS + (awaitsCorrection ? CORRECTION_NANOS : 0) : 0;
    }

    private void fill() {
      writes.await(inode, request.offset(), request.length());
      for (int tries = 0; tries < TRIES_MAX; tries++) {
        if (attempt()) {
          return;
        }
        try (var _ = kernel.locked(request, patienceNanos())) {
          Waiting.pause(Duration.ofMillis(tries));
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
      if (repetition.isPresent()) {
        return carryOut(repetition.get());
      }
      long begun = CachedFile.now();
      attempt = new CompletableFuture<>();
      fill.restart();
      try {
        int count = readBytes();
        long size = sizeToRaise(count);
        if (size > 0 && vfs.mayKeepContent(inode, begun) && mayRaiseTo(size)) {
          kernel.raiseSize(inode, size, size <= request.end());
        }
        return respond(
            count,
            () ->
                !fill.isOverwritten()
                    && (vfs.mayKeepContent(inode, begun)
                        || (isShielded && file.shielded.borrowLease(begun))));
      } finally {
        attempt.complete(null);
      }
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
      if (count == 0 || !file.hasWriters() || !file.pages.mayExceedSize(request.offset() + count)) {
        return 0;
      }
      try (var _ = kernel.locked(request, patienceNanos())) {
        return vfs.getAttributes(inode).size();
      }
    }

    /**
     * A thread that applies a smaller size may be waiting for this read. The pages then stay
     * exposed, unless a change in flight would miss that.
     */
    private boolean mayRaiseTo(long size) {
      return !file.pending.isAnyBelow(request.thread(), size) || file.ask(ShortReads::hasChanges);
    }

    /** False if the read has to wait. The lease is checked under the lock that recalls need. */
    private boolean respond(int count, BooleanSupplier isLeased) {
      Verdict verdict =
          file.ask(reads -> reads.decide(read, count, isLeased.getAsBoolean(), CachedFile.now()));
      return carryOut(new Decision(verdict, count));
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
    void keepTurn() {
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
