package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.roaringbitmap.ArrayContainer;
import org.roaringbitmap.Container;
import org.roaringbitmap.PeekableCharIterator;

/**
 * The read and content leases of all sessions. Inode IDs are divided into ranges of 65,536. The
 * leases of one holder in one range are a slice: a container of RoaringBitmap, which takes two
 * bytes a lease and at most 8 KiB. Both the holder and the range list the slice, so a lookup by
 * either visits nothing else. Not thread-safe.
 */
final class LeaseHolders {
  /** The heap that a slice takes beside its IDs, with spare capacity; likewise a range. */
  private static final int OVERHEAD_BYTES = 160;

  /** Beyond so many IDs a container is a bitmap of fixed size. */
  private static final int ARRAY_IDS_MAX = 4096;

  /** Left alone, an array container grows by half or more, and never shrinks. */
  private static final int CAPACITY_STEP = 16;

  private final NavigableMap<Long, Range> ranges = new TreeMap<>();
  private final Usage total = new Usage();
  private final Usage readOnly = new Usage();
  private long visits;

  /** A number of leases, and the heap that they take. */
  static final class Usage {
    long leases;
    long bytes;

    private void add(long moreLeases, long moreBytes) {
      leases += moreLeases;
      bytes += moreBytes;
    }
  }

  /** The leases of one kind of one session. */
  static final class Holder {
    final SessionId session;
    final Usage usage = new Usage();
    private final boolean isReadOnly;
    private final NavigableMap<Long, Slice> slices = new TreeMap<>();

    /** Where {@link LeaseHolders#next} continues. */
    private long cursor;

    Holder(SessionId session, boolean isReadOnly) {
      this.session = session;
      this.isReadOnly = isReadOnly;
    }
  }

  /** The key is boxed once for all maps. The share of its first holder pays for a range. */
  private record Range(Long key, boolean isReadOnly, List<Slice> slices) {}

  private static final class Slice {
    final Holder holder;
    final Range range;
    Container ids = new ArrayContainer();

    Slice(Holder holder, Range range) {
      this.holder = holder;
      this.range = range;
    }

    long idBytes() {
      return (long) Character.BYTES * Math.min(ids.getCardinality(), ARRAY_IDS_MAX);
    }

    InodeId inode(char offset) {
      return new InodeId((range.key << Character.SIZE) | offset);
    }
  }

  Usage total() {
    return total;
  }

  /** That part of the total which sessions of read-only keys hold. */
  Usage readOnly() {
    return readOnly;
  }

  /** How often a slice was searched or dropped; tests bound the cost of events by it. */
  long visits() {
    return visits;
  }

  /** Adds a lease; false if it exists. */
  boolean add(InodeId inode, Holder holder) {
    Slice slice = holder.slices.get(key(inode));
    return set(slice == null ? newSlice(key(inode), holder) : slice, inode, true);
  }

  boolean has(InodeId inode, Holder holder) {
    Slice slice = holder.slices.get(key(inode));
    return slice != null && slice.ids.contains((char) inode.value());
  }

  /** Removes a lease; false if there is none. */
  boolean remove(InodeId inode, Holder holder) {
    Slice slice = holder.slices.get(key(inode));
    return slice != null && set(slice, inode, false);
  }

  void removeAll(Holder holder) {
    List.copyOf(holder.slices.values()).forEach(this::drop);
  }

  /** Visits each holder of an inode. */
  void forEach(InodeId inode, Consumer<Holder> action) {
    Range range = ranges.get(key(inode));
    for (Slice slice : range == null ? List.<Slice>of() : range.slices) {
      visits++;
      if (slice.ids.contains((char) inode.value())) {
        action.accept(slice.holder);
      }
    }
  }

  /** Visits the first leases in the ranges from one inode's to another's; returns their number. */
  int forFirst(InodeId from, InodeId to, int countMax, BiConsumer<InodeId, Holder> action) {
    int count = 0;
    for (Range range : ranges.subMap(key(from), true, key(to), true).values()) {
      for (Slice slice : range.slices) {
        visits++;
        for (PeekableCharIterator ids = slice.ids.getCharIterator(); ids.hasNext(); count++) {
          if (count == countMax) {
            return count;
          }
          action.accept(slice.inode(ids.next()), slice.holder);
        }
      }
    }
    return count;
  }

  /** The next leases of a holder in the order of IDs. After the last one it starts over. */
  List<InodeId> next(Holder holder, int countMax) {
    List<InodeId> found = new ArrayList<>();
    long firstKey = key(new InodeId(holder.cursor));
    for (Slice slice : holder.slices.tailMap(firstKey).values()) {
      visits++;
      PeekableCharIterator ids = slice.ids.getCharIterator();
      if (slice.range.key == firstKey) {
        ids.advanceIfNeeded((char) holder.cursor);
      }
      while (ids.hasNext()) {
        InodeId inode = slice.inode(ids.next());
        if (found.size() >= countMax) {
          holder.cursor = inode.value();
          return found;
        }
        found.add(inode);
      }
    }
    holder.cursor = 0;
    return found;
  }

  private static long key(InodeId inode) {
    return inode.value() >>> Character.SIZE;
  }

  private Slice newSlice(long key, Holder holder) {
    Range range = ranges.get(key);
    if (range == null) {
      range = new Range(key, holder.isReadOnly, new ArrayList<>(1));
      ranges.put(range.key, range);
      charge(range.isReadOnly, 0, OVERHEAD_BYTES);
    }
    Slice slice = new Slice(holder, range);
    range.slices.add(slice);
    holder.slices.put(range.key, slice);
    charge(holder, 0, OVERHEAD_BYTES);
    return slice;
  }

  private boolean set(Slice slice, InodeId inode, boolean isLeased) {
    int countBefore = slice.ids.getCardinality();
    long bytesBefore = slice.idBytes();
    char offset = (char) inode.value();
    slice.ids = isLeased ? slice.ids.add(offset) : slice.ids.remove(offset);
    int count = slice.ids.getCardinality();
    if (count == countBefore) {
      return false;
    }
    charge(slice.holder, count - countBefore, slice.idBytes() - bytesBefore);
    if (count == 0) {
      drop(slice);
    } else if (count % CAPACITY_STEP == 0 && count < ARRAY_IDS_MAX) {
      slice.ids = new ArrayContainer(count + CAPACITY_STEP).ior(slice.ids);
    }
    return true;
  }

  private void drop(Slice slice) {
    visits++;
    Range range = slice.range;
    slice.holder.slices.remove(range.key);
    range.slices.remove(slice);
    charge(slice.holder, -slice.ids.getCardinality(), -slice.idBytes() - OVERHEAD_BYTES);
    if (range.slices.isEmpty()) {
      ranges.remove(range.key);
      charge(range.isReadOnly, 0, -OVERHEAD_BYTES);
    }
  }

  private void charge(Holder holder, long leases, long bytes) {
    holder.usage.add(leases, bytes);
    charge(holder.isReadOnly, leases, bytes);
  }

  private void charge(boolean isReadOnly, long leases, long bytes) {
    total.add(leases, bytes);
    if (isReadOnly) {
      readOnly.add(leases, bytes);
    }
  }
}
