package io.distfs.shared.message;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.List;

/**
 * A session waits to be told which leases it is to give back; to the leader, which answers when
 * there is one, at the latest after {@link #MILLIS_MAX}. Two of them are always under way, so that
 * one is there while the other is being answered. Errnos as of {@link LeasedKeepAlive}.
 */
public record AwaitRecall(SessionId session) {
  /** Greatest number of recalls in one reply. */
  public static final int RECALLS_MAX = 4096;

  /** A recall of this inode asks the mount to commit all its changes; it keeps its leases. */
  public static final InodeId FLUSH = new InodeId(0);

  /** How long the reply is held back. */
  public static final int MILLIS_MAX = 10_000;

  /**
   * What is to be given back, and then told with {@link Recalled}; nothing if the time is over.
   * What is not answered comes again.
   */
  public record Reply(List<Recall> recalls) {
    public Reply {
      recalls = List.copyOf(recalls);
    }
  }

  /**
   * One lease.
   *
   * @param number by which it is answered; no other recall has it, of no leader
   * @param losesName whether an unlink or rename waits for the session's dentries of the inode. The
   *     session may have released the lease already
   */
  public record Recall(long number, InodeId inode, Kind kind, boolean losesName) {
    /** For any other change. */
    public Recall(long number, InodeId inode, Kind kind) {
      this(number, inode, kind, false);
    }
  }

  /** How much is to be given back. Up to {@link #DROP}, each kind includes those before it. */
  public enum Kind {
    /** What is dirty is to be committed, and from then on it is a read lease. */
    SHARE,
    /**
     * As {@link #DROP}, but the content does not change: the session may keep a content lease, and
     * with it the kernel's pages. Only for sessions that take content leases.
     */
    DROP_ATTRIBUTES,
    /** As {@link #SHARE}, and then nothing is believed any more, by the kernel neither. */
    DROP,
    /** The lock delegation whose ID is the recall's number is to be returned. */
    RETURN_DELEGATION,
    /** That delegation was revoked, and is to be surrendered. */
    SURRENDER_DELEGATION
  }
}
