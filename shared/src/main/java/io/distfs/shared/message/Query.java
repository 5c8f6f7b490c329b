package io.distfs.shared.message;

import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A question to the namespace, answered by the leader under one read barrier with an {@link Answer}
 * or an errno. Immutable.
 */
public sealed interface Query {
  /** Greatest number of names in a path chain. */
  int CHAIN_MAX = 64;

  /** Greatest number of entries in one page of a directory. */
  int PAGE_MAX = 1024;

  /** Greatest number of directories asked for at once. */
  int DIRECTORIES_MAX = 64;

  /** The largest file whose attributes come with its map. It bounds the inline data. */
  int SMALL_FILE_BYTES_MAX = 64 << 10;

  /**
   * Walks names from a directory and reports each step; symlinks are not followed. Answer {@link
   * Answer.Chain}.
   *
   * @param names 1..{@link #CHAIN_MAX}
   * @param pageEntries also report up to this many entries, with attributes, of the directory that
   *     holds the last name, in name order from that name on and then from the first one; 0 for
   *     none, at most {@link #PAGE_MAX}
   * @param withMap also report the whole map of a small regular file at the end of the walk. Only
   *     from {@link FeatureLevel#SAFE_DEFAULTS} on
   */
  record Lookup(InodeId base, List<FileName> names, int pageEntries, boolean withMap)
      implements Query {
    public Lookup {
      names = List.copyOf(names);
    }

    public Lookup(InodeId base, List<FileName> names, int pageEntries) {
      this(base, names, pageEntries, false);
    }

    public Lookup withoutPage() {
      return new Lookup(base, names, 0, withMap);
    }
  }

  /**
   * stat: answer {@link Answer.Node}; ESTALE if the inode does not exist.
   *
   * @param withMap as in {@link Lookup}: the response for a small file is {@link Answer.Map}
   */
  record GetAttributes(InodeId inode, boolean withMap) implements Query {
    public GetAttributes(InodeId inode) {
      this(inode, false);
    }
  }

  /**
   * Entries of a directory behind a cookie, in cookie order. Answer {@link Answer.Listing}.
   *
   * @param cookie 0 from the start
   * @param withAttributes whether each entry shall carry its attributes
   */
  record ReadDirectory(InodeId directory, long cookie, int entriesMax, boolean withAttributes)
      implements Query {}

  /**
   * The first pages of several directories, with attributes: of as many from the first on as one
   * answer takes, and not past one that is refused. Answer {@link Answer.Listings}, or the refusal
   * of the first.
   *
   * @param directories 1..{@link #DIRECTORIES_MAX}
   */
  record ReadDirectories(List<InodeId> directories) implements Query {
    public ReadDirectories {
      directories = List.copyOf(directories);
    }
  }

  /**
   * A query whose response no caller needs yet. Under leases it neither recalls nor waits: the
   * leader omits whatever it cannot lease at once.
   */
  sealed interface Prefetch extends Query {
    /** The inodes to read, most urgent first. */
    List<InodeId> inodes();
  }

  /**
   * The whole maps of regular files and symlinks: {@link Answer.Maps}. Omits missing inodes, other
   * types, and files that exceed a limit.
   */
  record GetFileMaps(List<InodeId> inodes) implements Prefetch {
    /** Most inodes in one query. */
    public static final int INODES_MAX = 256;

    /** Most segments of one file. */
    public static final int SEGMENTS_MAX = 64;

    /** Most bytes of all maps in one response. */
    public static final int BYTES_MAX = 1 << 20;

    public GetFileMaps {
      inodes = List.copyOf(inodes);
    }
  }

  /**
   * The whole listings of up to {@link #DIRECTORIES_MAX} small directories: {@link
   * Answer.Listings}. Omits missing inodes, other types, and directories that exceed a limit.
   */
  record GetListings(List<InodeId> inodes) implements Prefetch {
    /** Most entries of one directory; a larger one is worth a round trip of its own. */
    public static final int ENTRIES_MAX = 256;

    public GetListings {
      inodes = List.copyOf(inodes);
    }
  }

  /** As {@link GetListings}, but only subdirectories come with attributes. */
  record GetNames(List<InodeId> inodes) implements Prefetch {
    public GetNames {
      inodes = List.copyOf(inodes);
    }
  }

  /**
   * The attributes of up to {@link #PAGE_MAX} inodes: {@link Answer.Maps}, each with an end of 0.
   * Omits missing inodes.
   */
  record GetInodes(List<InodeId> inodes) implements Prefetch {
    public GetInodes {
      inodes = List.copyOf(inodes);
    }
  }

