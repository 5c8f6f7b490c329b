package io.distfs.client.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Attributes as servers told them, believed for a while. Bounded as a {@link BoundedMap}. An answer
 * that a newer one overtook is known by its version and not taken. One that was asked for before
 * the inode last changed in a way not known here is not believed. Thread-safe.
 */
public final class AttributeCache {

  /** No lease covers the time of access, by which programs tell what is still used elsewhere. */
  private static final long AGE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

  private static final int ENTRY_BYTES = 336;
  private static final int INVALIDATIONS_MAX = 1 << 14;

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final ClientClock clock;
  private final Validity validity;

  @GuardedBy("lock")
  private final BoundedMap<InodeId, Entry> entries =
      new BoundedMap<>(HeapShare.ATTRIBUTES.bytes(), (_, _) -> ENTRY_BYTES);

  /**
   * When inodes were last invalidated, oldest first: one that is not cached can have a response in
   * flight too. Exact, because committed atimes invalidate thousands at once during a walk.
   */
  @GuardedBy("lock")
  private final LinkedHashMap<InodeId, Long> invalidatedNanos = new LinkedHashMap<>();

  /** No other inode was invalidated after this. */
  @GuardedBy("lock")
  private long othersInvalidatedNanos;

  /**
   * Attributes as told; not believed any more once the inode has changed in a way not known.
   *
   * @param isUnleased whether they are a directory's, and came without a lease
   */
  private record Entry(
      Attributes attributes, long askedNanos, boolean isBelieved, boolean isUnleased) {}

  public AttributeCache(ClientClock clock, Validity validity) {
    this.clock = clock;
    this.validity = validity;
    this.othersInvalidatedNanos = clock.nanos();
  }

  /**
   * Caches the attributes from a query sent at that time, and returns the newest known. Prefetched
   * attributes are evicted first.
   */
  public Attributes put(Attributes attributes, long askedNanos, boolean isPrefetched) {
    InodeId inode = attributes.inode();
    lock.lock();
    try {
      Entry known = entries.peek(inode);
      if (known != null && known.attributes.version() > attributes.version()) {
        return known.attributes;
      }
      boolean believed =
          askedNanos - invalidatedNanos.getOrDefault(inode, othersInvalidatedNanos) >= 0;
      boolean isUnleased =
          believed && attributes.type() == FileType.DIRECTORY && !validity.holds(inode, askedNanos);
      entries.put(inode, new Entry(attributes, askedNanos, believed, isUnleased), isPrefetched);
      return attributes;
    } finally {
      lock.unlock();
    }
  }

  /** Attributes that may still be believed, or null. */
  public @Nullable Attributes get(InodeId inode) {
    lock.lock();
    try {
      Entry entry = believed(inode);
      return entry == null ? null : entry.attributes;
    } finally {
      lock.unlock();
    }
  }

  /** Attributes as last heard of, however long ago; null if that is not known. */
  public @Nullable Attributes last(InodeId inode) {
    lock.lock();
    try {
      Entry entry = entries.get(inode);
      return entry == null ? null : entry.attributes;
    } finally {
      lock.unlock();
    }
  }

  /** A directory's attributes that came without a lease within that time, or null. */
  public @Nullable Attributes unleased(InodeId directory, long ageNanosMax) {
    lock.lock();
    try {
      Entry entry = entries.peek(directory);
      return entry != null && entry.isUnleased && clock.nanos() - entry.askedNanos < ageNanosMax
          ? entry.attributes
          : null;
    } finally {
      lock.unlock();
    }
  }

  /** Whether it may be believed that the inode has no extended attributes. */
  public boolean isBare(InodeId inode) {
    lock.lock();
    try {
      Entry entry = believed(inode);
      return entry != null && entry.attributes.bare();
    } finally {
      lock.unlock();
    }
  }

  /** The inode changed in a way not known here: asks again next time. */
  public void invalidate(InodeId inode) {
    lock.lock();
    try {
      Long _ = invalidatedNanos.putLast(inode, clock.nanos());
      if (invalidatedNanos.size() > INVALIDATIONS_MAX) {
        othersInvalidatedNanos = invalidatedNanos.pollFirstEntry().getValue();
      }
      entries.update(inode, entry -> new Entry(entry.attributes, entry.askedNanos, false, false));
    } finally {
      lock.unlock();
    }
  }

  /** What is known of an inode never was so: an older version is the true one. */
  public void forget(InodeId inode) {
    lock.lock();
    try {
      invalidate(inode);
      entries.remove(inode);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable Entry believed(InodeId inode) {
    Entry entry = entries.get(inode);
    boolean isBelieved =
        entry != null
            && entry.isBelieved
            && clock.nanos() - entry.askedNanos < AGE_NANOS_MAX
            && validity.holds(inode, entry.askedNanos);
    return isBelieved ? entry : null;
  }
}
