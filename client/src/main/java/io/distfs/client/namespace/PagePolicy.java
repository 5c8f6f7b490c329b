package io.distfs.client.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * How many neighbours to fetch along with a name that is looked up: none at first, many while one
 * name after the other of a directory is asked for and found. Names that do not exist are a program
 * making files, for which a page would be fetched in vain each time. Bounded. Thread-safe.
 *
 * <p>A program that went through one directory goes through the next: then its first name brings a
 * page along too. Each page is on trial: one is in vain when fewer than two names of it are looked
 * up besides the one asked for. Then the directory's next name brings none, and a few in vain in a
 * row end those of first names.
 *
 * <p>A page leases entries that other mounts may be changing. So two patterns are no walk: repeated
 * lookups of the same few names, and paths through a few subdirectories.
 */
final class PagePolicy {
  /** First page and largest page. */
  static final int ENTRIES_MIN = 128;

  static final int ENTRIES_MAX = 512;

  private static final int STREAK_MIN = 2;
  private static final int STREAK_MAX = 16;
  private static final int DIRECTORIES_MAX = 1024;

  /** Names of a page that have to be used for it to have been worth its while. */
  private static final int USED_MIN = 2;

  /** Most that is on credit: so many pages in vain, one after the other, end it. */
  private static final int CREDIT_MAX = 3;

  private static final int RECENT_NAMES_MAX = 4;

  private static final long NONE = 0;

  /** The lookups that the leader has served in one directory. */
  private static final class History {
    final Queue<FileName> recent = new ArrayDeque<>(RECENT_NAMES_MAX);
    int streak;

    /** Records a name that was found; false if it is a repetition. */
    boolean add(FileName name) {
      if (recent.contains(name)) {
        return false;
      }
      if (recent.size() == RECENT_NAMES_MAX) {
        recent.remove();
      }
      return recent.add(name);
    }
  }

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final LruMap<InodeId, History> histories =
      new LruMap<>(DIRECTORIES_MAX, LruMap.Use.INSERTION);

  /** How many pages may be fetched at the first name of a directory. */
  @GuardedBy("lock")
  private int credit;

  /** The directory whose page was asked for last. */
  private volatile long onTrial = NONE;

  /** The name that its page came along with. */
  private volatile @Nullable FileName asked;

  /** Other names of it looked up since. */
  private final AtomicInteger used = new AtomicInteger();

  @GuardedBy("lock")
  private boolean arrived;

  @GuardedBy("lock")
  private boolean ofFirstName;

  /** Where the last lookup found a subdirectory that may only be a step of a path. */
  @GuardedBy("lock")
  private @Nullable History passedThrough;

  /** How many entries to ask for along with a name of the directory, which is not known. */
  int entries(InodeId directory, FileName name) {
    lock.lock();
    try {
      if (directory.value() == onTrial && !arrived) {
        return 0; // its page is under way
      }
      History history = histories.get(directory);
      if (history != null && history.recent.contains(name)) {
        return 0;
      }
      endTrial(directory, history);
      int entries = history == null ? (credit > 0 ? ENTRIES_MIN : 0) : entries(history.streak);
      if (entries > 0) {
        used.set(0);
        asked = name;
        arrived = false;
        ofFirstName = history == null;
        onTrial = directory.value();
      }
      return entries;
    } finally {
      lock.unlock();
    }
  }

  private static int entries(int streak) {
    return streak < STREAK_MIN
        ? 0
        : Math.min(ENTRIES_MAX, ENTRIES_MIN << Math.min(8, streak - STREAK_MIN));
  }

  @GuardedBy("lock")
  private void endTrial(InodeId next, @Nullable History history) {
    if (onTrial != NONE && arrived) {
      boolean inVain = used.get() < USED_MIN;
      if (ofFirstName) {
        credit = inVain ? credit - 1 : CREDIT_MAX;
      }
      if (inVain && next.value() == onTrial && history != null) {
        history.streak = 0;
      }
    }
    onTrial = NONE;
  }

  /** A name of the directory was asked for; the type is null if it was not found. */
  void answered(InodeId directory, FileName name, @Nullable FileType type) {
    lock.lock();
    try {
      History history = Objects.requireNonNullElseGet(histories.get(directory), History::new);
      histories.putLast(directory, history);
      if (passedThrough != null && passedThrough != history) {
        passedThrough.streak = Math.max(0, passedThrough.streak - 1);
      }
      passedThrough = null;
      if (type == null) {
        history.streak = 0;
      } else {
        found(history, name, type);
      }
      arrived |= directory.value() == onTrial;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void found(History history, FileName name, FileType type) {
    boolean mayBeStep = type == FileType.DIRECTORY && history.recent.size() < RECENT_NAMES_MAX;
    if (history.add(name)) {
      history.streak = Math.min(STREAK_MAX, history.streak + 1);
      passedThrough = mayBeStep ? history : null;
      if (history.streak == STREAK_MIN + (mayBeStep ? 1 : 0)) {
        credit = CREDIT_MAX;
      }
    }
  }

  /** A name of the directory was looked up and known. */
  void known(InodeId directory, FileName name) {
    if (directory.value() == onTrial && !Objects.equals(name, asked)) {
      used.incrementAndGet();
    }
  }
}
