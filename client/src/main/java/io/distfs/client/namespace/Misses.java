package io.distfs.client.namespace;

import io.distfs.shared.id.InodeId;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Counts the names that servers were asked for in vain, by directory: who makes files there, or
 * searches a path, is better served by one listing. Directories share counters by their hash, which
 * costs a listing now and then. Thread-safe.
 */
final class Misses {
  private static final int PLACES = 1 << 12;
  private static final int MANY = 4;

  /** A directory that keeps losing its lease is listed in vain, once for so many lookups. */
  private static final int AGAIN = 256;

  private final AtomicIntegerArray counts = new AtomicIntegerArray(PLACES);

  /** Counts one; whether it is time for a listing. */
  boolean areMany(InodeId directory) {
    return Math.floorMod(counts.incrementAndGet(directory.hashCode() & (PLACES - 1)), AGAIN)
        == MANY;
  }
}
