package io.distfs.server.block.space;

import java.util.BitSet;

/**
 * Which runs of units of one block file are free. Pure; guarded by its file's lock.
 *
 * <pre>
 *  [ used | free run | used | free run ][ fresh tail              ]
 *                                       ^ writtenEnd
 * </pre>
 *
 * Space that was written before is given out first, the smallest run that is enough; the tail that
 * nobody has written yet only when no such run is: writing again measured half as dear as turning
 * preallocated space into written space.
 */
public final class UnitAllocator {
  /** What {@link #allocate} says when no run is long enough. */
  public static final int NONE = -1;

  private final int unitCount;

  /** Free runs, the start in the upper, the length in the lower half. */
  private final LongSet byStart = new LongSet();

  /** The same, the length in the upper, the start in the lower half: ceiling() is the best fit. */
  private final LongSet byLength = new LongSet();

  private int writtenEnd;
  private int freeCount;

  /** All units free. */
  public UnitAllocator(int unitCount) {
    this.unitCount = unitCount;
    this.freeCount = unitCount;
  }

  /** Takes a run that recovery found in use; runs come in ascending order. */
  public void restore(int start, int count) {
    if (start < writtenEnd || start + count > unitCount) {
      throw new IllegalStateException(
          "run %d+%d overlaps or exceeds: written %d of %d"
              .formatted(start, count, writtenEnd, unitCount));
    }
    if (start > writtenEnd) {
      add(writtenEnd, start - writtenEnd);
    }
    writtenEnd = start + count;
    freeCount -= count;
  }

  /** First unit of a run that is now taken, or {@link #NONE}. */
  public int allocate(int count) {
    long best = byLength.ceiling(key(count, 0));
    if (best != LongSet.NONE) {
      int start = lower(best);
      int length = upper(best);
      remove(start, length);
      if (length > count) {
        add(start + count, length - count);
      }
      freeCount -= count;
      return start;
    }
    return allocateAtTail(count);
  }

  private int allocateAtTail(int count) {
    int start = writtenEnd - lastFree();
    if (unitCount - start < count) {
      return NONE;
    }
    if (start < writtenEnd) {
      remove(start, writtenEnd - start);
    }
    writtenEnd = start + count;
    freeCount -= count;
    return start;
  }

  /** Length of the free run that ends where the fresh tail begins, or 0. */
  private int lastFree() {
    long last = byStart.last();
    return last != LongSet.NONE && end(last) == writtenEnd ? lower(last) : 0;
  }

  /** Gives a run back. */
  public void free(int start, int count) {
    int from = start;
    int length = count;
    long before = byStart.floor(key(start, Integer.MAX_VALUE));
    if (before != LongSet.NONE) {
      check(end(before) <= start, start, count);
      if (end(before) == start) {
        from = upper(before);
        length += lower(before);
        remove(from, lower(before));
      }
    }
    long after = byStart.ceiling(key(start, 0));
    if (after != LongSet.NONE) {
      check(start + count <= upper(after), start, count);
      if (start + count == upper(after)) {
        length += lower(after);
        remove(upper(after), lower(after));
      }
    }
    check(start >= 0 && start + count <= writtenEnd, start, count);
    add(from, length);
    freeCount += count;
  }

  private void check(boolean holds, int start, int count) {
    if (!holds) {
      throw new IllegalStateException(
          "run %d+%d freed twice or never taken, written %d".formatted(start, count, writtenEnd));
    }
  }

  /** A bit for each unit that is taken. */
  public BitSet taken() {
    BitSet taken = new BitSet(unitCount);
    taken.set(0, writtenEnd);
    for (long run = byStart.ceiling(0); run != LongSet.NONE; run = byStart.ceiling(run + 1)) {
      taken.clear(upper(run), end(run));
    }
    return taken;
  }

  /** Units free in all runs together. */
  public int freeCount() {
    return freeCount;
  }

  /** Longest run that can be allocated now. */
  public int longestRun() {
    int tail = unitCount - writtenEnd + lastFree();
    long longest = byLength.last();
    return longest == LongSet.NONE ? tail : Math.max(tail, upper(longest));
  }

  private void add(int start, int length) {
    byStart.add(key(start, length));
    byLength.add(key(length, start));
  }

  private void remove(int start, int length) {
    byStart.remove(key(start, length));
    byLength.remove(key(length, start));
  }

  private static long key(int upper, int lower) {
    return (long) upper << Integer.SIZE | lower;
  }

  private static int upper(long key) {
    return (int) (key >>> Integer.SIZE);
  }

  private static int lower(long key) {
    return (int) key;
  }

  /** The unit after a run of {@link #byStart}. */
  private static int end(long run) {
    return upper(run) + lower(run);
  }
}
