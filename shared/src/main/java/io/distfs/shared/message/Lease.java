package io.distfs.shared.message;

import io.distfs.shared.id.InodeId;

/**
 * What a session may believe of an inode without asking, until it is told to drop it, or its
 * generation ends. It covers attributes and extended attributes; of a directory also its names, and
 * which names do not exist; of a file its content; of a symlink its target. Immutable.
 *
 * @param namedMillis with {@link Kind#WRITE}: how long others may still believe a name of it that
 *     they no longer have a lease of; else 0
 * @param number nonzero only from servers of version 0.1.0, which let a client release such a lease
 *     without a recall; ignored
 */
public record Lease(InodeId inode, Kind kind, int namedMillis, long number) {
  /** Greatest number in one answer: a walk, and a page of a directory with its attributes. */
  public static final int LEASES_MAX = 2048;

  /** How much. */
  public enum Kind {
    /** No lease, but the name by which it was found holds for a second from the question on. */
    NAME,
    /** Nobody changes it without having it dropped first. */
    READ,
    /** And nobody looks at it without having it shared first: it may be changed here alone. */
    WRITE
  }

  /** One that is kept until it is recalled. */
  public Lease(InodeId inode, Kind kind, int namedMillis) {
    this(inode, kind, namedMillis, 0);
  }

  /** One without a past. */
  public Lease(InodeId inode, Kind kind) {
    this(inode, kind, 0);
  }

  /** One to read that has a number. */
  public static Lease lent(InodeId directory, long number) {
    return new Lease(directory, Kind.READ, 0, number);
  }
}
