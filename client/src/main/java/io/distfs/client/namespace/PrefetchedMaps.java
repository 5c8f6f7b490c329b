package io.distfs.client.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.cache.BoundedMap;
import io.distfs.client.cache.HeapShare;
import io.distfs.client.cache.Validity;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** File maps and symlink targets that were fetched before their first read. Thread-safe. */
final class PrefetchedMaps {
  private final MetadataCache cache;
  private final Validity validity;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final BoundedMap<InodeId, Entry> entries =
      new BoundedMap<>(HeapShare.PREFETCHED_MAPS.bytes(), (_, entry) -> entry.map.heapBytes());

  private record Entry(FileMap map, long sentNanos) {}

  PrefetchedMaps(MetadataCache cache, Validity validity) {
    this.cache = cache;
    this.validity = validity;
  }

  void add(FileMap map, long sentNanos) {
    lock.lock();
    try {
      entries.put(map.attributes().inode(), new Entry(map, sentNanos), true);
    } finally {
      lock.unlock();
    }
  }

  boolean contains(InodeId inode) {
    return leased(inode) != null;
  }

  /**
   * The map as the leader would return it now, or null. The lease rules out changes by other
   * clients, and the cached attributes reveal those of this one.
   */
  @Nullable FileMap get(InodeId inode) {
    FileMap map = leased(inode);
    Attributes now = map == null ? null : cache.known(inode);
    if (map == null || now == null || now.nlink() == 0 || !hasSameContent(map.attributes(), now)) {
      return null;
    }
    return new FileMap(now, map.segments(), map.blocks(), map.end());
  }

  void remove(InodeId inode) {
    lock.lock();
    try {
      entries.remove(inode);
    } finally {
      lock.unlock();
    }
  }

  private static boolean hasSameContent(Attributes then, Attributes now) {
    return then.size() == now.size() && then.content().equals(now.content());
  }

  private @Nullable FileMap leased(InodeId inode) {
    lock.lock();
    try {
      Entry entry = entries.peek(inode);
      return entry != null && validity.isByLease() && validity.holds(inode, entry.sentNanos)
          ? entry.map
          : null;
    } finally {
      lock.unlock();
    }
  }
}
