package io.distfs.rules.row;

import io.distfs.rules.inode.TakenName;
import io.distfs.shared.message.Footprint;

/** The named maxima of the replicated state. Part of the rules: equal on every server. */
public final class Limits {
  /**
   * Greatest number of links of what is no directory, as ext4: beyond it EMLINK. A directory has as
   * many subdirectories as fit.
   */
  public static final int LINKS_MAX = TakenName.LINKS_MAX;

  /** Greatest length of a symlink's target: PATH_MAX without its NUL. */
  public static final int TARGET_BYTES_MAX = 4095;

  /** Greatest length of an extended attribute's name: XATTR_NAME_MAX. */
  public static final int XATTR_NAME_BYTES_MAX = 255;

  /** Greatest length of an extended attribute's value: XATTR_SIZE_MAX. */
  public static final int XATTR_VALUE_BYTES_MAX = 65_536;

  /** Names and values of all extended attributes of one inode; beyond it ENOSPC. */
  public static final int XATTR_TOTAL_BYTES_MAX = 256 << 10;

  /** Names with their NULs: XATTR_LIST_MAX, so that listxattr never fails. */
  public static final int XATTR_LIST_BYTES_MAX = 65_536;

  /** Inline data of all files together: 16 GiB; beyond it clients write blocks. */
  public static final long INLINE_TOTAL_BYTES_MAX = 16L << 30;

  /** Greatest number of live sessions. */
  public static final int SESSIONS_MAX = 4096;

  /** Tombstones of expired sessions; the oldest makes room. All sessions can expire twice. */
  public static final int TOMBSTONES_MAX = 2 * SESSIONS_MAX;

  /** How long after its expiry a session can be adopted. */
  public static final int TOMBSTONE_SECONDS = 24 * 60 * 60;

  /** Greatest length of what a client says of itself. */
  public static final int CLIENT_BYTES_MAX = 1024;

  /**
   * How deep a directory can be moved. All changes wait while the check for a cycle walks to the
   * root.
   */
  public static final int RENAME_DEPTH_MAX = 32_768;

  /** How far below the root mkdir works; a path of Windows has at most as many names. */
  public static final int DEPTH_MAX = 16_384;

  /** Greatest number of open grants of one kind of a session. */
  public static final int GRANTS_MAX = 64;

  /** Greatest number of locks on one inode; beyond it ENOLCK. All are read to grant another. */
  public static final int LOCKS_INODE_MAX = 4096;

  /**
   * Greatest number of locks of one session; beyond it ENOLCK. Its end frees all in one command.
   */
  public static final int LOCKS_SESSION_MAX = 16_384;

  /** Records of the reclaim queue one command drops at most. */
  public static final int RECLAIMS_DROPPED_MAX = 16_384;

  /** Segments one command that works piece by piece looks at, in each file it touches. */
  public static final int SEGMENTS_PER_COMMAND_MAX = 1024;

  /**
   * Segments and reservations one command cuts at most; the rest is a {@link DeferredCut}, or below
   * level 17 E2BIG. All changes of a log entry are in memory until they are written, on every
   * server, and an entry that has no room there would end each of them at every start.
   */
  public static final int CUTS_PER_COMMAND_MAX = Footprint.Cost.CUTS_MAX;

  /** Of the commands in one entry together; below level 17, of its truncations. */
  public static final int CUTS_PER_ENTRY_MAX = 4 * CUTS_PER_COMMAND_MAX;

  /**
   * A collection of orphans ends when it has copied this much inline data and xattrs to history.
   */
  public static final int COLLECTED_HISTORY_BYTES_MAX = 4 << 20;

  /** A truncation that cuts no more is carried out however full its entry is. */
  public static final int CUTS_ALWAYS = 64;

  /** Greatest length of a path that is told to people. */
  public static final int PATH_BYTES_MAX = 65_536;

  /** Names looked through for a path when the inode's own hint does not lead to one. */
  public static final int PATH_SCAN_MAX = 1_000_000;

  /**
   * How far the clock of a client may be off for the times of its changes to count; beyond it they
   * have the time of their entry.
   */
  public static final int CLOCK_SECONDS_OFF_MAX = 10;

  /** Neighbouring inline runs are joined up to this length: fewer keys for small appends. */
  public static final int INLINE_JOIN_BYTES_MAX = 4096;

  /** Keys of machines; a machine of a large site each. */
  public static final int KEYS_MAX = 65_536;

  /** Tokens; the oldest that are over make room. */
  public static final int TOKENS_MAX = 1024;

  private Limits() {}
}
