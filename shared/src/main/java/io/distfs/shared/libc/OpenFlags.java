package io.distfs.shared.libc;

/**
 * The flags of open(2) and of the {@code *at} calls, for system calls and as FUSE requests carry
 * them. From the kernel's asm-generic/fcntl.h and linux/fcntl.h; arm64 overrides three.
 */
public final class OpenFlags {
  static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");

  public static final int O_RDONLY = 0;
  public static final int O_WRONLY = 1;
  public static final int O_RDWR = 2;
  public static final int O_ACCMODE = 3;
  public static final int O_CREAT = 0100;
  public static final int O_EXCL = 0200;
  public static final int O_TRUNC = 01000;
  public static final int O_APPEND = 02000;
  public static final int O_NONBLOCK = 04000;

  /** O_SYNC has this bit too. */
  public static final int O_DSYNC = 010000;

  public static final int O_DIRECT = IS_ARM ? 0200000 : 040000;
  public static final int O_DIRECTORY = IS_ARM ? 040000 : 0200000;
  public static final int O_NOFOLLOW = IS_ARM ? 0100000 : 0400000;
  public static final int O_NOATIME = 01000000;
  public static final int O_CLOEXEC = 02000000;

  /** The bit that O_SYNC has beside O_DSYNC: attributes are to be durable as well. */
  public static final int O_SYNC_ONLY = 04000000;

  public static final int O_PATH = 010000000;

  /** The kernel adds it to the flags of the open that execve(2) makes. */
  public static final int FMODE_EXEC = 040;

  public static final int AT_FDCWD = -100;
  public static final int AT_EMPTY_PATH = 0x1000;
  static final int AT_STATX_DONT_SYNC = 0x4000;

  private OpenFlags() {}

  public static boolean isReadOnly(int flags) {
    return (flags & O_ACCMODE) == O_RDONLY;
  }

  public static boolean isWriteOnly(int flags) {
    return (flags & O_ACCMODE) == O_WRONLY;
  }

  /** Whether the open needs write permission. */
  public static boolean modifies(int flags) {
    return has(flags, O_ACCMODE | O_TRUNC);
  }

  /** Whether any of the wanted bits is set. */
  public static boolean has(int flags, int wanted) {
    return (flags & wanted) != 0;
  }
}
