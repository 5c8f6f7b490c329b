package io.distfs.shared.message;

import io.distfs.shared.Supported;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The answer to a {@link Query}. Immutable. */
public sealed interface Answer {
  /** The query was refused. */
  record Refused(Errno errno) implements Answer {}

  /**
   * How far a walk came.
   *
   * @param steps attributes of each name that was found, in order
   * @param stop {@link Errno#OK} if all names were found; else why the walk ended after the last
   *     step (ENOENT, ENOTDIR)
   * @param page entries of the last directory reached, each with its attributes
   * @param map the whole map of the last step, if the query asked for it and the file is small
   */
  record Chain(List<Attributes> steps, Errno stop, List<DirectoryEntry> page, @Nullable FileMap map)
      implements Answer {
    public Chain {
      steps = List.copyOf(steps);
      page = List.copyOf(page);
    }

    public Chain(List<Attributes> steps, Errno stop, List<DirectoryEntry> page) {
      this(steps, stop, page, null);
    }

    public Chain withMap(FileMap file) {
      return new Chain(steps, stop, page, file);
    }
  }

  /** One inode. */
  record Node(Attributes attributes) implements Answer {}

  /**
   * A page of a directory.
   *
   * @param directory the directory's own attributes
   * @param parent inode of the directory above (the root's is the root): ".."
   * @param end whether nothing follows the last entry
   */
  record Listing(Attributes directory, InodeId parent, List<DirectoryEntry> entries, boolean end)
      implements Answer {
    public Listing {
      entries = List.copyOf(entries);
    }
  }

  /** A response about several inodes, each part of which stands alone. */
  sealed interface Divisible extends Answer {
    /** The same without the maps, listings and attributes of all other inodes. */
    Answer retain(Predicate<InodeId> isKept);
  }

  /** Whole file maps. That of a symlink has the target as its one inline segment. */
  record Maps(List<FileMap> maps) implements Divisible {
    public Maps {
      maps = List.copyOf(maps);
    }

    /** The inodes that the maps describe. */
    public List<InodeId> inodes() {
      return maps.stream().map(map -> map.attributes().inode()).toList();
    }

    @Override
    public Maps retain(Predicate<InodeId> isKept) {
      return new Maps(maps.stream().filter(map -> isKept.test(map.attributes().inode())).toList());
    }
  }

  /** Pages of several directories, in the order in which they were asked for. */
  record Listings(List<Listing> listings) implements Divisible {
    public Listings {
      listings = List.copyOf(listings);
    }

    @Override
    public Listings retain(Predicate<InodeId> isKept) {
      return new Listings(
          listings.stream()
              .filter(listing -> isKept.test(listing.directory().inode()))
              .map(listing -> retainAttributes(listing, isKept))
              .toList());
    }

    private static Listing retainAttributes(Listing listing, Predicate<InodeId> isKept) {
      List<DirectoryEntry> entries =
          listing.entries().stream()
              .map(entry -> isKept.test(entry.inode()) ? entry : entry.withoutAttributes())
              .toList();
      return new Listing(listing.directory(), listing.parent(), entries, listing.end());
    }
  }

  /** A link target, a value, a path. */
  record Bytes(ByteString bytes) implements Answer {}

  /**
   * A page of files with lost data. It may be empty before the end, and repeat a file.
   *
   * @param position from which to go on; empty at the end
   */
  record LostFiles(List<ByteString> paths, ByteString position) implements Answer {
    /** Most paths in one page. */
    public static final int PATHS_MAX = 64;

    public LostFiles {
      paths = List.copyOf(paths);
    }
  }

  /** Names of extended attributes. */
  record Names(List<ByteString> names) implements Answer {
    public Names {
      names = List.copyOf(names);
    }
  }

  /** Where data lies. */
  record Map(FileMap map) implements Answer {}

