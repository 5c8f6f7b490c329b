package io.distfs.rules.row;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The id ranges a session may draw from, in {@link Table#SESSION}; each list ascending. Immutable.
 */
public record Grants(List<Range> inodes, List<Range> blocks) {
  private static final int VERSION = 1;
  private static final int RANGE_BYTES = 12;
  private static final int COUNTS_BYTES = 8;

  /** None. */
  static final Grants EMPTY = new Grants(List.of(), List.of());

  public Grants {
    inodes = List.copyOf(inodes);
    blocks = List.copyOf(blocks);
  }

  /** Numbers {@code first} to {@code first + count - 1}. */
  public record Range(long first, int count) {
    public long end() {
      return first + count;
    }

    boolean contains(long number) {
      return number >= first && number < end();
    }
  }

  public boolean mayUseInode(long number) {
    return containing(inodes, number) != null;
  }

  /** The open grant a block id lies in, or null. */
  public @Nullable Range blockRange(long number) {
    return containing(blocks, number);
  }

  /** With one more range of inodes; ranges used up are dropped. */
  public Grants withInodes(Range range, long used) {
    List<Range> open = new ArrayList<>(inodes);
    open.removeIf(old -> old.end() <= used + 1);
    open.add(range);
    return new Grants(open, blocks);
  }

  /** The inode IDs that are above the highest used one. */
  public List<Range> unusedInodes(long used) {
    List<Range> unused = new ArrayList<>();
    for (Range range : inodes) {
      long first = Math.max(range.first(), used + 1);
      if (first < range.end()) {
        unused.add(new Range(first, (int) (range.end() - first)));
      }
    }
    return unused;
  }

  /** With another session's ranges of inodes, or the lowest of them if not all fit. */
  public Grants withAdoptedInodes(List<Range> adopted) {
    List<Range> open = new ArrayList<>(inodes);
    adopted.stream().limit(Limits.GRANTS_MAX - inodes.size()).forEach(open::add);
    open.sort(Comparator.comparingLong(Range::first));
    return new Grants(open, blocks);
  }

  /** Without the oldest range of inodes. */
  public Grants withoutOldestInodes() {
    return new Grants(inodes.subList(1, inodes.size()), blocks);
  }

  /** With one more range of blocks; ranges wholly below {@code closeBelow} are closed. */
  public Grants withBlocks(Range range, long closeBelow) {
    List<Range> open = new ArrayList<>(blocks);
    open.removeIf(old -> old.end() <= closeBelow);
    open.add(range);
    return new Grants(inodes, open);
  }

  public byte[] encode() {
    int ranges = inodes.size() + blocks.size();
    ValueWriter out = new ValueWriter(VERSION, COUNTS_BYTES + RANGE_BYTES * ranges);
    write(out, inodes);
    write(out, blocks);
    return out.toBytes();
  }

  public static Grants decode(byte[] value) {
    ValueReader in = new ValueReader("grants", VERSION, value);
    Grants grants = new Grants(read(in), read(in));
    in.end();
    return grants;
  }

  private static @Nullable Range containing(List<Range> ranges, long number) {
    for (Range range : ranges) {
      if (range.contains(number)) {
        return range;
      }
    }
    return null;
  }

  static void write(ValueWriter out, List<Range> ranges) {
    out.i32(ranges.size());
    for (Range range : ranges) {
      out.i64(range.first()).i32(range.count());
    }
  }

  static List<Range> read(ValueReader in) {
    int count = in.count(Limits.GRANTS_MAX);
    List<Range> ranges = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ranges.add(new Range(in.i64(), in.i32()));
    }
    return ranges;
  }
}
