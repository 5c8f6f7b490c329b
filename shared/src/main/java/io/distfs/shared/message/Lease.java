package io.distfs.shared.message;

import io.distfs.shared.id.InodeId;

/**
 * What a session may believe of an inode without asking, until it is told to drop it, or its
 * generation ends. It covers attributes and extended attributes; of a directory also its names, and
 * which names do not exist; of a file its content; of a symlink its target. Immutable.
 *
 * @param namedMillis with {@link Kind#WRITE}: how long others may still believe a name of it that
 *     they no longer have a lease of; else 0
 */
public record Lease(InodeId inode, Kind kind, int namedMillis) {
  /** Greatest number in one answer: a walk, and a page of a directory with its attributes. */
  public static final int LEASES_MAX = 2048;

  /** How much. */
  public enum Kind {
    /** Nobody changes it without having it dropped first. */
    READ,
    /** And nobody looks at it without having it shared first: it may be changed here alone. */
    WRITE
  }

  /** One without a past. */
  public Lease(InodeId inode, Kind kind) {
    this(inode, kind, 0);
  }
}
