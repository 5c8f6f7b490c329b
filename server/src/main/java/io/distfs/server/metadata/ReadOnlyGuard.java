package io.distfs.server.metadata;

import io.distfs.server.namespace.Limits;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.transport.Request;
import java.util.List;
import java.util.function.BooleanSupplier;

/** What the leader does with the mutations, queries and locks of a read-only key. Stateless. */
final class ReadOnlyGuard {
  private static final Mutation REFUSAL = new Mutation.ReadOnly();

  /** No inode has a number from here on, so a refused create cannot be confused with a file. */
  private static final long UNUSED_INODES = 1L << 47;

  private ReadOnlyGuard() {}

  /** What goes into the log. No default: a new mutation must not compile until it is decided. */
  static Mutation asLogged(Mutation mutation, BooleanSupplier isSpaceShort) {
    return switch (mutation) {
      case Mutation.OpenSession _, Mutation.CloseSession _, Mutation.UnlockOwner _ -> mutation;
      case Mutation.ReportHeld report ->
          !report.held().isEmpty() && isSpaceShort.getAsBoolean()
              ? new Mutation.ReportHeld(report.orphanSequence(), List.of())
              : report;
      case Mutation.SetLock set -> set.lock().mode() == FileLock.Mode.EXCLUSIVE ? REFUSAL : set;
      // Clients retry these until they succeed.
      case Mutation.NoteReads _, Mutation.GrantInodes _ -> new Mutation.NoteReads(List.of());
      case Mutation.MakeNode _,
          Mutation.Unlink _,
          Mutation.RemoveDirectory _,
          Mutation.Rename _,
          Mutation.RenameWithWhiteout _,
          Mutation.MakeUnnamed _,
          Mutation.Link _,
          Mutation.SetAttributes _,
          Mutation.ChangeSettings _,
          Mutation.SetFlags _,
          Mutation.DropPrivileges _,
          Mutation.SetXattr _,
          Mutation.RemoveXattr _,
          Mutation.WriteData _,
          Mutation.AppendData _,
          Mutation.Allocate _,
          Mutation.CloneRange _,
          Mutation.GrantRepack _,
          Mutation.Repack _,
          Mutation.CopyNodes _,
          Mutation.CopyAttributes _,
          Mutation.RelocateData _,
          Mutation.PunchHole _,
          Mutation.OpenBoundSession _,
          Mutation.ExpireSession _,
          Mutation.GrantBlocks _,
          Mutation.CollectOrphans _,
          Mutation.ReclaimDone _,
          Mutation.Delegation _,
          Mutation.NoRoom _,
          Mutation.NotYet _,
          Mutation.ReadOnly _,
          Mutation.RaiseLevel _,
          Mutation.Trash _,
          Mutation.Heal _,
          Mutation.MergeBlocks _,
          Mutation.PlaceBlocks _,
          Mutation.AdmitServer _,
          Mutation.SeatServer _,
          Mutation.Access _,
          Mutation.Together _,
          Mutation.TakeSnapshot _,
          Mutation.DeleteSnapshot _,
          Mutation.PurgeSnapshots _,
          Mutation.IndexLinks _,
          Mutation.Claim _,
          Mutation.TakeLeases _,
          Mutation.MarkStale _,
          Mutation.CountUsage _,
          Mutation.SetSessionMode _,
          Mutation.Members _ ->
          REFUSAL;
    };
  }

  /** The outcome for the sender of a mutation that the log got a substitute for. */
  static Outcome asAnswered(Mutation sent, Mutation logged, Outcome outcome) {
    // Without inode numbers a client's create would time out instead of being refused.
    if (sent instanceof Mutation.GrantInodes grant
        && outcome.equals(Outcome.of(new Result.None()))) {
      return Outcome.of(
          new Result.Granted(UNUSED_INODES, Math.clamp(grant.count(), 1, Mutation.GRANT_MAX)));
    }
    boolean isLockRefused =
        sent instanceof Mutation.SetLock
            && logged instanceof Mutation.NoRoom
            && outcome.errno() == Errno.ENOSPC;
    return isLockRefused ? Outcome.refused(Errno.ENOLCK) : outcome;
  }

  /**
   * Whether a lock request may go into the log. Half of a file's locks are left to writers.
   *
   * @param held all locks on the file
   * @param hasQuota whether the key may take further locks
   */
  static boolean admits(SessionId session, FileLock lock, List<HeldLock> held, boolean hasQuota) {
    if (hasQuota && held.size() < Limits.LOCKS_INODE_MAX / 2) {
      return true;
    }
    // Unlocking the middle of a range makes two locks of one.
    return lock.mode() == FileLock.Mode.UNLOCK
        && held.stream()
            .filter(each -> each.session().equals(session))
            .map(HeldLock::lock)
            .noneMatch(
                own ->
                    own.kind() == lock.kind()
                        && own.owner() == lock.owner()
                        && own.start() < lock.start()
                        && own.end() > lock.end());
  }

  /** EROFS for the one query with an effect: it reserves free space. */
  static void check(Request request, Query query) {
    refuseIf(request, query instanceof Query.RoomFor);
  }

  /** EROFS for a wait that would hold up the waiters behind it in vain. */
  static void check(Request request, AwaitLock wait) {
    refuseIf(request, wait.lock().mode() == FileLock.Mode.EXCLUSIVE);
  }

  private static void refuseIf(Request request, boolean writes) {
    if (writes && request.isReadOnly()) {
      throw new FsException(Errno.EROFS, "this machine's key is read-only");
    }
  }
}
