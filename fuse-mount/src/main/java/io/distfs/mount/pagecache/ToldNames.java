package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * What the kernel was just told of inodes under leases, together with names that lead to them.
 * Names that it believes nobody can take back: who removes or replaces what was just used here
 * waits for them. But only once: for a minute after that, names of files are not to be believed.
 * Thread-safe.
 */
final class ToldNames {
  private static final long SPARED_NANOS = 60_000_000_000L;

  private final long believedNanos;
  private final LongSupplier nanoClock;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** The one told longest ago comes first, and goes when nothing of it can be believed any more. */
  @GuardedBy("lock")
  private final LinkedHashMap<InodeId, Told> told = new LinkedHashMap<>();

  /** Until then names of files are not to be believed. */
  @GuardedBy("lock")
  private long sparedUntilNanos;

  /** Until then the kernel may cache any entry that a predecessor gave it. */
  @GuardedBy("lock")
  private long inheritedUntilNanos;

  /** When an inode was told last, and until when a name of it may be believed. */
  private record Told(long nanos, long namedUntilNanos) {}

  /**
   * None yet.
   *
   * @param believedNanos how long the kernel believes a name at most, its own clock counted in
   */
  ToldNames(long believedNanos, LongSupplier nanoClock) {
    this.believedNanos = believedNanos;
    this.nanoClock = nanoClock;
    this.sparedUntilNanos = nanoClock.getAsLong();
    this.inheritedUntilNanos = sparedUntilNanos;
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
   * @param isNamed whether the name that led there may be believed
   */
  void add(InodeId inode, boolean isNamed) {
    lock.lock();
    try {
      long now = nanoClock.getAsLong();
      Told before = told.remove(inode);
      long known = before == null ? now : before.namedUntilNanos;
      told.put(inode, new Told(now, isNamed ? now + believedNanos : known));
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
      if (left > 0) {
        sparedUntilNanos = now + SPARED_NANOS;
      }
      return Math.max(left, inheritedUntilNanos - now);
    } finally {
      lock.unlock();
    }
  }

  /** Whether the name of something of that type may be believed now. */
  boolean isBelieved(FileType type) {
    lock.lock();
    try {
      return type == FileType.DIRECTORY || nanoClock.getAsLong() - sparedUntilNanos >= 0;
    } finally {
      lock.unlock();
    }
  }
}
