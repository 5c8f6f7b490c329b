package io.distfs.shared.fs;

/**
 * The two versions of an inode. A change by a user adds 1. Packing adds {@link #PACK_STEP}: caches
 * must see a new version, while diffs, backups and the st_ino in snapshots must not. Stateless.
 */
public final class Versions {
  /** Above the bits that {@link io.distfs.shared.id.InodeNumbers} uses. */
  public static final long PACK_STEP = 1L << 32;

  private Versions() {}

  /** How many changes by users a version counts. */
  public static long changes(long version) {
    return version % PACK_STEP;
  }

  /** Whether nothing but packing lies between two versions of one inode. */
  public static boolean areEquivalent(long one, long other) {
    return (one - other) % PACK_STEP == 0;
  }
}
