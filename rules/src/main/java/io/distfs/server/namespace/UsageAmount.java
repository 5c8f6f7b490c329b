package io.distfs.server.namespace;

/** Allocated bytes and inodes, or a difference of them. */
record UsageAmount(long bytes, long files) {
  static final UsageAmount ZERO = new UsageAmount(0, 0);

  /** What an inode itself takes. */
  static UsageAmount of(Inode inode) {
    return new UsageAmount(inode.allocatedBytes, 1);
  }

  UsageAmount plus(UsageAmount other) {
    return new UsageAmount(bytes + other.bytes, files + other.files);
  }

  UsageAmount negated() {
    return new UsageAmount(-bytes, -files);
  }

  boolean isZero() {
    return bytes == 0 && files == 0;
  }
}
