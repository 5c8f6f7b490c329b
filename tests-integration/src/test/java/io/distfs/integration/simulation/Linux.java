package io.distfs.integration.simulation;

/** The kernels whose page cache is simulated, by what differs in their {@code fs/fuse/file.c}. */
enum Linux {
  V6_1(false, false),
  V7_3(true, true),
  /** libfuse 2 cannot negotiate FUSE_DIRECT_IO_ALLOW_MMAP, so read-write appends use the pages. */
  V7_3_WITH_LIBFUSE(true, false);

  /** A write or fallocate beyond the cached size zeroes the pages from there on. */
  final boolean zeroesExtensions;

  /** The pages of a failed write stay up to date. */
  final boolean keepsRefusedBytes;

  /** Every failed read of a page is EIO to the program. */
  final boolean hidesReadErrors;

  /** A write that bypasses the page cache invalidates its pages. */
  final boolean invalidatesDirectWrites;

  final boolean mapsUncached;

  Linux(boolean isRecent, boolean mapsUncached) {
    this.zeroesExtensions = isRecent;
    this.keepsRefusedBytes = isRecent;
    this.hidesReadErrors = isRecent;
    this.invalidatesDirectWrites = isRecent;
    this.mapsUncached = mapsUncached;
  }
}
