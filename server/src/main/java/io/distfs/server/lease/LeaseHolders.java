package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/**
 * Who has a lease of which inode: pairs of an inode and a holder's number, in one hash table with
 * linear probing, 24 to 48 bytes each. All holders of an inode lie on the way from its place to the
 * next free one. Sessions of read-only keys have negative numbers. Not thread-safe.
 */
final class LeaseHolders {
  private static final int CAPACITY_MIN = 1 << 10;
  private static final int FREE = 0;

  /** Any odd number with its bits well mixed: 2^64 by the golden ratio. */
  private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

  private long[] inodes = new long[CAPACITY_MIN];
  private int[] holders = new int[CAPACITY_MIN];
  private int size;
  private int readOnlySize;

  int size() {
    return size;
  }

  int readOnlySize() {
    return readOnlySize;
  }

  /** Adds a pair; false if it is there. */
  boolean add(InodeId inode, int holder) {
    int at = find(inode.value(), holder);
    if (holders[at] != FREE) {
      return false;
    }
    put(at, inode.value(), holder);
    if (size > holders.length / 2) {
      rebuild(2 * holders.length, _ -> true);
    }
    return true;
  }

  boolean has(InodeId inode, int holder) {
    return holders[find(inode.value(), holder)] != FREE;
  }

  /** Takes a pair out; false if it is not there. */
  boolean remove(InodeId inode, int holder) {
    int hole = find(inode.value(), holder);
    if (holders[hole] == FREE) {
      return false;
    }
    size--;
    readOnlySize -= holder < 0 ? 1 : 0;
    // Moves back whatever the hole would cut off from the place its hash points to.
    int mask = holders.length - 1;
    for (int at = (hole + 1) & mask; holders[at] != FREE; at = (at + 1) & mask) {
      int fromHome = (at - home(inodes[at])) & mask;
      if (fromHome >= ((at - hole) & mask)) {
        inodes[hole] = inodes[at];
        holders[hole] = holders[at];
        hole = at;
      }
    }
    holders[hole] = FREE;
    return true;
  }

  /** Names each holder of an inode. */
  void forEach(InodeId inode, IntConsumer action) {
    int mask = holders.length - 1;
    for (int at = home(inode.value()); holders[at] != FREE; at = (at + 1) & mask) {
      if (inodes[at] == inode.value()) {
        action.accept(holders[at]);
      }
    }
  }

  /** Forgets all pairs of other holders. */
  void retain(IntPredicate staying) {
    rebuild(holders.length, staying);
    int wanted = Math.max(CAPACITY_MIN, Integer.highestOneBit(Math.max(1, size)) * 4);
    if (wanted < holders.length) {
      rebuild(wanted, _ -> true);
    }
  }

  /** Takes a pair. */
  interface Pair {
    /** An inode and one that holds it. */
    void accept(InodeId inode, int holder);
  }

  /** Names the pairs at so many places from one on; the place to go on from. */
  int forSome(int from, int places, Pair action) {
    int mask = holders.length - 1;
    for (int i = 0; i < Math.min(places, holders.length); i++) {
      int at = (from + i) & mask;
      if (holders[at] != FREE) {
        action.accept(new InodeId(inodes[at]), holders[at]);
      }
    }
    return (from + places) & mask;
  }

  private int home(long inode) {
    return (int) ((inode * SPREAD) >>> (Long.SIZE - Integer.numberOfTrailingZeros(holders.length)));
  }

  /** The place of a pair, or the free one where it belongs. */
  private int find(long inode, int holder) {
    int at = home(inode);
    while (holders[at] != FREE && (inodes[at] != inode || holders[at] != holder)) {
      at = (at + 1) & (holders.length - 1);
    }
    return at;
  }

  private void put(int at, long inode, int holder) {
    inodes[at] = inode;
    holders[at] = holder;
    size++;
    readOnlySize += holder < 0 ? 1 : 0;
  }

  private void rebuild(int capacity, IntPredicate staying) {
    long[] oldInodes = inodes;
    int[] oldHolders = holders;
    inodes = new long[capacity];
    holders = new int[capacity];
    size = 0;
    readOnlySize = 0;
    for (int i = 0; i < oldHolders.length; i++) {
      if (oldHolders[i] != FREE && staying.test(oldHolders[i])) {
        put(find(oldInodes[i], oldHolders[i]), oldInodes[i], oldHolders[i]);
      }
    }
  }
}
