package io.distfs.integration.fsx;

/** At least one byte of a file, which may lie beyond its end. */
record Range(long offset, int length) {
  /** The unit of offsets that are worth trying, and of O_DIRECT on any local filesystem. */
  static final int PAGE_BYTES = 4096;

  long end() {
    return offset + length;
  }

  boolean overlaps(Range other) {
    return offset < other.end() && other.offset < end();
  }

  /** The whole units that contain it. */
  Range alignedTo(int unitBytes) {
    long start = offset - offset % unitBytes;
    return new Range(start, (int) (Math.ceilDiv(end(), unitBytes) * unitBytes - start));
  }

  @Override
  public String toString() {
    return offset + ".." + end();
  }
}
