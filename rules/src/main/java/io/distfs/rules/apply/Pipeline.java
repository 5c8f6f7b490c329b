package io.distfs.rules.apply;

import io.distfs.rules.query.ReachCache;
import io.distfs.rules.row.AuditSubject;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SessionState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import org.jspecify.annotations.Nullable;

/**
 * Lets each command of a session happen exactly once and in order, remembers its outcome, and
 * leaves nothing of a refused one. Stateless.
 *
 * <pre>
 *             outcomesFrom      lastApplied   lastApplied + 1
 *  forgotten ─────┼── remembered ────┼───────────── apply ──── out of order
 * </pre>
 */
final class Pipeline {
  /** Leaves more numbers than a session can use, so that none overflows. */
  private static final long RESUMED_SEQUENCE_MAX = Long.MAX_VALUE / 2;

  private Pipeline() {}

  static Outcome run(Transition transition, Command command, ReachCache reach) {
    transition.begin();
    transition.setScope(ScopeGuard.NONE);
    if (command.mutation() instanceof Mutation.OpenSession) {
      transition.setSession(null);
      return outcome(transition, command);
    }
    if (command.session().equals(SessionId.SYSTEM)) {
      transition.setSession(null);
      return outcome(transition, command);
    }
    SessionState state = transition.records().session(command.session());
    if (state == null) {
      return gone(command);
    }
    transition.setScope(ScopeGuard.of(transition, command.session(), reach));
    if (command.mutation() instanceof Mutation.ResumeSession resume
        && transition.level() >= Level.RESILIENCE
        && command.sequence() > state.lastApplied()) {
      return Sessions.isResumable(transition, state, resume.nonce())
          ? skipTo(transition, command, state)
          : gone(command);
    }
    Outcome refused = outOfTurn(transition, command, state);
    return refused != null ? refused : next(transition, command, state);
  }

  private static Outcome gone(Command command) {
    return new Outcome(Errno.ESTALE, new Result.SessionGone(command.session()));
  }

  /** Makes the command the next one. All earlier numbers count as forgotten from then on. */
  private static Outcome skipTo(Transition transition, Command command, SessionState state) {
    long first = command.sequence();
    if (command.lowestOpen() != first || first > RESUMED_SEQUENCE_MAX) {
      return Outcome.refused(Errno.EINVAL);
    }
    Sessions.forgetOutcomes(transition, state, state.lastApplied() + 1);
    return next(transition, command, state.applied(first - 1, first));
  }

  private static @Nullable Outcome outOfTurn(
      Transition transition, Command command, SessionState state) {
    long sequence = command.sequence();
    long expected = state.lastApplied() + 1;
    if (sequence > expected || (sequence == expected && isDeferred(transition, command, state))) {
      return new Outcome(Errno.EAGAIN, new Result.OutOfOrder(expected));
    }
    if (sequence < expected) {
      transition.repeat();
      Outcome known = Sessions.remembered(transition, command.session(), sequence);
      // Forgotten means acknowledged: nobody waits for this answer.
      return known != null ? known : Outcome.refused(Errno.EINVAL);
    }
    boolean tooManyOpen =
        command.lowestOpen() > sequence
            || sequence - Math.max(command.lowestOpen(), state.outcomesFrom()) >= Command.OPEN_MAX;
    return tooManyOpen ? Outcome.refused(Errno.EINVAL) : null;
  }

  private static boolean isDeferred(Transition transition, Command command, SessionState state) {
    return LateDeliveryRule.isFenced(transition, state)
        || DelegationRule.defers(transition, state, command.mutation())
        || SnapshotRule.mustWait(transition, command.mutation());
  }

  private static Outcome next(Transition transition, Command command, SessionState state) {
    transition.setSession(state);
    Outcome outcome = outcome(transition, command);
    if (outcome.errno() == Errno.OK && command.mutation() instanceof Mutation.CloseSession) {
      return outcome;
    }
    LateDeliveryRule.applied(transition, command, outcome);
    // A refusal leaves the session as it was but for its place in the pipeline.
    SessionState after = outcome.errno() == Errno.OK ? transition.session() : state;
    long from = Math.max(state.outcomesFrom(), command.lowestOpen());
    Sessions.forgetOutcomes(transition, state, from);
    Sessions.remember(transition, command.session(), command.sequence(), outcome);
    Sessions.store(transition, after.applied(command.sequence(), from));
    return outcome;
  }

  /** Carries a command out, or leaves nothing of it but a row in the audit log. */
  static Outcome outcome(Transition transition, Command command) {
    AuditSubject subject = AuditSubjects.of(transition, command.mutation());
    Outcome outcome = commitOrUndo(transition, command);
    if (subject != null) {
      AuditRule.append(transition, command.session(), subject, outcome);
    }
    return outcome;
  }

  private static Outcome commitOrUndo(Transition transition, Command command) {
    try {
      Result result = Rules.carryOut(transition, command);
      transition.commit(() -> QuotaRule.isExempt(transition, command));
      // A denied lock is a refusal that may have changed something: a conversion gives up first.
      return result instanceof Result.LockDenied
          ? new Outcome(Errno.EAGAIN, result)
          : Outcome.of(result);
    } catch (Refusal refusal) {
      transition.undo();
      return Outcome.refused(refusal.errno());
    }
  }
}
