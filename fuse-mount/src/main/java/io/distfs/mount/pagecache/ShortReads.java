package io.distfs.mount.pagecache;

import io.distfs.shared.libc.RawFile;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the kernel from padding a truncated file with zeros. Pure: the time is a parameter.
 * Confined to the lock of its {@link CachedFile}.
 *
 * <p>A read within the cached size does not revalidate it. The kernel learns of a truncation from a
 * short response, and fills the rest of the pages with zeros. But it ignores the new size if the
 * read is <i>overtaken</i>: if an invalidation, a write or other attributes reach the inode after
 * it began the read ({@code fuse_read_update_size}). The zeros are then returned as data.
 *
 * <p>So a response that lowers the size needs a turn, during which all of those wait. A read that
 * was overtaken before its turn is refused. The kernel repeats failed readahead once, page by page.
 *
 * <pre>
 *   OPEN --short read--> RESPONDING --refused--> REFUSED --its repetition--> RESPONDING
 *                            |                      |
 *                          sent                   time
 *                            v                      v
 *                         LOWERING ----time-----> OPEN <--time, or a change-- TRUNCATED
 * </pre>
 *
 * <p>FUSE does not tell when a caller has processed its response. The same thread's next read or
 * change proves it; otherwise {@link #SETTLE_NANOS} have to pass.
 */
final class ShortReads {
  /** For a request to get from its caller to a worker, or for a woken caller to run. */
  static final long SETTLE_NANOS = 100_000_000;

  /** For a running thread of the daemon to get into the kernel. */
  static final long ENTRY_NANOS = 10_000_000;

  /** What to do with the result of a read. */
  enum Verdict {
    SEND,
    /** Read again after a pause. */
    WAIT,
    /** Send it in its turn, which {@link #sent} ends. */
    LOWER,
    /** It has the turn, but is overtaken: {@link #refused} or {@link #endTurn} follows. */
    OVERTAKEN
  }

  /** Who has sent a request, and when it was received. The thread is 0 if it is not known. */
  record Origin(int thread, long receivedNanos) {
    private static final Origin UNKNOWN = new Origin(0, 0);

    /** Whether this request proves that its caller has processed the response to another. */
    private boolean follows(Origin earlier) {
      return thread != 0 && mayFollow(earlier);
    }

    private boolean mayFollow(Origin earlier) {
      return thread == earlier.thread && receivedNanos - earlier.receivedNanos > 0;
    }
  }

  /** A read of the page cache. */
  record Read(Origin origin, long offset, int length) {
    /** Only readahead asks for several pages. The kernel processes its response at once. */
    boolean isReadahead() {
      return length > RawFile.pageBytes();
    }
  }

  /** A refused read, and the bytes up to the end of the file that it has found. */
  private record Refusal(long offset, long length, ByteBuffer bytes, long endNanos) {
    /** Covers both reads and the gap between them. Only the lower one can have found bytes. */
    Refusal extendedBy(Refusal later) {
      Refusal lower = offset <= later.offset ? this : later;
      long end = Math.max(offset + length, later.offset + later.length);
      return new Refusal(lower.offset, end - lower.offset, lower.bytes, later.endNanos);
    }
  }

  private record Event(Origin cause, long nanos) {}

  private enum Phase {
    OPEN,
    RESPONDING,
    REFUSED,
    LOWERING,
    TRUNCATED
  }

  /** The kernel's cached size is at most this. */
  private long sizeMax;

  /** Replaces {@link #sizeMax} at the end of LOWERING or TRUNCATED. */
  private long loweredMax;

  private Phase phase = Phase.OPEN;
  private long phaseEndNanos;

  /** The request whose response the phase waits for. */
  private Origin pending = Origin.UNKNOWN;

  private @Nullable Refusal refused;
  private int changes;
  private int invalidations;
  private long invalidationBegunNanos;

  // The latest events that may overtake a read.
  private @Nullable Event invalidated;
  private @Nullable Event changed;
  private @Nullable Event told;
  private long toldMax;

  // The attributes before the last pause between two of them, which a slow read may have seen.
  private @Nullable Event toldEarlier;
  private long toldEarlierMax;

  // The latest short read.
  private @Nullable Event ended;
  private long endedAt;

  ShortReads(long sizeMax) {
    this.sizeMax = sizeMax;
  }

  /** The kernel has no request in flight, and has processed all responses. */
  long closed() {
    open();
    return sizeMax;
  }

  private void open() {
    if (phase == Phase.LOWERING || phase == Phase.TRUNCATED) {
      sizeMax = loweredMax;
    }
    phase = Phase.OPEN;
    refused = null;
  }

  private void advance(Origin request, long nowNanos) {
    boolean hasExpired = changes == 0 && nowNanos - phaseEndNanos >= 0;
    if (phase != Phase.RESPONDING && (hasExpired || request.follows(pending))) {
      open();
    }
  }

  /**
   * Readahead is asynchronous, so it can arrive after a read that its thread began later. It then
   * proves nothing. A single page beyond the end may be the rest of such a window.
   */
  private void advance(Read read, long nowNanos) {
    boolean mayBeOlder =
        phase == Phase.LOWERING && (read.isReadahead() || read.offset > loweredMax);
    advance(mayBeOlder ? Origin.UNKNOWN : read.origin, nowNanos);
  }

  /** The kernel's size may grow to this. */
  void raised(long size) {
    sizeMax = Math.max(sizeMax, size);
    loweredMax = Math.max(loweredMax, size);
  }

  /**
   * A response is about to carry attributes with this size. False while a read has the turn that
   * has found a smaller one.
   */
  boolean tryTell(long size, long nowNanos) {
    if (!admitsInvalidation(nowNanos) && size > loweredMax) {
      return false;
    }
    raised(size);
    if (told != null && !isRecent(told, nowNanos)) {
      toldEarlierMax = toldEarlier == null ? toldMax : Math.max(toldEarlierMax, toldMax);
      toldEarlier = told;
    }
    toldMax = isRecent(told, nowNanos) ? Math.max(toldMax, size) : size;
    told = new Event(Origin.UNKNOWN, nowNanos);
    return true;
  }

  /** False while a read has the turn. */
  boolean admitsInvalidation(long nowNanos) {
    advance(Origin.UNKNOWN, nowNanos);
    return phase == Phase.OPEN || phase == Phase.TRUNCATED;
  }

  boolean tryBeginInvalidation(long nowNanos) {
    if (!admitsInvalidation(nowNanos)) {
      return false;
    }
    invalidations++;
    invalidationBegunNanos = nowNanos;
    return true;
  }

  /**
   * An invalidation has returned. One of all pages has waited for every read that began before it,
   * so neither it nor what came earlier overtakes any that is left.
   */
  void endInvalidation(boolean isOfAllPages, long begunNanos, long nowNanos) {
    invalidations--;
    if (isOfAllPages) {
      invalidated = unlessBefore(invalidated, begunNanos);
      told = unlessBefore(told, begunNanos);
      toldEarlier = unlessBefore(toldEarlier, begunNanos);
    } else {
      invalidated = new Event(Origin.UNKNOWN, nowNanos);
    }
  }

  private static @Nullable Event unlessBefore(@Nullable Event event, long nanos) {
    return event == null || event.nanos - nanos < 0 ? null : event;
  }

  /** A write, truncation, allocation or copy. False while a read has the turn. */
  boolean tryBeginChange(Origin request, long nowNanos) {
    advance(request, nowNanos);
    if (phase == Phase.TRUNCATED) {
      open(); // the truncation has released the inode's lock
    }
    if (phase != Phase.OPEN) {
      return false;
    }
    changes++;
    return true;
  }

  long sizeMax() {
    return sizeMax;
  }

  /** Whether a read has found the end of the file below this size since then. */
  boolean hasEndedBelow(long size, long sinceNanos) {
    return ended != null && ended.nanos - sinceNanos > 0 && endedAt < size;
  }

  boolean isTruncating() {
    return phase == Phase.TRUNCATED && changes > 0;
  }

  boolean hasChanges() {
    return changes > 0;
  }

  /** The change in flight is a truncation, whose response sets the size unconditionally. */
  void truncated(Origin request, long size, long nowNanos) {
    raised(size);
    loweredMax = size;
    begin(Phase.TRUNCATED, new Origin(request.thread, nowNanos), nowNanos);
  }

  /** A change has got its response. */
  void endChange(Origin request, long nowNanos) {
    changes--;
    changed = new Event(request, nowNanos);
    if (phase == Phase.TRUNCATED) {
      phaseEndNanos = nowNanos + SETTLE_NANOS;
    }
  }

  /**
   * Decides on a read that has found so many bytes.
   *
   * @param isLeased whether a recall will follow before they change
   */
  Verdict decide(Read read, int count, boolean isLeased, long nowNanos) {
    advance(read, nowNanos);
    if (phase == Phase.TRUNCATED && read.origin.mayFollow(pending)) {
      open(); // or every program in a container would pause after each of its truncations
    }
    // The refused read had a lease, and no recall can end before the turn does.
    boolean isRepetition = phase == Phase.REFUSED && repeats(read);
    long end = read.offset + count;
    if (count < read.length && (isLeased || isRepetition)) {
      ended = new Event(read.origin, nowNanos);
      endedAt = end;
    }
    if (count == read.length || end >= sizeMax) {
      return isLeased || isRepetition ? Verdict.SEND : Verdict.WAIT;
    }
    boolean hasTurn =
        isRepetition
            ? count > 0 || !mayFollowAnother(read, nowNanos)
            : isLeased && phase == Phase.OPEN && changes == 0;
    boolean joins =
        phase == Phase.REFUSED && (isLeased || isRepetition) && isBeyondTheEnd(read, count);
    if (!hasTurn && !joins) {
      return Verdict.WAIT;
    }
    loweredMax = joins ? Math.min(loweredMax, end) : end;
    begin(Phase.RESPONDING, Origin.UNKNOWN, nowNanos);
    return !isRepetition && isOvertaken(read.origin, end) ? Verdict.OVERTAKEN : Verdict.LOWER;
  }

  /**
   * The bytes for a read that repeats a refused one, or null. Reading them again could outlast the
   * turn, since a recall may have begun. None can end before the turn does, so they are current.
   */
  @Nullable ByteBuffer bytesToRepeat(Read read, long nowNanos) {
    advance(read, nowNanos);
    if (phase != Phase.REFUSED || refused == null || !repeats(read)) {
      return null;
    }
    int count = refused.bytes.limit();
    int from = (int) Math.min(count, read.offset - refused.offset);
    return refused.bytes.slice(from, Math.min(count - from, read.length));
  }

  /** Reads before this offset cannot take the turn, so a repetition must not yield to them. */
  long firstOffsetInTurn() {
    return refused == null ? 0 : refused.offset;
  }

  /**
   * Such readahead is always refused, so its requests share a turn. One window can have dozens.
   * With a turn each, the last could run out of attempts, and its response would overtake the exact
   * one.
   */
  private static boolean isBeyondTheEnd(Read read, int count) {
    return read.isReadahead() && count == 0 && read.offset > 0;
  }

  private boolean repeats(Read read) {
    return refused != null
        && read.offset >= refused.offset
        && read.offset - refused.offset < refused.length;
  }

  /** An empty page gives only an upper bound, and would overtake the read of an earlier one. */
  private boolean mayFollowAnother(Read read, long nowNanos) {
    return refused != null
        && read.offset > refused.offset + refused.bytes.limit()
        && phaseEndNanos - nowNanos > SETTLE_NANOS / 2;
  }

  private boolean isOvertaken(Origin read, long end) {
    long received = read.receivedNanos;
    return invalidations > 0
        || isRecent(invalidated, received)
        || (isRecent(told, received) && toldMax > end)
        || (isRecent(toldEarlier, received) && toldEarlierMax > end)
        || (changed != null && isRecent(changed, received) && !read.follows(changed.cause));
  }

  private static boolean isRecent(@Nullable Event event, long nanos) {
    return event != null && nanos - event.nanos < SETTLE_NANOS;
  }

  /** How long to wait before a refusal, so that nothing in flight overtakes the repetition too. */
  long nanosUntilCalm(long nowNanos) {
    long wait = invalidations > 0 ? invalidationBegunNanos + ENTRY_NANOS - nowNanos : 0;
    if (changed != null) {
      wait = Math.max(wait, changed.nanos + SETTLE_NANOS - nowNanos);
    }
    if (told != null && toldMax > loweredMax) {
      wait = Math.max(wait, told.nanos + SETTLE_NANOS - nowNanos);
    }
    return Math.max(0, wait);
  }

  /**
   * The read that has the turn is about to get an error instead of these bytes, which it hands
   * over.
   */
  void refused(Read read, ByteBuffer bytes, long nowNanos) {
    Refusal joined = isBeyondTheEnd(read, bytes.limit()) ? refused : null;
    begin(Phase.REFUSED, Origin.UNKNOWN, nowNanos);
    Refusal own = new Refusal(read.offset, read.length, bytes, phaseEndNanos);
    refused = joined == null ? own : joined.extendedBy(own);
  }

  /** The read that has the turn has got its short response. */
  void sent(Read read, long nowNanos) {
    // An empty response leaves the size too large, and overtakes the reads of earlier pages.
    // Readahead of the same thread may be among them.
    changed = new Event(Origin.UNKNOWN, nowNanos);
    begin(Phase.LOWERING, read.origin, nowNanos);
    if (read.isReadahead()) {
      open();
    }
  }

  /** The caller has not run since {@link #sent}. False if its turn is over. */
  boolean tryExtendTurn(Read read, long nowNanos) {
    if (phase != Phase.LOWERING || !pending.equals(read.origin)) {
      return false;
    }
    phaseEndNanos = nowNanos + SETTLE_NANOS;
    return true;
  }

  /**
   * Ends a turn that neither {@link #sent} nor {@link #refused} has ended; the size stays. A
   * repetition gives it back, for the repetition of an earlier page.
   */
  void endTurn() {
    phase = Phase.OPEN;
    if (refused != null) {
      phase = Phase.REFUSED;
      phaseEndNanos = refused.endNanos;
    }
  }

  private void begin(Phase next, Origin request, long nowNanos) {
    if (next != Phase.RESPONDING) {
      refused = null;
    }
    phase = next;
    phaseEndNanos = nowNanos + SETTLE_NANOS;
    pending = request;
  }
}
