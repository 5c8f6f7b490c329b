package io.distfs.rules.row;

/** Allocated bytes and inodes, or a difference of them. */
public record UsageAmount(long bytes, long files) {
  public static final UsageAmount ZERO = new UsageAmount(0, 0);

  /** What an inode itself takes. */
  public static UsageAmount of(Inode inode) {
    return new UsageAmount(inode.allocatedBytes, 1);
  }

  public UsageAmount plus(UsageAmount other) {
    return new UsageAmount(bytes + other.bytes, files + other.files);
  }

  public UsageAmount negated() {
    return new UsageAmount(-bytes, -files);
  }

  public boolean isZero() {
    return bytes == 0 && files == 0;
  }
}
