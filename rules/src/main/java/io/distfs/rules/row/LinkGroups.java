package io.distfs.rules.row;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Walks over {@link Table#LINK} by <em>groups</em>: the rows of one inode with the same {@code
 * last} and directory. It returns the first key of each and seeks past the others, so its cost does
 * not grow with a file's links in one directory. It keeps no cursor open. Confined to one thread.
 */
public final class LinkGroups {
  private static final int GROUP_BYTES = 3 * Long.BYTES;

  /** Most walks end early, so the first groups are found one at a time. The rest come in pages. */
  private static final int SINGLE_SEEKS = 16;

  private static final int PAGE_GROUPS = 256;

  /** Stepping over so many rows costs less than a seek. */
  private static final int STEPS_MAX = 4;

  private final MetaReader reader;
  private final int prefixBytes;
  private final Deque<Range> ranges = new ArrayDeque<>(1);
  private final Deque<byte[]> page = new ArrayDeque<>(1);
  private int seeks;

  private static final class Range {
    byte[] from;
    final byte[] to;

    Range(byte[] from, byte[] to) {
      this.from = from;
      this.to = to;
    }
  }

  private LinkGroups(MetaReader reader, int prefixBytes) {
    this.reader = reader;
    this.prefixBytes = prefixBytes;
  }

  /** The groups with {@code from <= key < to}. */
  public static LinkGroups between(MetaReader reader, byte[] from, byte[] to) {
    return new LinkGroups(reader, GROUP_BYTES).then(from, to);
  }

  /** The whole table, with each row as a group of its own. */
  public static LinkGroups everyRow(MetaReader reader) {
    return new LinkGroups(reader, Links.KEY_BYTES).then(Keys.FIRST, Keys.END);
  }

  /** Appends a range to the walk. */
  LinkGroups then(byte[] from, byte[] to) {
    ranges.add(new Range(from, to));
    return this;
  }

  /** The first key of the next group; null at the end. */
  public byte @Nullable [] next() {
    while (page.isEmpty() && !ranges.isEmpty()) {
      Range range = ranges.getFirst();
      if (Arrays.compareUnsigned(range.from, range.to) < 0 && read(range)) {
        range.from = Keys.afterPrefix(Arrays.copyOf(page.getLast(), prefixBytes));
      } else {
        ranges.removeFirst();
      }
    }
    return page.pollFirst();
  }

  /** Fills the empty page; false if the range has no groups beyond it. */
  private boolean read(Range range) {
    if (seeks++ < SINGLE_SEEKS) {
      byte[] key = reader.firstKey(Table.LINK, range.from, range.to);
      return key != null && page.add(key);
    }
    try (MetaReader.Cursor rows = reader.scan(Table.LINK, range.from, range.to)) {
      for (int steps = 0; page.size() < PAGE_GROUPS && steps < STEPS_MAX; steps++) {
        if (!rows.next()) {
          return false;
        }
        byte[] key = rows.key();
        if (page.isEmpty() || !Arrays.equals(key, 0, prefixBytes, page.getLast(), 0, prefixBytes)) {
          page.add(key);
          steps = 0;
        }
      }
    }
    return true;
  }
}
