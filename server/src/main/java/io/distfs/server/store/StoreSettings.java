package io.distfs.server.store;

/**
 * How much memory the state store may take outside the heap. Immutable.
 *
 * @param cacheBytes blocks, indexes and filters read from disk, of all tables together; they also
 *     get what the memtables do not use
 * @param memtableBytes changes not yet written to disk, of all tables together, or {@link #AUTO};
 *     up to twice as much for the moment a flush takes
 */
public record StoreSettings(long cacheBytes, long memtableBytes) {
  /** Memtables of a size that suits the disk. */
  public static final long AUTO = 0;

  /** For a small machine, and for a store that is read only once. */
  public static final StoreSettings DEFAULT = new StoreSettings(64L << 20, AUTO);

  /** Least of each: below it every read and write goes to disk. */
  private static final long BYTES_MIN = 1L << 20;

  private static final long AUTO_BYTES_MIN = 32L << 20;

  /** A source tree fits, and what a build makes and removes again is never written. */
  private static final long AUTO_BYTES_MAX = 128L << 20;

  /** An eighth of the quarter that blocks leave free on a small disk: a flush has to fit there. */
  private static final int DISK_SHARE = 32;

  public StoreSettings {
    if (cacheBytes < BYTES_MIN || (memtableBytes != AUTO && memtableBytes < BYTES_MIN)) {
      throw new IllegalArgumentException(
          "cache of " + cacheBytes + " and memtables of " + memtableBytes + " bytes, want 1 MiB");
    }
  }

  /** The size of the memtables on a filesystem of so many bytes. */
  long memtableBytesOn(long diskBytes) {
    return memtableBytes == AUTO
        ? Math.clamp(diskBytes / DISK_SHARE, AUTO_BYTES_MIN, AUTO_BYTES_MAX)
        : memtableBytes;
  }
}
