package io.distfs.client.lease;

import io.distfs.shared.cache.LruMap;
import io.distfs.shared.id.InodeId;
import java.util.Arrays;

/**
 * When the lease of each inode was last released, or a later time: a response to an earlier request
 * grants none. Old times share slots by hash. Recent ones are exact, since otherwise a batch of
 * recalls would void the grants in flight for unrelated inodes. Not thread-safe.
 */
final class ReleaseTimes {
  private static final int RECENT_MAX = 8192;
  private static final int SLOT_BITS = 14;

  private final long[] oldNanos = new long[1 << SLOT_BITS];
  private final LruMap<InodeId, Long> recentNanos =
      new LruMap<>(
          RECENT_MAX, LruMap.Use.INSERTION, (inode, nanos) -> oldNanos[slot(inode)] = nanos);

  ReleaseTimes(long nowNanos) {
    Arrays.fill(oldNanos, nowNanos);
  }

  /** Times must not decrease from call to call. */
  void note(InodeId inode, long nowNanos) {
    recentNanos.putLast(inode, nowNanos);
  }

  long nanos(InodeId inode) {
    Long recent = recentNanos.get(inode);
    return recent == null ? oldNanos[slot(inode)] : recent;
  }

  private static int slot(InodeId inode) {
    return (int) ((inode.value() * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - SLOT_BITS));
  }
}
