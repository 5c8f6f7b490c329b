package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.List;

/**
 * Decides which safe leases are not worth granting, and which changes yield to other sessions.
 *
 * <p>Coherence does not depend on it. A policy has no access to the {@link LeaseTable}, which
 * checks every grant and every change whatever the policy has returned. It can only withhold a
 * lease, or delay a change for a time that the {@link ChangeGate} bounds. It must grant a file's
 * read lease eventually, because a mount fills the kernel's pages only under one.
 *
 * <p>One instance serves one term. It is called under the table's lock, and must not block.
 */
public interface GrantPolicy {
  /**
   * Whether a query's response comes without a lease on this inode.
   *
   * @param isHeld whether the session has a read lease on it already, which it keeps
   */
  boolean withholdsFromQuery(SessionId session, InodeId inode, boolean isHeld, long nowNanos);

  /**
   * The inodes on which the outcome of a synchronous change comes without a lease. The leases that
   * its session still has on them are recalled. Not called while other changes wait.
   */
  List<InodeId> withheldFromOutcome(Change change, long nowNanos);

  /** Whether a response of either kind comes without a lease on an inode that those have left. */
  boolean withholdsRead(SessionId session, InodeId inode);

  /** Whether an outcome's lease on this inode stays a read lease. */
  boolean withholdsWrite(SessionId session, InodeId inode, long nowNanos);

  /** Whether a change of this inode yields to another session for now. */
  boolean delaysChange(SessionId session, InodeId inode);

  /** A query waits for the inode's writer. */
  default void queryWaits(SessionId session, InodeId inode, long nowNanos) {}

  /** A change of the inode waits for the leases of other sessions. */
  default void changeWaits(SessionId session, InodeId inode, long nowNanos) {}

  /** A synchronous change of the inode was applied. */
  default void changeApplied(SessionId session, InodeId inode) {}

  /** A change that was written behind was applied, so the inode's write lease was of use. */
  default void writeLeaseUsed(InodeId inode) {}

  /** Called several times a second. */
  default void tick(long nowNanos) {}

  /** For diagnosis: whether different sessions have just changed the inode in turn. */
  default boolean isChangedInTurn(InodeId inode, long nowNanos) {
    return false;
  }
}
