package io.distfs.integration.fsx;

import static io.distfs.integration.fsx.Range.PAGE_BYTES;

import java.nio.file.Path;

/** The files of a round. */
enum FileKind {
  /** Most calls meet in its last page. */
  SMALL(4 * PAGE_BYTES, false),

  /** Moves between inline data and blocks, at 64 KiB. */
  MEDIUM(40 * PAGE_BYTES, false),

  /** Three of the kernel's readahead windows, and several blocks. */
  LARGE(12 << 20, false),

  /** Its writes can be refused, and are never written behind. */
  LIMITED(24 * PAGE_BYTES, true);

  private final int sizeMax;
  private final boolean hasQuota;

  FileKind(int sizeMax, boolean hasQuota) {
    this.sizeMax = sizeMax;
    this.hasQuota = hasQuota;
  }

  /** Where the caller of a round sets a quota of {@link Ballast#QUOTA_BYTES}. */
  static Path quotaDirectory(Path directory) {
    return directory.resolve("quota");
  }

  int sizeMax() {
    return sizeMax;
  }

  boolean hasQuota() {
    return hasQuota;
  }

  Path path(Path directory, long seed) {
    return (hasQuota ? quotaDirectory(directory) : directory).resolve(name() + "-" + seed);
  }
}
