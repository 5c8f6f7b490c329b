package io.distfs.rules.check;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Compares two multisets of facts about IDs, in any order and in constant memory: one side adds the
 * hash of each fact to its ID's bucket, and the other subtracts it. Unequal sides cancel with a
 * chance of about 2^-63, which guards against mistakes, not against an adversary. Not thread-safe.
 */
final class Balance {
  private final Buckets buckets;
  private final long[] sums;
  private final BitSet suspected = new BitSet();

  Balance(Buckets buckets) {
    this.buckets = buckets;
    this.sums = new long[buckets.count()];
  }

  /** The other side passes negative times. */
  void add(long id, long fact, long times) {
    sums[buckets.index(id)] += times * (hash(id, fact) | 1); // odd: no multiple of it is 0
  }

  void suspect(long id) {
    suspected.set(buckets.index(id));
  }

  void suspectAll() {
    suspected.set(0, sums.length);
  }

  /** Whether the sides may disagree about this ID. */
  boolean isSuspect(long id) {
    int bucket = buckets.index(id);
    return sums[bucket] != 0 || suspected.get(bucket);
  }

  /** Looks at every bucket. */
  boolean hasSuspects() {
    return !suspected.isEmpty() || Arrays.stream(sums).anyMatch(sum -> sum != 0);
  }

  static long hash(long first, long second) {
    return mix(mix(first) + second);
  }

  static long hash(long first, byte[] rest) {
    long hash = mix(first);
    for (byte next : rest) {
      hash = mix(hash + next);
    }
    return hash;
  }

  /** One step of SplitMix64. */
  private static long mix(long value) {
    long mixed = value + 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }
}
