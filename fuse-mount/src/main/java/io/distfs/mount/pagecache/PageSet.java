package io.distfs.mount.pagecache;

import io.distfs.client.content.Ranges;
import io.distfs.client.content.Ranges.Range;
import io.distfs.shared.libc.RawFile;
import java.util.List;

/**
 * A superset of some pages of a file, given by byte ranges. It stays small by closing its gaps.
 * Confined to its owner's lock.
 */
final class PageSet {
  /** As the end of a range: all pages from its start on. */
  static final long END = Long.MAX_VALUE;

  static final Range NONE = new Range(0, 0);
  static final Range ALL = new Range(0, END);

  /** The gaps are closed after so many additions that touched no other range. */
  private static final int RANGES_MAX = 32;

  private final Ranges ranges = new Ranges();
  private int apart;
  private long additions;

  /** Where the page with this byte begins. */
  static long floor(long offset) {
    return offset & -RawFile.pageBytes();
  }

  /** The first page boundary at or after this offset. */
  static long ceiling(long offset) {
    long rounded = floor(offset + RawFile.pageBytes() - 1);
    return rounded < 0 ? END : rounded;
  }

  /** Adds each page that the bytes touch. */
  void add(long from, long to) {
    if (from >= to) {
      return;
    }
    additions++;
    boolean isApart = !intersects(from - 1, to == END ? END : to + 1);
    ranges.add(floor(from), ceiling(to));
    if (isApart && ++apart > RANGES_MAX) {
      if (ranges().size() > RANGES_MAX) {
        Range hull = hull();
        ranges.add(hull.from(), hull.to());
      }
      apart = 0;
    }
  }

  void add(Range range) {
    add(range.from(), range.to());
  }

  /** Removes each page that the bytes touch. */
  void remove(long from, long to) {
    ranges.remove(floor(from), ceiling(to));
  }

  /** Differs after each addition. */
  long version() {
    return additions;
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  boolean intersects(long from, long to) {
    return !ranges.isEmpty() && !ranges.within(from, to).isEmpty();
  }

  List<Range> ranges() {
    return ranges.isEmpty() ? List.of() : ranges.within(0, END);
  }

  /** From the first page to the last. */
  Range hull() {
    List<Range> all = ranges();
    return all.isEmpty() ? NONE : new Range(all.getFirst().from(), all.getLast().to());
  }
}