  /** readlink: answer {@link Answer.Bytes}; EINVAL if not a symlink. */
  record ReadLink(InodeId inode) implements Query {}

  /** getxattr: answer {@link Answer.Bytes}; ENODATA. */
  record GetXattr(InodeId inode, ByteString name) implements Query {}

  /** listxattr: answer {@link Answer.Names}. */
  record ListXattrs(InodeId inode) implements Query {}

  /** Where a range of a regular file lies: answer {@link Answer.Map}. */
  record GetFileMap(InodeId inode, long offset, long length) implements Query {}

  /**
   * Whether data may be written there: what of these ranges has no space yet, neither data nor a
   * reservation, and how much space is left for such. Answer {@link Answer.Room}; ENOSPC if there
   * is room for these, but what is overwritten has to wait until the servers have deleted other
   * data: reserved space is not lent to it.
   *
   * @param ranges 1..{@link Mutation#SEGMENTS_MAX}
   */
  record RoomFor(InodeId inode, List<ByteRange> ranges) implements Query {
    public RoomFor {
      ranges = List.copyOf(ranges);
    }
  }

  /**
   * A page of a directory's named snapshots, oldest first: {@link Answer.Snapshots}. Takes no
   * lease.
   *
   * @param recursive whether to include those of all directories below
   * @param after only snapshots with a higher number
   */
  record ListSnapshots(InodeId directory, boolean recursive, long after) implements Query {}

  /** The named snapshots with greater numbers that may lack a mount's changes. */
  record ListIncompleteSnapshots(long after) implements Query {}

  /**
   * {@link Answer.Usage} with the inode's own usage, and statistics limited by the quotas above it.
   * An unknown inode has neither. Takes no lease and waits for no flush.
   */
  record GetUsage(InodeId inode) implements Query {}

  /** {@link Answer.Usage} with the next page of quotas, in key order; empty after the last. */
  record ListQuotas(SettingsOwner after) implements Query {}

  /**
   * {@link Answer.LostFiles} with the next page of files that have a block without a good replica.
   *
   * @param position of the previous page; empty at first
   */
  record ListLostFiles(ByteString position) implements Query {}

  /** As {@link ListQuotas}, with soft limits and paths: {@link Answer.Limits}. */
  record ListLimits(SettingsOwner after) implements Query {}

  /**
   * The quotas at and above a directory, innermost first: {@link Answer.Limits}.
   *
   * @param user adds the quotas of the directories below that this user owns, those of the user's
   *     groups, and the user's own usage
   */
  record GetLimits(InodeId directory, @Nullable Credentials user) implements Query {}

  /**
   * A page of what a user may see of one directory of the trash: {@link Answer.Trash}. EACCES
   * unless the user may reach it, and it holds removals from {@code base} or below. Takes no lease.
   *
   * @param base a live directory, which the user has reached
   * @param directory {@code base} itself lists the directories of the trash that stand for it
   * @param cookie 0 at first, then that of the previous page
   */
  record ListTrash(InodeId base, InodeId directory, long cookie, Credentials user)
      implements Query {}

  /** What compression and deduplication save: {@link Answer.Savings}. */
  record GetSavings() implements Query {}

  /**
   * The directories of a snapshot below which an inode may have changed before a later one: {@link
   * Answer.Changed}. E2BIG if a page would be too long, in a tree of extreme depth.
   *
   * @param older the root of the snapshot, and {@code newer} that of the later one, in either order
   * @param position empty at first, then that of the previous response
   */
  record ChangedDirectories(InodeId older, InodeId newer, ByteString position) implements Query {}

  /** The scope of the sender's key: {@link Answer.KeyScope}. ENODATA if it has none. */
  record GetScope() implements Query {}

  /** statfs: answer {@link Answer.Statistics}. */
  record StatFilesystem() implements Query {}

  /** Orphans with a sequence above this one, at most so many: answer {@link Answer.Orphans}. */
  record OrphansAfter(long orphanSequence, int countMax) implements Query {}

  /** The path of an inode by one of its names, for people: answer {@link Answer.Bytes}. */
  record GetPath(InodeId inode) implements Query {}

  /**
   * fcntl(2) F_GETLK: the lock with the lowest start that would keep this session from having this
   * lock. Answer {@link Answer.Lock}.
   */
  record FindLock(SessionId session, InodeId inode, FileLock lock) implements Query {}

  /** The settings in effect for an inode: {@link Answer.Settings}. Takes no lease. */
  record GetSettings(InodeId inode) implements Query {}

  /**
   * The first inline segments of a file, wherever they lie: {@link Answer.Map} with an end of 0.
   * Takes no lease; the content version tells whether the response is current.
   */
  record GetInlineData(InodeId inode) implements Query {}
}
