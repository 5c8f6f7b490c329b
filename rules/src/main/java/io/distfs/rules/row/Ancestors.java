package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The directories that the climbs of one query or log entry have read, so that a request with many
 * entries reads the way to the root once. Not thread-safe.
 */
public final class Ancestors {
  /** About 300 bytes each. No eviction: a longer climb would displace all that the next needs. */
  private static final int DIRECTORIES_MAX = Limits.RENAME_DEPTH_MAX + 1024;

  private final Map<InodeId, Inode> directories = new HashMap<>();

  @Nullable Inode get(InodeId id, Records records) {
    Inode inode = directories.get(id);
    if (inode == null) {
      inode = records.inode(id);
      if (inode != null && inode.isDirectory() && directories.size() < DIRECTORIES_MAX) {
        directories.put(id, inode);
      }
    }
    return inode;
  }

  /** The row of an inode has changed. */
  public void invalidate(InodeId id) {
    directories.remove(id);
  }

  /** Changes of rows were undone. */
  public void clear() {
    directories.clear();
  }
}
