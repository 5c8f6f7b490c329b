package io.distfs.rules.apply;

import io.distfs.rules.inode.SessionLocks;
import io.distfs.rules.query.LockReader;
import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LockCounts;
import io.distfs.rules.row.LockRow;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.List;

/** The rules of {@link DelegationChange}. A delegation counts as one lock. Stateless. */
final class DelegationRule {
  /** A return is never refused, so this bounds how far returns can exceed the session's limit. */
  private static final int SESSION_LOCKS_MAX = 1024;

  private DelegationRule() {}

  static Result change(Transition transition, DelegationChange change) {
    switch (change) {
      case DelegationChange.Acquire acquire -> acquire(transition, acquire);
      case DelegationChange.Return back -> takeBack(transition, back);
      case DelegationChange.Revoke revoke -> revoke(transition, revoke.inode());
      case DelegationChange.Surrender surrender -> surrender(transition.transaction(), surrender);
    }
    return new Result.None();
  }

  /**
   * Whether a command cannot be decided yet: its session is fenced, or it wants a lock that only
   * another session can decide. It keeps its number, and clients of every version send it again.
   */
  static boolean defers(Transition transition, SessionState state, Mutation mutation) {
    if (transition.level() < Level.LOCK_DELEGATION) {
      return false;
    }
    if (isFenced(transition, state)) {
      return true;
    }
    if (mutation instanceof Mutation.SetLock set && set.lock().mode() != FileLock.Mode.UNLOCK) {
      DelegationRow row = DelegationRow.of(transition.transaction(), set.inode());
      return row != null && !row.session().equals(state.session());
    }
    return false;
  }

  /** A fenced session stays stale, which saves the scan for all others. */
  static boolean isFenced(Transition transition, SessionState state) {
    return state.staleSince() != null
        && !DelegationRow.revoked(transition.transaction(), state.session()).isEmpty();
  }

  private static void acquire(Transition transition, DelegationChange.Acquire acquire) {
    MetaTransaction transaction = transition.transaction();
    SessionId session = transition.session().session();
    InodeId inode = transition.named(acquire.inode()).id;
    List<LockRow> rows = LockReader.rows(transaction, inode);
    Refusal.when(DelegationRow.of(transaction, inode) != null, Errno.EBUSY);
    Refusal.when(
        !rows.equals(rows(inode, new SessionLocks(session, acquire.locks()))), Errno.EBUSY);
    Refusal.when(LockCounts.total(transaction, session) >= SESSION_LOCKS_MAX, Errno.ENOLCK);
    rows.forEach(row -> transaction.delete(Table.LOCK, row.key()));
    transaction.put(
        Table.LOCK, Keys.of(inode), new DelegationRow(inode, session, acquire.id()).value());
    LockCounts.add(transaction, session, inode, 1 - rows.size());
  }

  private static void takeBack(Transition transition, DelegationChange.Return back) {
    MetaTransaction transaction = transition.transaction();
    SessionId session = transition.session().session();
    InodeId inode = back.inode();
    if (!new DelegationRow(inode, session, back.id())
        .equals(DelegationRow.of(transaction, inode))) {
      return;
    }
    SessionLocks checked = new SessionLocks(session, List.of());
    for (FileLock lock : back.locks()) {
      Refusal.when(!lock.hasValidRange() || checked.conflict(lock) != null, Errno.EINVAL);
      checked = checked.after(lock, true);
    }
    drop(transaction, inode);
    rows(inode, checked).forEach(row -> transaction.put(Table.LOCK, row.key(), row.value()));
    LockCounts.add(transaction, session, inode, checked.locks().size());
  }

  private static List<LockRow> rows(InodeId inode, SessionLocks held) {
    return held.locks().stream()
        .map(lock -> new LockRow(inode, new HeldLock(held.session(), lock)))
        .toList();
  }

  private static void revoke(Transition transition, InodeId inode) {
    MetaTransaction transaction = transition.transaction();
    DelegationRow row = DelegationRow.of(transaction, inode);
    if (row != null) {
      SessionState holder = transition.records().session(row.session());
      Refusal.when(holder == null || holder.staleSince() == null, Errno.EBUSY);
      drop(transaction, inode);
      transaction.put(Table.SESSION, Keys.revoked(row.session(), inode), row.value());
      LateDeliveryRule.noteConflict(transition, row.session());
    }
  }

  private static void surrender(MetaTransaction transaction, DelegationChange.Surrender surrender) {
    byte[] key = Keys.revoked(surrender.session(), surrender.inode());
    byte[] value = transaction.get(Table.SESSION, key);
    Refusal.when(
        value == null || DelegationRow.decode(key, value).id() != surrender.id(), Errno.ESTALE);
    if (!surrender.hadLocks()) {
      transaction.delete(Table.SESSION, key);
    }
  }

  /** Removes the inode's delegation, if it has one. */
  static void drop(MetaTransaction transaction, InodeId inode) {
    DelegationRow row = DelegationRow.of(transaction, inode);
    if (row != null) {
      transaction.delete(Table.LOCK, Keys.of(inode));
      LockCounts.add(transaction, row.session(), inode, -1);
    }
  }

  static void dropRevoked(MetaTransaction transaction, SessionId session) {
    for (DelegationRow row : DelegationRow.revoked(transaction, session)) {
      transaction.delete(Table.SESSION, Keys.revoked(session, row.inode()));
    }
  }
}
