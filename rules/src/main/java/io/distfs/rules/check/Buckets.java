package io.distfs.rules.check;

/**
 * Maps IDs to a bounded number of buckets. Neighbours share one, since they tend to change
 * together.
 *
 * @param run consecutive IDs in a bucket
 */
record Buckets(int count, long run) {
  /** 1 MiB of sums. Prime, so that the starts of grants spread over all buckets. */
  static final int COUNT_MAX = 131_071;

  /** For about so many IDs. */
  static Buckets of(long ids, int countMax) {
    int count = Math.clamp(ids | 1, 1, countMax);
    return new Buckets(count, Math.max(1, Math.ceilDiv(ids, count)));
  }

  int index(long id) {
    return Math.floorMod(id / run, count);
  }
}
