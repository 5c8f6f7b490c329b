package io.distfs.client.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.runtime.Scheduler;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Which names are free in directories that others change too. Who makes a file there asks for the
 * directory's attributes, then for the name. A new name has a greater cookie than all before it: so
 * the first question can bring the names that have come since the last time, and the second one is
 * answered here. Bounded. Thread-safe.
 *
 * <p>A name is one bit, by its hash, that is never taken out: no order of outcomes can make one
 * look free that is not. A name that was removed, or shares its bit, is asked for.
 *
 * @deprecated unused by the client; kept for programs built against version 0.1.0
 */
@Deprecated
public final class FollowedDirectories {
  /** Most names that come with one question; a large directory takes several. */
  public static final int PAGE_ENTRIES = 128;

  static final int DIRECTORIES_MAX = 64;

  /** So a directory takes 32 KiB. */
  private static final int HASH_BITS = 18;

  /** By then a fifth of the free names look taken, and it is begun anew. */
  static final int NAMES_MAX = 1 << 16;

  /** A free name that is looked for pays for two pages; from the third on they are asked for. */
  private static final int CREDIT_OF_NAME = 2;

  private static final int CREDIT_MIN = 5;
  private static final int CREDIT_MAX = 12;

  /**
   * Where names are only made and removed again, the cookie stays behind, and the server passes
   * over more of what is gone each time. So after some empty pages none is asked for for 256 names.
   */
  private static final int EMPTY_PAGES_MAX = 3;

  private static final int CREDIT_OF_REST = -256 * CREDIT_OF_NAME;

  /** With a third mount, the lease of who asks ahead would be in the way of that one. */
  private static final int NAMES_OF_ROUND = 2;

  private static final int ROUNDS_MIN = 4;

  private final Validity validity;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** The one not used for longest comes first, and goes first. */
  @GuardedBy("lock")
  private final LinkedHashMap<InodeId, Directory> directories =
      new LinkedHashMap<>(16, 0.75f, true);

  private static final class Directory {
    int credit;
    int names;
    int emptyPages;

    /** So many pages in a row had the names of one round: an own one, and one of another mount. */
    int rounds;

    /** All names up to this one have their bits. */
    long cookie;

    /** From the first question on. */
    @Nullable BitSet taken;

    /** When a page was asked for that was the last one. */
    @Nullable Long askedNanos;
  }

  /** Where a question is to begin. Its answer is nothing to a directory that was begun anew. */
  public static final class Place {
    private final Directory directory;
    private final BitSet taken;
    private final long cookie;

    private Place(Directory directory, BitSet taken) {
      this.directory = directory;
      this.taken = taken;
      this.cookie = directory.cookie;
    }

    public long cookie() {
      return cookie;
    }
  }

  public FollowedDirectories(Validity validity) {
    this.validity = validity;
  }

  /** A server was asked for a name that the directory does not have. */
  public void missed(InodeId inode) {
    lock.lock();
    try {
      earn(directories.computeIfAbsent(inode, _ -> new Directory()));
      if (directories.size() > DIRECTORIES_MAX) {
        directories.pollFirstEntry();
      }
    } finally {
      lock.unlock();
    }
  }

  private static void earn(Directory directory) {
    directory.credit = Math.min(CREDIT_MAX, directory.credit + CREDIT_OF_NAME);
  }

  /** An inode is about to be asked for; null unless names are worth asking for with it. */
  public @Nullable Place next(InodeId inode) {
    lock.lock();
    try {
      Directory directory = directories.get(inode);
      if (directory == null || directory.credit < CREDIT_MIN) {
        return null;
      }
      directory.credit--;
      if (directory.taken == null) {
        directory.taken = new BitSet(1 << HASH_BITS);
      }
      return new Place(directory, directory.taken);
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #next} after an own change, if one other mount is likely to make the next name. */
  public @Nullable Place nextIfTakingTurns(InodeId inode) {
    lock.lock();
    try {
      Directory directory = directories.get(inode);
      return directory != null && directory.rounds == ROUNDS_MIN ? next(inode) : null;
    } finally {
      lock.unlock();
    }
  }

  /** The entries behind a place were asked for at that time. */
  public void listed(Place from, Answer.Listing page, long askedNanos) {
    lock.lock();
    try {
      Directory directory = from.directory;
      for (DirectoryEntry entry : page.entries()) {
        from.taken.set(bit(entry.name()));
        directory.cookie = Math.max(directory.cookie, entry.cookie());
      }
      if (page.end()) {
        directory.askedNanos = askedNanos;
      }
      boolean isRound = page.entries().size() == NAMES_OF_ROUND;
      directory.rounds = isRound ? Math.min(ROUNDS_MIN, directory.rounds + 1) : 0;
      directory.emptyPages = page.entries().isEmpty() ? directory.emptyPages + 1 : 0;
      if (directory.emptyPages >= EMPTY_PAGES_MAX) {
        directory.credit = CREDIT_OF_REST;
      }
      directory.names += page.entries().size();
      if (directory.names > NAMES_MAX) {
        directories.remove(page.directory().inode(), directory);
      }
    } finally {
      lock.unlock();
    }
  }

  /** An own change made a name. One from before the first question comes with the answers. */
  public void added(InodeId parent, FileName name) {
    lock.lock();
    try {
      Directory directory = directories.get(parent);
      if (directory != null && directory.taken != null) {
        directory.taken.set(bit(name));
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether it is certain that the directory has no such name. */
  public boolean isAbsent(InodeId parent, FileName name) {
    lock.lock();
    try {
      Directory directory = directories.get(parent);
      if (directory == null
          || directory.taken == null
          || directory.askedNanos == null
          || directory.taken.get(bit(name))
          || !validity.holds(parent, directory.askedNanos)) {
        return false;
      }
      earn(directory);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Nothing is known of the directory any more. */
  public void forget(InodeId inode) {
    lock.lock();
    try {
      directories.remove(inode);
    } finally {
      lock.unlock();
    }
  }

  /** Nothing is known of any directory any more. */
  public void forgetAll() {
    lock.lock();
    try {
      directories.clear();
    } finally {
      lock.unlock();
    }
  }

  private static int bit(FileName name) {
    return (name.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - HASH_BITS);
  }
}
