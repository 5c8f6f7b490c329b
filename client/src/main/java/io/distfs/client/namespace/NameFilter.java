package io.distfs.client.namespace;

import io.distfs.shared.fs.FileName;

/**
 * A set of 32-bit name hashes, with linear probing. A collision makes an absent name look present,
 * never the reverse. Not thread-safe.
 */
final class NameFilter {
  private static final int FREE = 0;
  private static final int SLOTS_MIN = 64;

  /** 2^64 divided by the golden ratio. */
  private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

  private int[] slots = new int[SLOTS_MIN];
  private int size;

  boolean mayContain(FileName name) {
    return slots[find(hash(name))] != FREE;
  }

  void add(FileName name) {
    int hash = hash(name);
    int slot = find(hash);
    if (slots[slot] == FREE) {
      slots[slot] = hash;
      if (++size > slots.length / 4 * 3) {
        grow();
      }
    }
  }

  long bytes() {
    return (long) Integer.BYTES * slots.length;
  }

  private void grow() {
    int[] old = slots;
    slots = new int[2 * old.length];
    for (int hash : old) {
      if (hash != FREE) {
        slots[find(hash)] = hash;
      }
    }
  }

  private int find(int hash) {
    int mask = slots.length - 1;
    int slot = hash & mask;
    while (slots[slot] != FREE && slots[slot] != hash) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  /** {@link FileName#hashCode} collides too often among short names. */
  private static int hash(FileName name) {
    long hash = 0;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash + name.byteAt(i)) * SPREAD;
      hash ^= hash >>> Integer.SIZE;
    }
    return (int) hash == FREE ? 1 : (int) hash;
  }
}
