package io.distfs.server.tier;

import io.distfs.rules.plan.FileWalk;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import org.jspecify.annotations.Nullable;

/**
 * The files that one pass works on. Immutable.
 *
 * @param top a file, or a directory with all below it
 * @param now the time against which ages are measured
 * @param forcedUpTo selected files with a ctime up to this are cold whatever their settings; null
 *     for none
 */
record Selection(InodeId top, Timestamp now, @Nullable Timestamp forcedUpTo) {
  boolean includes(FileWalk.File file) {
    return file.policy().isSelected() || SnapshotIds.live(file.inode()).equals(top);
  }

  boolean isCold(FileWalk.File file) {
    return coldAt(file).compareTo(now) <= 0
        || (forcedUpTo != null && includes(file) && file.ctime().compareTo(forcedUpTo) <= 0);
  }

  /** The first whole second at which a file is cold. */
  static long coldSeconds(FileWalk.File file) {
    return coldAt(file).seconds() + 1;
  }

  private static Timestamp coldAt(FileWalk.File file) {
    return new Timestamp(
        file.ctime().seconds() + file.policy().afterSeconds(), file.ctime().nanos());
  }
}
