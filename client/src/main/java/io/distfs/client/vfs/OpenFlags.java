package io.distfs.client.vfs;

import io.distfs.shared.fs.InodeFlags;

/** Flags of open(2) as Linux numbers them on x86-64 and arm64 (asm-generic/fcntl.h). */
final class OpenFlags {
  static final int ACCESS_MODE = 3;
  static final int READ_ONLY = 0;
  static final int WRITE_ONLY = 1;
  static final int READ_WRITE = 2;
  static final int EXCLUSIVE = 0200;
  static final int TRUNCATE = 01000;
  static final int APPEND = 02000;
  static final int NO_ACCESS_TIME = 01000000;

  private OpenFlags() {}

  /** Whether the flags of an inode forbid an open, as the kernel's {@code may_open} has it. */
  static boolean isForbidden(int openFlags, int inodeFlags) {
    int forbidding =
        has(openFlags, APPEND)
            ? InodeFlags.IMMUTABLE
            : InodeFlags.IMMUTABLE | InodeFlags.APPEND_ONLY;
    return (openFlags & ACCESS_MODE) != READ_ONLY && has(inodeFlags, forbidding);
  }

  static boolean has(int flags, int flag) {
    return (flags & flag) != 0;
  }
}
