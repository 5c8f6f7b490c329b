package io.distfs.shared.message;

import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.List;

/**
 * A step in the life of a lock delegation, under which one session decides all locks of an inode in
 * its own memory. Immutable.
 *
 * <pre>
 *   none -- Acquire --> delegated -- Return --> none
 *                           +-- Revoke --> session fenced -- Surrender --> none
 * </pre>
 */
public sealed interface DelegationChange {
  /** The most locks under one delegation. */
  int LOCKS_MAX = 32;

  InodeId inode();

  /**
   * Moves the inode's locks into the session's memory. EBUSY unless they are exactly these, and all
   * the session's own; ENOLCK if the session has many locks.
   *
   * @param id unique within the session, so that a late message cannot end a later delegation
   */
  record Acquire(InodeId inode, long id, List<FileLock> locks) implements DelegationChange {
    public Acquire {
      locks = List.copyOf(locks);
    }
  }

  /** Ends the delegation and stores its locks. Does nothing if it has ended already. */
  record Return(InodeId inode, long id, List<FileLock> locks) implements DelegationChange {
    public Return {
      locks = List.copyOf(locks);
    }
  }

  /**
   * The leader frees the inode of a stale session's delegation; EBUSY if the holder is not stale.
   * The session may have relied on locks, so it is fenced: no command of it is applied.
   */
  record Revoke(InodeId inode) implements DelegationChange {}

  /**
   * Responds to a revocation, outside the sequence of the fenced session. ESTALE if repeated.
   *
   * @param hadLocks if so, the fence stays and the leader ends the session
   */
  record Surrender(InodeId inode, long id, SessionId session, boolean hadLocks)
      implements DelegationChange {}
}
