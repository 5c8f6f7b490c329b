package io.distfs.server.store;

/**
 * Has the memtables written out while little changes. Left to itself RocksDB does so when they are
 * full, which is in the middle of a burst, and takes a tenth of the processors from it. Confined to
 * one thread.
 */
final class FlushPace {
  /** Less is not worth files of its own; the rest is room for the next burst. */
  private static final int SHARE_MIN = 8;

  /** From one look to the next: times of access, or a program that syncs each small file. */
  private static final long PAUSE_BYTES_MAX = 1 << 20;

  private final long bytesMin;
  private long lastBytes;

  FlushPace(long memtableBytes) {
    this.bytesMin = memtableBytes / SHARE_MIN;
  }

  /** Whether to flush now; to be asked about once a second. */
  boolean isDue(long unwrittenBytes) {
    long grownBytes = unwrittenBytes - lastBytes;
    lastBytes = unwrittenBytes;
    // What has shrunk was flushed meanwhile, and does not tell how much has come.
    return unwrittenBytes >= bytesMin && grownBytes >= 0 && grownBytes <= PAUSE_BYTES_MAX;
  }
}
