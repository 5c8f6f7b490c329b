package io.distfs.shared.message;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;

/**
 * The feature levels. A cluster enables one when every server supports it; commands and rules of
 * that level are used only from then on. The state machine extends this with how a level is stored.
 */
public abstract class FeatureLevel {
  /** The rules of the first version, which knew no levels. */
  public static final int FIRST = 0;

  /** The lines of the servers in the cluster map end in fields with tags. */
  public static final int MAP_FIELDS = 1;

  /** Rows of the block table can name other servers than those the writer named. */
  public static final int PLACE_BLOCKS = 2;

  /** Servers come into the cluster, and go. */
  public static final int MEMBERS = 3;

  /** The state knows keys, and tokens that let new ones in. */
  public static final int KEYS = 4;

  /** Servers of other machines join. */
  public static final int JOINING = 5;

  /** Sessions take leases, and change what they have leases of before the servers hear of it. */
  public static final int LEASES = 6;

  /** Unresponsive sessions are marked stale instead of being ended. */
  public static final int STALE_SESSIONS = 7;

  /** Replicas are restored, moved and trimmed; servers are marked out, drained and removed. */
  public static final int SELF_HEALING = 8;

  /** Mount keys that a server registered for its own machine leave the cluster with that server. */
  public static final int SPONSORED_KEYS = 9;

  /** Settings, compression, snapshots, deduplication, quotas and trash. */
  public static final int DATA_SERVICES = 10;

  /** A mount that alone locks a file decides its locks in memory. */
  public static final int LOCK_DELEGATION = 11;

  /** A server stores blocks on several disks. */
  public static final int DISKS = 12;

  /** Servers beyond the seven voters are Raft learners. */
  public static final int LEARNERS = 13;

  /** Keys can be read-only, and a session is bound to the key that opened it. */
  public static final int READ_ONLY_KEYS = 14;

  /** Disks record the progress of the metadata, and the further rules of version 0.3.0. */
  public static final int RESILIENCE = 15;

  /** The rules of version 0.4.0, for many clients and large filesystems. */
  public static final int SCALE = 16;

  /** The rules of version 0.5.0, which make the default settings safe. */
  public static final int SAFE_DEFAULTS = 17;

  /** The highest this program knows. It knows all below, too. */
  public static final int HIGHEST = SAFE_DEFAULTS;

  /** The level of the previous release. Only the state machine knows lower ones. */
  public static final int LOWEST_SERVED = SCALE;

  protected FeatureLevel() {}

  /** Throws EOPNOTSUPP, with the remedy, if clients cannot use a cluster at this level. */
  public static void requireSupported(int level) {
    if (level < LOWEST_SERVED) {
      throw new FsException(
          Errno.EOPNOTSUPP,
          "the cluster is at feature level %d, and this version needs %d; upgrade any server that is older than 0.4.0, then run 'distfs upgrade --now'"
              .formatted(level, LOWEST_SERVED));
    }
  }
}
