package io.distfs.server.lock;

import io.distfs.rules.query.LockReader;
import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.lease.DelegationRecalls;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.ReadOnlyGuard;
import io.distfs.server.session.ReadOnlySessions;
import io.distfs.server.session.SessionExpiry;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.List;

/**
 * What the leader does before a lock is set or tested: it applies the limits of read-only keys, and
 * ends the stale holders of conflicting locks. Thread-safe.
 */
public final class LockAdmission {
  private final MetadataState state;
  private final DelegationRecalls delegations;
  private final SessionExpiry expiry;
  private final ReadOnlySessions readOnly;

  /** Over these parts, which stay the caller's. */
  public LockAdmission(
      MetadataState state,
      DelegationRecalls delegations,
      SessionExpiry expiry,
      ReadOnlySessions readOnly) {
    this.state = state;
    this.delegations = delegations;
    this.expiry = expiry;
    this.readOnly = readOnly;
  }

  /** What goes into the log for a read-only key: its request, or a refusal. */
  public Mutation withinLimits(SessionId session, KeyId key, Mutation.SetLock set) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      List<HeldLock> held = LockReader.held(snapshot, set.inode());
      return ReadOnlyGuard.admits(session, set.lock(), held, readOnly.admitsLock(key))
          ? set
          : new Mutation.NoRoom();
    }
  }

  /** To be called before the request is submitted, so that it is applied after the expiry. */
  public void endStaleHolders(SessionId session, Mutation.SetLock set) {
    boolean _ = expiry.endLockHolders(session, set.inode(), set.lock());
  }

  /**
   * Recalls a delegation or ends a stale holder that would falsify a test, and throws EAGAIN then.
   */
  public void prepareTest(Query.FindLock find, MetaStore.Snapshot snapshot) {
    if (delegations.demand(find.session(), DelegationRow.of(snapshot, find.inode()))) {
      throw new FsException(Errno.EAGAIN, "the lock delegation is being recalled; try again");
    }
    if (expiry.endLockHolders(find.session(), find.inode(), find.lock())) {
      throw new FsException(Errno.EAGAIN, "the lock's stale holder is being ended; try again");
    }
  }
}
