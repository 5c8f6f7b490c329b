package io.distfs.integration.harness;

/**
 * How a mount loses contact with its servers for a while, as shell commands. Run both from one
 * process: a new one first closes the test's open files, and would wait for the mount.
 */
public enum Interruption {
  PAUSE,

  /** Needs a private network, and a mount made by {@link TestMount#inGroup} in {@link #GROUP}. */
  PARTITION;

  /** The group whose packets a partition drops. */
  public static final int GROUP = 4242;

  /** The command that begins it. */
  public String begin(TestMount mount) {
    return this == PAUSE
        ? "kill -STOP " + mount.pid()
        : """
          nft 'add table inet cut
          add chain inet cut out { type filter hook output priority 0; }
          add rule inet cut out meta skgid %d drop'\
          """
            .formatted(GROUP);
  }

  /** The command that ends it. */
  public String end(TestMount mount) {
    return this == PAUSE ? "kill -CONT " + mount.pid() : "nft delete table inet cut";
  }
}
