package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the kernel was just told of inodes under leases, together with names that lead to them.
 * Names that it believes nobody can take back: who removes or replaces what was just used here
 * waits for them. But only once: for a minute after that, the kernel caches no dentries of files in
 * that directory. Thread-safe.
 */
final class ToldNames {
  private static final long SUSPENDED_NANOS = 60_000_000_000L;
  private static final int SUSPENDED_MAX = 4096;

  private final long believedNanos;
  private final LongSupplier nanoClock;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** The one told longest ago comes first, and goes when nothing of it can be believed any more. */
  @GuardedBy("lock")
  private final LinkedHashMap<InodeId, Told> told = new LinkedHashMap<>();

  /** Until when the dentries of each directory's files are not cached. */
  @GuardedBy("lock")
  private final Map<InodeId, Long> suspended = new LruMap<>(SUSPENDED_MAX, LruMap.Use.ACCESS);

  /** Until then the kernel may cache any entry that a predecessor gave it. */
  @GuardedBy("lock")
  private long inheritedUntilNanos;

  /** When an inode was told last, and until when a name of it may be believed. */
  private record Told(long nanos, long namedUntilNanos, @Nullable InodeId parent) {}

  /**
   * None yet.
   *
   * @param believedNanos how long the kernel believes a name at most, its own clock counted in
   */
  ToldNames(long believedNanos, LongSupplier nanoClock) {
    this.believedNanos = believedNanos;
    this.nanoClock = nanoClock;
    this.inheritedUntilNanos = nanoClock.getAsLong();
  }

  /** Takes every entry for cached, for so long. */
  void inherit(long nanos) {
    lock.lock();
    try {
      inheritedUntilNanos = nanoClock.getAsLong() + nanos;
    } finally {
      lock.unlock();
    }
  }

  /**
   * An inode is about to be told.
   *
   * @param parent of the dentry that the kernel may cache; null if there is none
   */
  void add(InodeId inode, @Nullable InodeId parent) {
    lock.lock();
    try {
      long now = nanoClock.getAsLong();
      Told before = told.remove(inode);
      if (parent == null && before != null) {
        told.put(inode, new Told(now, before.namedUntilNanos, before.parent));
      } else {
        told.put(inode, new Told(now, parent == null ? now : now + believedNanos, parent));
      }
      Map.Entry<InodeId, Told> oldest = told.firstEntry();
      while (oldest != null && now - oldest.getValue().nanos > believedNanos) {
        told.pollFirstEntry();
        oldest = told.firstEntry();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether an inode was told so lately that it may still be on its way into the kernel. */
  boolean isFresh(InodeId inode) {
    lock.lock();
    try {
      Told last = told.get(inode);
      return last != null && nanoClock.getAsLong() - last.nanos <= believedNanos;
    } finally {
      lock.unlock();
    }
  }

  /** For how long somebody who takes a name from an inode has to wait; 0 if none is believed. */
  long waitNanos(InodeId inode) {
    lock.lock();
    try {
      long now = nanoClock.getAsLong();
      Told last = told.get(inode);
      long left = last == null ? 0 : Math.max(0, last.namedUntilNanos - now);
      return Math.max(left, inheritedUntilNanos - now);
    } finally {
      lock.unlock();
    }
  }

  /** A removal has to wait for a dentry of this inode. The next in its directory should not. */
  void suspendParent(InodeId inode) {
    lock.lock();
    try {
      Told last = told.get(inode);
      if (last != null && last.parent != null) {
        suspended.put(last.parent, nanoClock.getAsLong() + SUSPENDED_NANOS);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether the kernel may now cache a dentry of that type in the directory. */
  boolean admitsCaching(InodeId parent, FileType type) {
    lock.lock();
    try {
      Long until = suspended.get(parent);
      return type == FileType.DIRECTORY || until == null || nanoClock.getAsLong() - until >= 0;
    } finally {
      lock.unlock();
    }
  }
}