  /**
   * Room for data.
   *
   * @param spareBytes nobody has reserved; {@link Long#MAX_VALUE} if the leader does not know yet
   * @param newBytes of the ranges asked about have no space yet
   */
  record Room(long spareBytes, long newBytes, boolean hasSettings) implements Answer {
    /** Of a filesystem without any settings, where writers need not query them. */
    public Room(long spareBytes, long newBytes) {
      this(spareBytes, newBytes, false);
    }
  }

  /** Bytes saved in one replica, and blocks that wait to be checked for duplicates. */
  @Supported
  record Savings(long compressionBytes, long dedupBytes, long dedupPendingBlocks)
      implements Answer {
    /** Neither feature is in use. */
    public static final Savings NONE = new Savings(0, 0, 0);
  }

  /** A page of snapshots that may lack changes, in the order of their numbers. */
  record IncompleteSnapshots(List<Entry> page) implements Answer {
    /** Each entry can have 8 KiB of names. */
    public static final int PAGE_MAX = 64;

    public IncompleteSnapshots {
      page = List.copyOf(page);
    }

    /** The mounts that had not flushed when a snapshot was taken. */
    public record Entry(long snapshot, List<AwaitedMount> unflushed) {
      public Entry {
        unflushed = List.copyOf(unflushed);
      }
    }
  }

  /**
   * Snapshots, and the background work on them in the whole filesystem.
   *
   * @param page the last one unless it has {@link Query#PAGE_MAX} elements
   * @param deleting deleted snapshots whose space is not all freed yet
   * @param indexedPercent progress of {@link Mutation.IndexLinks}; 100 once snapshots can be taken
   */
  record Snapshots(List<SnapshotInfo> page, int deleting, int indexedPercent) implements Answer {
    public Snapshots {
      page = List.copyOf(page);
    }
  }

  /**
   * A page of {@link Query.ChangedDirectories}; pages may overlap.
   *
   * @param directories their live IDs
   * @param position from which to go on; empty at the end
   */
  record Changed(List<InodeId> directories, ByteString position) implements Answer {
    /** Most directories in one page. */
    public static final int DIRECTORIES_MAX = 65_535;

    public Changed {
      directories = List.copyOf(directories);
    }
  }

  /** Quotas with their soft limits. */
  record Limits(List<QuotaStatus> quotas) implements Answer {
    public Limits {
      quotas = List.copyOf(quotas);
    }
  }

  /**
   * A page of {@link Query.ListTrash}.
   *
   * @param cookie from which to go on; 0 at the end
   * @param root the inode number of the trash's root; 0 if there is none
   * @param isEmptying whether a request to empty the trash is open
   * @param pending removals in the whole filesystem that have not arrived
   */
  record Trash(List<TrashEntry> entries, long cookie, long root, boolean isEmptying, long pending)
      implements Answer {
    /** Most entries in one page, which then fits into an extended attribute. */
    public static final int ENTRIES_MAX = 100;

    public Trash {
      entries = List.copyOf(entries);
    }
  }

  /** The response to {@link Query.GetScope}. */
  record KeyScope(Scope scope) implements Answer {}

  /** Space and inodes. */
  record Statistics(FilesystemStatistics statistics) implements Answer {}

  /**
   * Orphans in order.
   *
   * @param upTo the sequence the answer speaks up to
   */
  record Orphans(List<InodeId> inodes, long upTo) implements Answer {
    public Orphans {
      inodes = List.copyOf(inodes);
    }
  }

  /** A lock that is in the way, or null if none is. */
  record Lock(@Nullable HeldLock holder) implements Answer {}

  /** The response to {@link Query.GetSettings}. */
  record Settings(EffectiveSettings settings) implements Answer {}

  /**
   * Usage and quotas.
   *
   * @param inodesToCount about how many are missing from the totals; 0 only when these are exact
   */
  record Usage(
      FilesystemStatistics statistics, boolean isEnabled, long inodesToCount, List<Quota> quotas)
      implements Answer {
    /** Greatest number of quotas in one response. */
    public static final int QUOTAS_MAX = 1024;

    public Usage {
      quotas = List.copyOf(quotas);
    }
  }
}
