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

  /** By the leader: links removed inodes into the trash. */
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

  /** By the leader: the {@link Empty} request with this number is done. */
  record Emptied(long request) implements TrashChange {}
}
