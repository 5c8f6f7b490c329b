package io.distfs.server.repair;

/** Bytes copied a second, since copies began to follow each other. Not thread-safe. */
final class Speed {
  /** After a pause of this length counting begins anew. */
  private static final long PAUSE_NANOS = 30_000_000_000L;

  private static final double NANOS_PER_SECOND = 1e9;

  private long begunNanos;
  private long lastNanos;
  private long bytes;

  /** So many bytes came, in a copy that was ordered at {@code begun}. */
  void copied(long count, long begun, long ended) {
    if (bytes == 0 || ended - lastNanos > PAUSE_NANOS) {
      begunNanos = begun;
      bytes = 0;
    }
    bytes += count;
    lastNanos = ended;
  }

  /** 0 if nothing is copied. */
  long bytesPerSecond(long now) {
    if (bytes == 0 || now - lastNanos > PAUSE_NANOS) {
      return 0;
    }
    return Math.round(bytes * NANOS_PER_SECOND / Math.max(1, now - begunNanos));
  }

  /** The rate of the latest run of copies, however long ago; 0 if there was none. */
  long lastBytesPerSecond() {
    return bytesPerSecond(lastNanos);
  }
}
