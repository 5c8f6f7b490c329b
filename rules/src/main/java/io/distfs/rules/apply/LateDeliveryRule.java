package io.distfs.rules.apply;

import io.distfs.rules.row.LateDeliveryTable;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LockCounts;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.List;
import java.util.Set;

/**
 * Decides whether a stale session may still deliver changes that readers have missed. A conflict is
 * recorded with the command that causes it, so no failover can separate the two. Stateless.
 *
 * <pre>
 *   stale -- READ --> fenced -- RESUME --> delivering -- FINISH --> active
 *                      |  ^                    |
 *             conflict |  +---- MarkStale -----+
 *                      v
 *            fenced until the leader ends it
 * </pre>
 */
final class LateDeliveryRule {
  private LateDeliveryRule() {}

  /** ESTALE if the session has ended, EBUSY if it is in the wrong state for the step. */
  static Result step(Transition transition, Mutation.LateDelivery late) {
    MetaTransaction rows = transition.transaction();
    SessionId session = late.session();
    SessionState state = Sessions.existing(transition, session);
    switch (late.step()) {
      case ENABLE -> {
        Result _ = Sessions.takeLeases(transition, new Mutation.TakeLeases(session));
        LateDeliveryTable.enable(rows, session, LateDeliveryTable.lastUnlock(rows, session));
      }
      case READ -> read(transition, state, late.readers());
      case CONFLICT -> {
        Refusal.when(!isFenced(transition, state), Errno.EBUSY);
        noteConflict(transition, session);
      }
      case RESUME -> resume(transition, state);
      case FINISH -> {
        Refusal.when(isFenced(transition, state), Errno.EBUSY);
        LateDeliveryTable.clearMissed(rows, session);
      }
    }
    return new Result.None();
  }

  static boolean isFenced(Transition transition, SessionState state) {
    return LateDeliveryTable.isFenced(transition.transaction(), state);
  }

  /** Whether the fence can only end with the session. */
  static boolean isLost(Transition transition, SessionState state) {
    return isFenced(transition, state)
        && LateDeliveryTable.hasConflict(transition.transaction(), state.session());
  }

  private static void read(Transition transition, SessionState writer, List<SessionId> readers) {
    MetaTransaction rows = transition.transaction();
    Refusal.when(writer.staleSince() == null, Errno.EBUSY);
    // The changes may have been made under the lock that a revocation has given to another session.
    LateDeliveryTable.setMissed(
        rows,
        writer.session(),
        isLost(transition, writer) || DelegationRule.isFenced(transition, writer));
    for (SessionId reader : readers) {
      if (reader.equals(SessionId.SYSTEM) || transition.records().session(reader) != null) {
        Set<SessionId> writers = LateDeliveryTable.missedBy(rows, reader);
        writers.add(writer.session());
        LateDeliveryTable.setMissedBy(rows, reader, writers);
      }
    }
  }

  private static void resume(Transition transition, SessionState writer) {
    Refusal.when(!isFenced(transition, writer) || isLost(transition, writer), Errno.EBUSY);
    if (mayHavePassedOnALock(transition.transaction(), writer.session())) {
      noteConflict(transition, writer.session());
    } else {
      Sessions.store(transition, writer.withStaleSince(null));
    }
  }

  /**
   * An unlock flushes only the locked file. Data that was written under the lock to another open
   * file must not arrive while the next holder relies on what it has read there.
   */
  private static boolean mayHavePassedOnALock(MetaTransaction rows, SessionId writer) {
    long unlock = LateDeliveryTable.lastUnlock(rows, writer);
    return Written.of(rows, writer).stream().anyMatch(leases -> leases.sequence() < unlock)
        && LateDeliveryTable.readersOf(rows, writer).stream()
            .anyMatch(
                reader ->
                    reader.equals(SessionId.SYSTEM)
                        ? hasOtherLocker(rows, writer)
                        : LockCounts.total(rows, reader) > 0);
  }

  private static boolean hasOtherLocker(MetaTransaction rows, SessionId writer) {
    return SessionState.all(rows).stream()
        .map(SessionState::session)
        .anyMatch(other -> !other.equals(writer) && LockCounts.total(rows, other) > 0);
  }

  /** Does nothing unless a reader may have missed the writer's changes. */
  static void noteConflict(Transition transition, SessionId writer) {
    if (LateDeliveryTable.isMissed(transition.transaction(), writer)) {
      LateDeliveryTable.setMissed(transition.transaction(), writer, true);
    }
  }

  /** Follows each command of a session. */
  static void applied(Transition transition, Command command, Outcome outcome) {
    if (transition.level() < Level.SCALE) {
      return;
    }
    MetaTransaction rows = transition.transaction();
    if (mayReleaseALock(command.mutation())) {
      if (LateDeliveryTable.isEnabled(rows, command.session())) {
        LateDeliveryTable.enable(rows, command.session(), command.sequence());
      }
    } else if (hasChangedFiles(command.mutation(), outcome)) {
      Set<SessionId> writers = LateDeliveryTable.missedBy(rows, command.session());
      writers.addAll(LateDeliveryTable.missedBy(rows, SessionId.SYSTEM));
      writers.remove(command.session());
      writers.forEach(writer -> noteConflict(transition, writer));
    }
  }

  private static boolean mayReleaseALock(Mutation mutation) {
    return mutation instanceof Mutation.UnlockOwner
        || mutation instanceof Mutation.Delegation(DelegationChange.Return _)
        || (mutation instanceof Mutation.SetLock set
            && set.lock().mode() != FileLock.Mode.EXCLUSIVE);
  }

  private static boolean hasChangedFiles(Mutation mutation, Outcome outcome) {
    if (mutation instanceof Mutation.Together together
        && outcome.result() instanceof Result.Parts parts) {
      return together.flush()
          || hasChangedFiles(together.parts().getFirst().mutation(), parts.outcomes().getFirst());
    }
    // A new snapshot depends on nothing that its creator has read.
    if (outcome.errno() != Errno.OK || mutation instanceof Mutation.TakeSnapshot) {
      return false;
    }
    Footprint footprint = Footprint.of(mutation);
    return switch (footprint.kind()) {
      case CREATE_UNNAMED, SETTINGS, EMPTY_TRASH, EMPTY_TRASH_PART -> true;
      default -> !footprint.inodes().isEmpty();
    };
  }

  /** The session's daemon is replaced, perhaps by an older version. It stays a reader. */
  static void endDaemon(Transition transition, SessionId session) {
    if (transition.level() >= Level.SCALE) {
      LateDeliveryTable.clearMissed(transition.transaction(), session);
      LateDeliveryTable.disable(transition.transaction(), session);
    }
  }

  static void endSession(Transition transition, SessionId session) {
    endDaemon(transition, session);
    if (transition.level() >= Level.SCALE) {
      LateDeliveryTable.setMissedBy(transition.transaction(), session, Set.of());
    }
  }
}
