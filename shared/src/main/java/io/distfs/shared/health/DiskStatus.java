package io.distfs.shared.health;

import java.util.Locale;

/**
 * One disk of a server. Immutable.
 *
 * @param detail cause and remedy of a fault, or the progress of a drain; may be empty
 * @param usedBytes 0 for a missing disk, like {@code totalBytes}
 */
public record DiskStatus(String path, State state, String detail, long usedBytes, long totalBytes) {
  /** Most disks in a server's configuration. */
  public static final int DISKS_MAX = 32;

  /** The name is what goes over the wire. */
  public enum State {
    OK,
    DRAINING,
    FAILING,
    MISSING;

    /** As commands and metrics show it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A sentence about the disk, which belongs to the server of that name. */
  public String describe(String server) {
    return "disk %s of %s is %s%s"
        .formatted(path, server, state.word(), detail.isEmpty() ? "" : ": " + detail);
  }
}
