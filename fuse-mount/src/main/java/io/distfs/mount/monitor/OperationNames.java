package io.distfs.mount.monitor;

/** The names of FUSE requests in metrics and diagnoses, by the opcodes of linux/fuse.h. */
final class OperationNames {
  /** Above every opcode that has a name. */
  static final int OPCODE_LIMIT = 64;

  private OperationNames() {}

  /** "other" for requests that the mount does not implement. */
  static String of(int opcode) {
    return switch (opcode) {
      case 1 -> "lookup";
      case 3, 52 -> "getattr";
      case 4 -> "setattr";
      case 5 -> "readlink";
      case 6 -> "symlink";
      case 8 -> "mknod";
      case 9 -> "mkdir";
      case 10 -> "unlink";
      case 11 -> "rmdir";
      case 12, 45 -> "rename";
      case 13 -> "link";
      case 14 -> "open";
      case 15 -> "read";
      case 16 -> "write";
      case 17 -> "statfs";
      case 18 -> "release";
      case 20 -> "fsync";
      case 21 -> "setxattr";
      case 22 -> "getxattr";
      case 23 -> "listxattr";
      case 24 -> "removexattr";
      case 25 -> "flush";
      case 27 -> "opendir";
      case 28, 44 -> "readdir";
      case 29 -> "releasedir";
      case 30 -> "fsyncdir";
      case 31 -> "getlk";
      case 32, 33 -> "setlk";
      case 35 -> "create";
      case 39 -> "ioctl";
      case 43 -> "fallocate";
      case 46 -> "lseek";
      case 47, 53 -> "copy_file_range";
      case 50 -> "syncfs";
      case 51 -> "tmpfile";
      default -> "other";
    };
  }

  /** False for FORGET, INIT, INTERRUPT, DESTROY and BATCH_FORGET, which no program calls. */
  static boolean isCall(int opcode) {
    return switch (opcode) {
      case 2, 26, 36, 38, 42 -> false;
      default -> opcode < OPCODE_LIMIT;
    };
  }
}
