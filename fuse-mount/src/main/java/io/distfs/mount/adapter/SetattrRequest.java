package io.distfs.mount.adapter;

import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.AttributeChange.TimeChange;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a FUSE_SETATTR.
 *
 * @param valid which of them count: the FATTR_ bits of linux/fuse.h, which libfuse passes on
 */
public record SetattrRequest(
    int valid, int mode, int uid, int gid, long size, TimeChange atime, TimeChange mtime) {
  private static final int SET_MODE = 1;
  private static final int SET_UID = 1 << 1;
  private static final int SET_GID = 1 << 2;
  private static final int SET_SIZE = 1 << 3;
  private static final int SET_ATIME = 1 << 4;
  private static final int SET_MTIME = 1 << 5;
  private static final int SET_ATIME_NOW = 1 << 7;
  private static final int SET_MTIME_NOW = 1 << 8;

  private static final int PERMISSIONS = 07777;

  public AttributeChange change() {
    return new AttributeChange(
        has(SET_MODE) ? mode & PERMISSIONS : null,
        has(SET_UID) ? uid : null,
        has(SET_GID) ? gid : null,
        has(SET_SIZE) ? size : null,
        time(SET_ATIME_NOW, SET_ATIME, atime),
        time(SET_MTIME_NOW, SET_MTIME, mtime));
  }

  /** The kernel sets the "given" bit together with "now": "now" is looked at first. */
  private @Nullable TimeChange time(int now, int given, TimeChange time) {
    if (has(now)) {
      return new TimeChange.Now();
    }
    return has(given) ? time : null;
  }

  private boolean has(int bit) {
    return (valid & bit) != 0;
  }
}
