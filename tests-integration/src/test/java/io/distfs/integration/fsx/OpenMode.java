package io.distfs.integration.fsx;

import io.distfs.integration.syscall.Flags;

/** The flags of a descriptor. A mount caches differently for each. */
enum OpenMode {
  O_RDWR(Flags.O_RDWR),
  O_RDONLY(Flags.O_RDONLY),
  O_APPEND(Flags.O_WRONLY | Flags.O_APPEND),
  O_DIRECT(Flags.O_RDWR | Flags.O_DIRECT);

  private final int flags;

  OpenMode(int flags) {
    this.flags = flags;
  }

  int flags() {
    return flags;
  }
}
