package io.distfs.server.metadata;

import io.distfs.rules.row.Limits;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.transport.Request;
import java.util.List;
import java.util.function.BooleanSupplier;

/** What the leader does with the mutations, queries and locks of a read-only key. Stateless. */
public final class ReadOnlyGuard {
  private static final Mutation REFUSAL = new Mutation.ReadOnly();
  private static final Mutation NO_OP = new Mutation.NoteReads(List.of());

  /** No inode has a number from here on, so a refused create cannot be confused with a file. */
  private static final long UNUSED_INODES = 1L << 47;

  private ReadOnlyGuard() {}

  /** What goes into the log. The mutation's kind decides, except in the cases here. */
  public static Mutation asLogged(Mutation mutation, BooleanSupplier isSpaceShort) {
    return switch (mutation) {
      case Mutation.SetLock set when set.lock().mode() != FileLock.Mode.EXCLUSIVE -> set;
      // Clients retry it until it succeeds, but its kind also has commands that must be refused.
      case Mutation.NoteReads _ -> NO_OP;
      default ->
          switch (Footprint.of(mutation).kind().readOnlyAccess()) {
            case ALLOW -> withinSpace(mutation, isSpaceShort);
            case IGNORE -> NO_OP;
            case DENY ->
                Mutation.Denied.takes(mutation)
                    ? new Mutation.Denied(Errno.EROFS, mutation)
                    : REFUSAL;
          };
    };
  }

  /** While space is short, a read-only key cannot keep removed files from being freed. */
  private static Mutation withinSpace(Mutation mutation, BooleanSupplier isSpaceShort) {
    return mutation instanceof Mutation.ReportHeld report
            && !report.held().isEmpty()
            && isSpaceShort.getAsBoolean()
        ? new Mutation.ReportHeld(report.orphanSequence(), List.of())
        : mutation;
  }

  /** The outcome for the sender of a mutation that the log got a substitute for. */
  public static Outcome asAnswered(Mutation sent, Mutation logged, Outcome outcome) {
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
  public static boolean admits(
      SessionId session, FileLock lock, List<HeldLock> held, boolean hasQuota) {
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
  public static void check(Request request, Query query) {
    refuseIf(request, query instanceof Query.RoomFor);
  }

  /** EROFS for a wait that would hold up the waiters behind it in vain. */
  public static void check(Request request, AwaitLock wait) {
    refuseIf(request, wait.lock().mode() == FileLock.Mode.EXCLUSIVE);
  }

  private static void refuseIf(Request request, boolean writes) {
    if (writes && request.isReadOnly()) {
      throw new FsException(Errno.EROFS, "this machine's key is read-only");
    }
  }
}
