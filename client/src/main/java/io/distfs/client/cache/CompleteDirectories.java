package io.distfs.client.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Directories of which every name is known, so that a name not among them does not exist: ones this
 * client just made, or has listed under a lease. Bounded. Thread-safe.
 *
 * <p>Unpacking an archive asks for each new name before it makes it; here those questions are
 * answered without a server. Knowledge lasts as long as {@link Validity} says from the last proof
 * that nobody else changed the directory, and each own change brings such a proof: the directory's
 * version, counted up by one per change, is then exactly the last one known plus one. A gap means
 * another client, and the knowledge runs out. Where it has run out with time, the version tells
 * whether it still holds: one question for all names.
 *
 * <p>A directory can be listed from here while all its names have their cookies. The servers count
 * those up, one for each new name. So they are foreseen in a directory that was made here, until a
 * name comes whose place in the order of changes is not known.
 */
public final class CompleteDirectories {

  /** Greatest number of names of one directory. */
  public static final int NAMES_MAX = 1 << 16;

  /** Heap of an entry without the bytes of its name. */
  static final int ENTRY_BYTES = 144;

  private static final int DIRECTORY_BYTES = 320;
  private static final int AHEAD_MAX = 64;
  private static final long NO_COOKIE = 0;

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Validity validity;
  private final long bytesMax;

  /** The one not asked about or changed for longest comes first, and goes first. */
  @GuardedBy("lock")
  private final LinkedHashMap<InodeId, Directory> directories =
      new LinkedHashMap<>(16, 0.75f, true);

  /** Heap of the entries of all directories. */
  @GuardedBy("lock")
  private long entryBytes;

  private static final class Directory {
    final Map<FileName, DirectoryEntry> names = new LinkedHashMap<>();

    /** The one above, while all names have their cookies; else null. */
    @Nullable InodeId parent;

    /** A listing does not tell it: the newest names may be gone. */
    long nextCookie = NO_COOKIE;

    /** Versions seen beyond the next one: outcomes of own commands can overtake each other. */
    final TreeSet<Long> ahead = new TreeSet<>();

    long version;
    long askedNanos;

    /** A name that is replaced keeps its cookie. */
    long cookieFor(FileName name) {
      DirectoryEntry replaced = names.get(name);
      if (replaced != null) {
        return replaced.cookie();
      }
      return nextCookie == NO_COOKIE ? NO_COOKIE : nextCookie++;
    }
  }

  public CompleteDirectories(Validity validity) {
    this(validity, HeapShare.COMPLETE_DIRECTORIES.bytes());
  }

  CompleteDirectories(Validity validity, long bytesMax) {
    this.validity = validity;
    this.bytesMax = bytesMax;
  }

