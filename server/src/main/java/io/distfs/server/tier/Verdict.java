package io.distfs.server.tier;

import io.distfs.rules.plan.FileWalk;
import io.distfs.shared.fs.StorageClass;
import org.jspecify.annotations.Nullable;

/**
 * What the files that share a block want done with it. Live files overrule snapshots; others have
 * no say. Not thread-safe.
 */
final class Verdict {
  private final StorageClass present;
  private @Nullable StorageClass warmest;
  private boolean hasLiveFile;
  private boolean isSelected;
  private boolean isCold = true;
  private boolean isTooCold;
  private boolean packs = true;

  Verdict(StorageClass present) {
    this.present = present;
  }

  void add(FileWalk.File file, Selection selection) {
    boolean isLive = file.role() == FileWalk.Role.LIVE;
    if (!isLive && (file.role() != FileWalk.Role.SNAPSHOT || hasLiveFile)) {
      return;
    }
    if (isLive && !hasLiveFile) {
      discardSnapshots();
    }
    StorageClass wanted = wish(file, present);
    warmest = warmest == null || isWarmer(wanted, warmest) ? wanted : warmest;
    hasLiveFile |= isLive;
    isSelected |= selection.includes(file);
    isCold &= selection.isCold(file);
    isTooCold |= selection.includes(file) && selection.isCold(file) && isWarmer(wanted, present);
    packs &= file.policy().packs();
  }

  private void discardSnapshots() {
    warmest = null;
    isSelected = false;
    isCold = true;
    isTooCold = false;
    packs = true;
  }

  /** A snapshot brings nothing back to replicas unless that class is set. */
  static StorageClass wish(FileWalk.File file, StorageClass present) {
    return file.role() == FileWalk.Role.LIVE || file.policy().hasClass()
        ? file.policy().storageClass()
        : present;
  }

  /**
   * A colder class waits for all files. A warmer one does not, or a busy neighbour would deny it
   * for ever.
   */
  boolean isDue() {
    return isTooCold || (isSelected && isCold);
  }

  boolean packs() {
    return packs;
  }

  StorageClass wanted() {
    return warmest == null ? present : warmest;
  }

  static boolean isWarmer(StorageClass one, StorageClass other) {
    return StorageClass.WARMEST_FIRST.compare(one, other) < 0;
  }
}
