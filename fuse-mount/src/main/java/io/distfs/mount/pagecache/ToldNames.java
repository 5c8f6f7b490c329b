package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.mount.pagecache.Beliefs.EntryResponse;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint.Entry;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leased inodes that the kernel has just received, and its dentries of them. Thread-safe.
 *
 * <p>Another mount's unlink or rename waits until those dentries have {@linkplain DentryExpiry
 * expired} or timed out. After a wait for the timeout, the kernel caches no dentries of files in
 * that directory for a minute.
 */
final class ToldNames {
  private static final long SUSPENDED_NANOS = 60_000_000_000L;
  private static final int SUSPENDED_MAX = 4096;

  /** Of one inode or renamed entry; a name counts once for each thread. More can only time out. */
  static final int DENTRIES_MAX = 64;

  private final long believedNanos;
  private final LongSupplier nanoClock;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** The one told longest ago comes first, and goes when nothing of it can be believed any more. */
  @GuardedBy("lock")
  private final LinkedHashMap<InodeId, Told> told = new LinkedHashMap<>();

  /** Where this mount has just renamed each entry to, the oldest first. */
  @GuardedBy("lock")
  private final LinkedHashMap<Entry, List<Dentry>> renamed = new LinkedHashMap<>();

  /** Until when the dentries of each directory's files are not cached. */
  @GuardedBy("lock")
  private final Map<InodeId, Long> suspended = new LruMap<>(SUSPENDED_MAX, LruMap.Use.ACCESS);

  /** Until then the kernel may cache any entry that a predecessor gave it. */
  @GuardedBy("lock")
  private long inheritedUntilNanos;

  /** When an inode was told last, and its dentries, the oldest first. */
  private record Told(long nanos, FileType type, List<Dentry> dentries) {}

  /**
   * A dentry, as one response has left it.
   *
   * @param name null if it is not known
   */
  record Dentry(InodeId parent, @Nullable FileName name, EntryResponse response, long untilNanos) {
    Entry entry() {
      return new Entry(parent, Objects.requireNonNull(name));
    }

    int thread() {
      return response.thread;
    }

    /** A thread applies one response before it gets the next. */
    private boolean supersedes(Dentry earlier) {
      return thread() == earlier.thread()
          && parent.equals(earlier.parent)
          && Objects.equals(name, earlier.name);
    }
  }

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

  /** A dentry for a response that is about to be sent. */
  Dentry dentry(InodeId parent, @Nullable FileName name, EntryResponse response) {
    response.countEntry();
    return new Dentry(parent, name, response, nanoClock.getAsLong() + believedNanos);
  }

  /**
   * An inode is about to be told.
   *
   * @param dentry null if the kernel is to cache none
   */
  void add(InodeId inode, FileType type, @Nullable Dentry dentry) {
    lock.lock();
    try {
      long now = nanoClock.getAsLong();
      Told before = told.remove(inode);
      List<Dentry> known = before == null ? List.of() : before.dentries;
      told.put(inode, new Told(now, type, dentry == null ? known : with(known, dentry, now)));
      Map.Entry<InodeId, Told> oldest = told.firstEntry();
      while (oldest != null && now - oldest.getValue().nanos > believedNanos) {
        told.pollFirstEntry();
        oldest = told.firstEntry();
      }
    } finally {
      lock.unlock();
    }
  }

  /** The kernel is about to move a dentry, which keeps its timeout. */
  void renamed(Entry from, Dentry to) {
    lock.lock();
    try {
      long now = nanoClock.getAsLong();
      renamed.putLast(from, with(renamed.getOrDefault(from, List.of()), to, now));
      while (!renamed.isEmpty() && leftNanos(renamed.firstEntry().getValue(), now) == 0) {
        renamed.pollFirstEntry();
      }
    } finally {
      lock.unlock();
    }
  }

  private List<Dentry> with(List<Dentry> known, Dentry added, long now) {
    List<Dentry> all = new ArrayList<>(known.size() + 1);
    for (Dentry one : known) {
      if (one.untilNanos - now > 0 && !added.supersedes(one)) {
        all.add(one);
      }
    }
    if (all.size() >= DENTRIES_MAX) {
      return List.of(new Dentry(added.parent, null, added.response, now + believedNanos));
    }
    all.add(added);
    return List.copyOf(all);
  }

  private static long leftNanos(List<Dentry> dentries, long now) {
    long left = 0;
    for (Dentry one : dentries) {
      left = Math.max(left, one.untilNanos - now);
    }
    return left;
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
      return Math.max(last == null ? 0 : leftNanos(last.dentries, now), inheritedUntilNanos - now);
    } finally {
      lock.unlock();
    }
  }

  /** The valid dentries of an inode, with every name that a rename may have given them since. */
  List<Dentry> dentries(InodeId inode) {
    lock.lock();
    try {
      long now = nanoClock.getAsLong();
      Told last = told.get(inode);
      List<Dentry> all = new ArrayList<>(last == null ? List.of() : last.dentries);
      all.removeIf(one -> one.untilNanos - now <= 0);
      Set<Entry> followed = new HashSet<>();
      for (int i = 0; i < all.size(); i++) {
        Dentry one = all.get(i);
        if (all.size() > 2 * DENTRIES_MAX) {
          return List.of(new Dentry(one.parent, null, one.response, one.untilNanos));
        }
        if (one.name != null && followed.add(one.entry())) {
          all.addAll(renamed.getOrDefault(one.entry(), List.of()));
        }
      }
      return List.copyOf(all);
    } finally {
      lock.unlock();
    }
  }

  /** The kernel has expired these dentries. Returns whether the inode has no other. */
  boolean expired(InodeId inode, List<Dentry> expired) {
    lock.lock();
    try {
      if (!expired.containsAll(dentries(inode))) {
        return false; // one was renamed meanwhile, and the expiry may have missed it
      }
      told.computeIfPresent(inode, (_, last) -> new Told(last.nanos, last.type, List.of()));
      return waitNanos(inode) == 0;
    } finally {
      lock.unlock();
    }
  }

  /** A removal has to wait for the dentries of an inode. The next one beside them should not. */
  void suspendParents(InodeId inode) {
    lock.lock();
    try {
      Told last = told.get(inode);
      if (last != null && last.type != FileType.DIRECTORY) {
        for (Dentry one : dentries(inode)) {
          suspended.put(one.parent, nanoClock.getAsLong() + SUSPENDED_NANOS);
        }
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
