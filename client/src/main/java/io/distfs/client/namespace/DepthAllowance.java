package io.distfs.client.namespace;

import io.distfs.rules.inode.NewNode;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;

/**
 * Limits how deep directories are nested by write-behind. Only the servers know the depth, and they
 * can enforce its limit only on a synchronous mkdir. Confined to the lock of {@code WriteBehind}.
 */
final class DepthAllowance {
  private static final int DIRECTORIES_MAX = 4096;

  /** For a predicted directory, its distance from the nearest ancestor that was not predicted. */
  private final LruMap<InodeId, Integer> levels = new LruMap<>(DIRECTORIES_MAX, LruMap.Use.ACCESS);

  /** Whether a creation may be written behind. */
  boolean admits(Mutation creation) {
    return !(creation instanceof Mutation.MakeNode make && isDirectory(make))
        || levels.getOrDefault(make.parent(), 0) < NewNode.LEVELS_AHEAD_MAX;
  }

  void created(Mutation creation) {
    if (creation instanceof Mutation.MakeNode make && isDirectory(make)) {
      levels.put(make.inode(), levels.getOrDefault(make.parent(), 0) + 1);
    }
  }

  private static boolean isDirectory(Mutation.MakeNode make) {
    return FileType.ofMode(make.mode()) == FileType.DIRECTORY;
  }
}
