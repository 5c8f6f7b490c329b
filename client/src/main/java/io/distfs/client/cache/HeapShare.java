package io.distfs.client.cache;

/**
 * Internal: the part of the heap that each metadata cache may fill. Together they take under half,
 * and those with a row per inode hold about equally many.
 */
public enum HeapShare {
  ATTRIBUTES(9),
  ENTRIES(16),
  COMPLETE_DIRECTORIES(20),
  NAME_HASHES(64),
  XATTRS(32),
  LEASES(24),
  CLOSED_FILES(10),
  PREFETCHED_MAPS(32),
  LISTING_INDEX(48);

  private final long bytes;

  HeapShare(int divisor) {
    this.bytes = Runtime.getRuntime().maxMemory() / divisor;
  }

  /** The share of this process's maximum heap. */
  public long bytes() {
    return bytes;
  }
}
