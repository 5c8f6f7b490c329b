package io.distfs.mount.adapter;

import io.distfs.shared.libc.RawFile;

/** The flags of open(2), as FUSE requests carry them; from asm-generic/fcntl.h. */
public final class OpenFlags {
  public static final int O_APPEND = 02000;

  /** O_SYNC has this bit too. */
  public static final int O_DSYNC = 010000;

  /** The bit that O_SYNC has beside O_DSYNC: attributes are to be durable as well. */
  public static final int O_SYNC_ONLY = 04000000;

  public static final int O_CREAT = 0100;
  public static final int O_TRUNC = 01000;
  public static final int O_DIRECT = RawFile.O_DIRECT;

  private static final int O_ACCMODE = 3;
  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;

  private OpenFlags() {}

  public static boolean isReadOnly(int flags) {
    return (flags & O_ACCMODE) == O_RDONLY;
  }

  public static boolean isWriteOnly(int flags) {
    return (flags & O_ACCMODE) == O_WRONLY;
  }

  /** Whether any of the wanted bits is set. */
  public static boolean has(int flags, int wanted) {
    return (flags & wanted) != 0;
  }
}
