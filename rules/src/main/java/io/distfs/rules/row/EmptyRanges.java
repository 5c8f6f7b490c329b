package io.distfs.rules.row;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the ranges of a table that seeks have found empty. The store steps over a deleted row
 * in every seek until a compaction drops it, so removing n links of a file would take n² steps.
 * Finds exactly what the store would. Confined to one thread.
 */
final class EmptyRanges {
  /** About 150 bytes each. When all are dropped, the deleted rows are passed once more. */
  private static final int RANGES_MAX = 16_384;

  private final Seek store;

  /** From the first key of each range to the first key after it. They are disjoint. */
  private final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);

  /** {@link MetaReader#firstKey} in one table. */
  interface Seek {
    byte @Nullable [] firstKey(byte[] from, byte[] to);
  }

  EmptyRanges(Seek store) {
    this.store = store;
  }

  /** As {@link MetaReader#firstKey}. */
  byte @Nullable [] firstKey(byte[] from, byte[] to) {
    byte[] start = from;
    byte[] at = from;
    byte[] found = null;
    while (found == null && isBelow(at, to)) {
      Map.Entry<byte[], byte[]> known = containing(at);
      if (known != null) {
        ranges.remove(known.getKey());
        start = lower(start, known.getKey());
        at = known.getValue();
      } else {
        byte[] nextKnown = ranges.higherKey(at);
        byte[] end = nextKnown == null ? to : lower(nextKnown, to);
        found = store.firstKey(at, end);
        at = found == null ? end : found;
      }
    }
    remember(start, at);
    return found;
  }

  /** This row may be in the store now. */
  void put(byte[] key) {
    Map.Entry<byte[], byte[]> known = containing(key);
    if (known != null) {
      ranges.remove(known.getKey());
      remember(known.getKey(), key);
      remember(Keys.successor(key), known.getValue());
    }
  }

  private Map.@Nullable Entry<byte[], byte[]> containing(byte[] key) {
    Map.Entry<byte[], byte[]> floor = ranges.floorEntry(key);
    return floor != null && isBelow(key, floor.getValue()) ? floor : null;
  }

  private void remember(byte[] from, byte[] to) {
    if (isBelow(from, to)) {
      if (ranges.size() == RANGES_MAX) {
        ranges.clear();
      }
      ranges.put(from.clone(), to.clone());
    }
  }

  private static byte[] lower(byte[] first, byte[] second) {
    return isBelow(first, second) ? first : second;
  }

  private static boolean isBelow(byte[] key, byte[] bound) {
    return Arrays.compareUnsigned(key, bound) < 0;
  }
}