  /** This client made the directory, which is empty. */
  public void made(Attributes attributes, InodeId parent, long askedNanos) {
    lock.lock();
    try {
      begin(attributes, parent, askedNanos).nextCookie = DirectoryEntry.FIRST_COOKIE;
      makeRoom();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private Directory begin(Attributes attributes, InodeId parent, long askedNanos) {
    Directory directory = new Directory();
    directory.parent = parent;
    directory.version = attributes.version();
    directory.askedNanos = askedNanos;
    drop(attributes.inode());
    directories.put(attributes.inode(), directory);
    return directory;
  }

  /**
   * All entries of a directory were asked for at that time.
   *
   * @param isUnchanged whether no own change has come since; asked while none can come here
   */
  public void listed(Answer.Listing listing, long askedNanos, BooleanSupplier isUnchanged) {
    lock.lock();
    try {
      if (!isUnchanged.getAsBoolean()) {
        return;
      }
      Directory directory = begin(listing.directory(), listing.parent(), askedNanos);
      for (DirectoryEntry one : listing.entries()) {
        directory.names.put(one.name(), one.withoutAttributes());
        entryBytes += bytesOf(one.name());
      }
      makeRoom();
    } finally {
      lock.unlock();
    }
  }

  /** Internal: entries without attributes, and whether they are the last. */
  public record Page(List<DirectoryEntry> entries, InodeId parent, boolean end) {}

  /** Internal: the entries after a cookie; null if the directory cannot be listed from here. */
  public @Nullable Page page(InodeId inode, long cookie, int countMax) {
    lock.lock();
    try {
      Directory directory = directories.get(inode);
      InodeId parent = parent(inode);
      if (directory == null || parent == null) {
        return null;
      }
      List<DirectoryEntry> entries = new ArrayList<>();
      for (DirectoryEntry entry : directory.names.values()) {
        if (entry.cookie() > cookie) {
          if (entries.size() == countMax) {
            return new Page(entries, parent, false);
          }
          entries.add(entry);
        }
      }
      return new Page(entries, parent, true);
    } finally {
      lock.unlock();
    }
  }

  /** The directory above one that can be listed from here; else null. */
  public @Nullable InodeId parent(InodeId inode) {
    lock.lock();
    try {
      Directory directory = directories.get(inode);
      return directory != null && validity.holds(inode, directory.askedNanos)
          ? directory.parent
          : null;
    } finally {
      lock.unlock();
    }
  }

  /**
   * An own change gave a directory a name in this parent.
   *
   * @param isInOrder as for {@link #added}; else another parent than before is asked for again, as
   *     the outcomes of two moves can overtake each other
   */
  public void moved(InodeId inode, InodeId parent, boolean isInOrder) {
    lock.lock();
    try {
      Directory directory = directories.get(inode);
      if (directory != null && directory.parent != null && !parent.equals(directory.parent)) {
        directory.parent = isInOrder ? parent : null;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether it is certain that the directory has no entries. */
  public boolean isEmpty(InodeId inode) {
    lock.lock();
    try {
      Directory directory = directories.get(inode);
      return directory != null
          && directory.names.isEmpty()
          && validity.holds(inode, directory.askedNanos);
    } finally {
      lock.unlock();
    }
  }

  /** What is known of a name. */
  public enum Absence {
    /** It certainly does not exist. */
    CERTAIN,
    /** It did not exist when the directory was last known: {@link #isStillAbsent} tells of now. */
    OUTDATED,
    /** It exists, or nothing is known. */
    UNKNOWN
  }

  /** Whether the name does not exist in the directory. */
  public Absence absence(InodeId parent, FileName name) {
    lock.lock();
    try {
      Directory directory = directories.get(parent);
      if (directory == null || directory.names.containsKey(name)) {
        return Absence.UNKNOWN;
      }
      return validity.holds(parent, directory.askedNanos) ? Absence.CERTAIN : Absence.OUTDATED;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether a name does not exist in a directory as a server told it, asked at that time. If the
   * directory has changed, all that was known of it is forgotten.
   */
  public boolean isStillAbsent(Attributes parent, FileName name, long askedNanos) {
    lock.lock();
    try {
      Directory directory = directories.get(parent.inode());
      if (directory == null) {
        return false;
      }
      if (parent.version() != directory.version || !directory.ahead.isEmpty()) {
        drop(parent.inode());
        return false;
      }
      directory.askedNanos = askedNanos;
      return !directory.names.containsKey(name);
    } finally {
      lock.unlock();
    }
  }

  /**
   * This client has added a directory entry.
   *
   * @param isInOrder whether the servers will apply such changes in the order of these calls
   */
  public void added(
      InodeId parent, FileName name, InodeId inode, FileType type, boolean isInOrder) {
    lock.lock();
    try {
      Directory directory = directories.get(parent);
      if (directory == null) {
        return;
      }
      long cookie = isInOrder ? directory.cookieFor(name) : NO_COOKIE;
      if (cookie == NO_COOKIE) {
        directory.parent = null;
      }
      if (directory.names.put(name, new DirectoryEntry(name, cookie, inode, type, null)) == null) {
        entryBytes += bytesOf(name);
      }
      if (directory.names.size() > NAMES_MAX) {
        drop(parent);
      }
      makeRoom();
    } finally {
      lock.unlock();
    }
  }

  /** An own change removed the name. */
  public void removed(InodeId parent, FileName name) {
    lock.lock();
    try {
      Directory directory = directories.get(parent);
      if (directory != null && directory.names.remove(name) != null) {
        entryBytes -= bytesOf(name);
      }
    } finally {
      lock.unlock();
    }
  }

  /** The directory after an own command sent at that time. */
  public void changed(Attributes attributes, long askedNanos) {
    lock.lock();
    try {
      Directory directory = directories.get(attributes.inode());
      if (directory == null) {
        return;
      }
      if (attributes.version() > directory.version) {
        directory.ahead.add(attributes.version());
      }
      boolean proven = false;
      while (!directory.ahead.isEmpty() && directory.ahead.first() == directory.version + 1) {
        directory.version++;
        directory.ahead.pollFirst();
        proven = true;
      }
      if (proven && directory.ahead.isEmpty()) {
        directory.askedNanos = askedNanos;
      }
      if (directory.ahead.size() > AHEAD_MAX) {
        directory.ahead.pollLast(); // the gap stays, and a lease needs no proof
      }
    } finally {
      lock.unlock();
    }
  }

  /** Nothing is known of the directory any more. */
  public void forget(InodeId inode) {
    lock.lock();
    try {
      drop(inode);
    } finally {
      lock.unlock();
    }
  }

  /** Nothing is known of any directory any more. */
  public void forgetAll() {
    lock.lock();
    try {
      directories.clear();
      entryBytes = 0;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void drop(InodeId inode) {
    Directory dropped = directories.remove(inode);
    if (dropped != null) {
      for (FileName name : dropped.names.keySet()) {
        entryBytes -= bytesOf(name);
      }
    }
  }

  @GuardedBy("lock")
  private void makeRoom() {
    while (entryBytes + (long) DIRECTORY_BYTES * directories.size() > bytesMax) {
      drop(directories.firstEntry().getKey());
    }
  }

  private static int bytesOf(FileName name) {
    return ENTRY_BYTES + name.length();
  }
}
