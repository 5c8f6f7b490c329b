package io.distfs.client.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.runtime.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Which inode a name in a directory leads to, or that it does not exist; believed for a while.
 * Bounded as a {@link BoundedMap}. Thread-safe.
 *
 * <p>Own changes enter at once. An answer to a question that was sent before an own change in the
 * same directory is not taken: it may be older. That is what {@link #stamp} is for.
 */
public final class NameCache {

  /** Heap of an entry without the bytes of its name. */
  private static final int ENTRY_BYTES = 168;

  private static final int STAMPS = 1 << 12;

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Validity validity;
  private final AtomicIntegerArray stamps = new AtomicIntegerArray(STAMPS);

  @GuardedBy("lock")
  private final BoundedMap<Key, Entry> entries =
      new BoundedMap<>(HeapShare.ENTRIES.bytes(), (key, _) -> ENTRY_BYTES + key.name.length());

  private record Key(InodeId parent, FileName name) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && key.parent.equals(parent) && key.name.equals(name);
    }

    @Override
    public int hashCode() {
      return 31 * parent.hashCode() + name.hashCode();
    }
  }

  /** Grows when nothing known before may be believed any more. */
  @GuardedBy("lock")
  private int epoch;

  /** The epoch of what is not believed any more. */
  private static final int OVER = -1;

  private record Entry(@Nullable InodeId inode, long askedNanos, int epoch) {}

  /** What is known of a name. */
  public sealed interface Known {
    /** It leads there. */
    record Found(InodeId inode) implements Known {}

    /** It does not exist. */
    record Absent() implements Known {}

    /** Ask. */
    record Unknown() implements Known {}
  }

  private static final Known ABSENT = new Known.Absent();
  private static final Known UNKNOWN = new Known.Unknown();

  public NameCache(Validity validity) {
    this.validity = validity;
  }

  /** What is known of a name now. */
  public Known get(InodeId parent, FileName name) {
    lock.lock();
    try {
      Entry entry = entries.get(new Key(parent, name));
      if (entry == null || entry.epoch != epoch || !validity.holds(parent, entry.askedNanos)) {
        return UNKNOWN;
      }
      return entry.inode == null ? ABSENT : new Known.Found(entry.inode);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Where the name led when it was last heard of, however long ago. One that nobody has heard of is
   * absent, as long as none had to be forgotten to make room.
   */
  public Known last(InodeId parent, FileName name) {
    lock.lock();
    try {
      Entry entry = entries.get(new Key(parent, name));
      if (entry == null) {
        return entries.hasEvicted() ? UNKNOWN : ABSENT;
      }
      return entry.inode == null ? ABSENT : new Known.Found(entry.inode);
    } finally {
      lock.unlock();
    }
  }

  /** The last known directory entry of each inode, in a new map. */
  public Map<InodeId, Footprint.Entry> entriesByInode() {
    Map<InodeId, Footprint.Entry> names = new HashMap<>();
    lock.lock();
    try {
      entries.forEach(
          (key, entry) -> {
            if (entry.inode != null) {
              names.put(entry.inode, new Footprint.Entry(key.parent, key.name));
            }
          });
    } finally {
      lock.unlock();
    }
    return names;
  }

  /** Grows with every own change in the directory; to be read before asking. */
  public int stamp(InodeId parent) {
    return stamps.get(index(parent));
  }

  /** Whether names of the directory, asked for at that time with that stamp, still count. */
  public boolean isBelieved(InodeId parent, int stamp, long askedNanos) {
    return stamp(parent) == stamp && validity.holds(parent, askedNanos);
  }

  /** Takes what was answered to a question sent when the stamp was this. Null: no such name. */
  public void learn(
      InodeId parent, FileName name, @Nullable InodeId inode, int stamp, long askedNanos) {
    lock.lock();
    try {
      if (stamps.get(index(parent)) == stamp) {
        put(new Key(parent, name), inode, askedNanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Internal: as {@link #learn} for a page; prefetched entries are evicted first. */
  public void learnAll(
      InodeId parent, List<DirectoryEntry> page, int stamp, long askedNanos, boolean isPrefetched) {
    lock.lock();
    try {
      if (stamps.get(index(parent)) == stamp) {
        for (DirectoryEntry one : page) {
          entries.put(
              new Key(parent, one.name()), new Entry(one.inode(), askedNanos, epoch), isPrefetched);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Internal: a caller has listed these entries, so they no longer count as prefetched. */
  public void promote(InodeId parent, List<DirectoryEntry> page) {
    lock.lock();
    try {
      page.forEach(one -> entries.promote(new Key(parent, one.name())));
    } finally {
      lock.unlock();
    }
  }

  /** An own change sent at that time made the name lead there, or with null removed it. */
  public void change(InodeId parent, FileName name, @Nullable InodeId inode, long askedNanos) {
    lock.lock();
    try {
      stamps.incrementAndGet(index(parent));
      put(new Key(parent, name), inode, askedNanos);
    } finally {
      lock.unlock();
    }
  }

  /** What is known of the name is not believed any more. */
  public void forget(InodeId parent, FileName name) {
    lock.lock();
    try {
      stamps.incrementAndGet(index(parent));
      entries.update(
          new Key(parent, name), entry -> new Entry(entry.inode, entry.askedNanos, OVER));
    } finally {
      lock.unlock();
    }
  }

  /** Nothing known of any name is believed any more, nor learned from questions under way. */
  public void forgetAll() {
    lock.lock();
    try {
      for (int i = 0; i < STAMPS; i++) {
        stamps.incrementAndGet(i);
      }
      epoch++;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void put(Key key, @Nullable InodeId inode, long askedNanos) {
    entries.put(key, new Entry(inode, askedNanos, epoch), false);
  }

  private static int index(InodeId parent) {
    return (int) ((parent.value() * 0x9E3779B97F4A7C15L) >>> 52) & (STAMPS - 1);
  }
}
