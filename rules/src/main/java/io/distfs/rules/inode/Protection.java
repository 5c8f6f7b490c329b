package io.distfs.rules.inode;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.InodeFlags;

/** What inode flags and the sticky bit forbid, for the state machine and for predictions. */
public final class Protection {
  private static final int STICKY = 01000;

  private Protection() {}

  /** Whether attributes may change and names may be removed: neither immutable nor append-only. */
  public static boolean isChangeable(int flags) {
    return (flags & (InodeFlags.IMMUTABLE | InodeFlags.APPEND_ONLY)) == 0;
  }

  /** Whether a directory may get new entries, or a file more data: not immutable. */
  public static boolean isAppendable(int flags) {
    return (flags & InodeFlags.IMMUTABLE) == 0;
  }

  /** In a sticky directory only root and the owner of either inode may remove an entry. */
  public static boolean stickyBitAllows(
      int directoryMode, int directoryUid, int targetUid, Credentials who) {
    return (directoryMode & STICKY) == 0
        || who.isRoot()
        || who.uid() == targetUid
        || who.uid() == directoryUid;
  }
}
