package io.distfs.shared.message;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.util.List;

/**
 * A change to the trash. Internal. Immutable.
 *
 * <p>The leader plans on a state that may change before the commit. So it names the directories
 * whose leases it has recalled, and the state machine skips whatever would depend on another.
 */
public sealed interface TrashChange {
  /** Greatest number of inodes that one command moves or purges. */
  int ITEMS_MAX = 256;

  /** Greatest number of directories that one command names. */
  int DIRECTORIES_MAX = 2_048;

  /** Greatest number of inodes, and of names, that an {@link Arrive} changes. */
  int CHANGED_MAX = 4_096;

  /**
   * By the leader: brings removals into the trash. A step that would change anything else is
   * skipped.
   *
   * @param inodes the existing inodes that the steps change
   * @param names the entries that they move or remove
   */
  record Arrive(List<Step> steps, List<InodeId> inodes, List<Footprint.Entry> names)
      implements TrashChange {
    public Arrive {
      steps = List.copyOf(steps);
      inodes = List.copyOf(inodes);
      names = List.copyOf(names);
    }
  }

  /**
   * One step of an {@link Arrive}.
   *
   * @param inode the inode for {@link Kind#ENTER} and {@link Kind#RECOUNT}; otherwise the directory
   *     of the removal
   * @param run for {@link Kind#RECOUNT} the count to replace, or 0 if the state machine counts
   * @param number the inode for {@link Kind#GATHER}; the new count for {@link Kind#RECOUNT}; the
   *     former cookie of a hard link
   */
  record Step(Kind kind, InodeId inode, long run, long number) {
    /** What a step does. The order is part of the format. */
    public enum Kind {
      /** An inode that has lost its last name enters the trash. */
      ENTER,
      /** An entry that came before its directory was removed moves into that directory's tree. */
      GATHER,
      /** A hard link returns in the tree of its removed directory, or is forgotten. */
      LINK,
      /** A hard link enters the trash, because all other links of its file are there. */
      LAST_LINK,
      /** A file's links in the trash are counted again, because a directory has left it. */
      RECOUNT
    }
  }

  /** By the leader, below feature level 15: links removed inodes into the trash. */
  record Move(List<InodeId> removed, List<InodeId> directories) implements TrashChange {
    public Move {
      removed = List.copyOf(removed);
      directories = List.copyOf(directories);
    }
  }

  /**
   * By the leader: removes entries of the trash for good, children before their directory.
   *
   * @param directories all those above the entries, up to the trash's root. A mount may have moved
   *     one of them out of the trash, and not committed that yet
   */
  record Purge(List<Item> items, List<InodeId> directories) implements TrashChange {
    public Purge {
      items = List.copyOf(items);
      directories = List.copyOf(directories);
    }
  }

  /** A directory entry, and the inode that it must still refer to. */
  record Item(InodeId directory, FileName name, InodeId inode) {}

  /**
   * By a session: has the leader purge what was removed at least this long ago. EBUSY while it
   * works on an earlier request.
   */
  record Empty(long olderThanSeconds) implements TrashChange {
    /** The name of the activity that {@code distfs status} shows until the request is done. */
    public static final String ACTIVITY = "emptying";
  }

  /**
   * As {@link Empty}, for one user's files that were removed at or below one directory.
   *
   * @param owner the user's ID, as an unsigned number
   */
  record EmptyPart(long olderThanSeconds, InodeId directory, long owner) implements TrashChange {}

  /** By the leader: the {@link Empty} request with this number is done. */
  record Emptied(long request) implements TrashChange {}
}
