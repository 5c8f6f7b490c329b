package io.distfs.server.tier;

import io.distfs.server.namespace.FileWalk;

/**
 * What the files that share a block want done with it. Live files overrule snapshots; others have
 * no say. Not thread-safe.
 */
final class Verdict {
  private boolean hasLiveFile;
  private boolean hasFile;
  private boolean isSelected;
  private boolean isCold = true;
  private boolean packs = true;

  void add(FileWalk.File file, Selection selection) {
    boolean isLive = file.role() == FileWalk.Role.LIVE;
    // A walk meets all live files before the first snapshot.
    if (isLive || (file.role() == FileWalk.Role.SNAPSHOT && !hasLiveFile)) {
      hasLiveFile |= isLive;
      hasFile = true;
      isSelected |= selection.includes(file);
      isCold &= selection.isCold(file);
      packs &= file.policy().packs();
    }
  }

  /** Whether the block may be touched now. */
  boolean isDue() {
    return hasFile && isSelected && isCold;
  }

  boolean packs() {
    return packs;
  }
}
