package io.distfs.rules.apply;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.Counters;
import io.distfs.rules.row.KeySessions;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NamedBlocks;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.OutcomeCodec;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.SessionTerm;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TombstoneQueue;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.SessionMode;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The birth and death of sessions, and their remembered outcomes. Stateless. */
final class Sessions {
  private Sessions() {}

  static Result open(Transition transition, Mutation.OpenSession wish, @Nullable KeyId key) {
    Refusal.when(wish.client().length() > Limits.CLIENT_BYTES_MAX, Errno.EINVAL);
    MetaTransaction transaction = transition.transaction();
    byte[] nonceKey = Keys.nonce(wish.nonce());
    byte[] known = transaction.get(Table.META, nonceKey);
    if (known != null) {
      return new Result.SessionOpened(new SessionId(NumberCodec.decode(known)));
    }
    Counters counters = transition.counters();
    Refusal.when(counters.sessions >= Limits.SESSIONS_MAX, Errno.ENFILE);
    if (transition.level() >= Level.SAFE_DEFAULTS) {
      TombstoneQueue.purge(transaction, transition.now());
    }
    SessionId session = new SessionId(counters.nextSession++);
    counters.sessions++;
    transaction.put(Table.META, nonceKey, NumberCodec.encode(session.value()));
    ScopedKey scoped = key == null ? null : scopeOf(transition, key);
    if (scoped != null) {
      transaction.put(Table.SESSION, KeySessions.key(scoped, session), NumberCodec.presence());
    }
    SessionIdentity identity =
        new SessionIdentity(session, wish.nonce(), transition.now(), wish.client(), key, scoped);
    byte[] identityKey = Keys.session(Keys.SESSION_IDENTITY_TAG, session);
    transaction.put(Table.SESSION, identityKey, identity.encode());
    store(transition, new SessionState(session, 0, 1, 0, counters.orphanSequence, null));
    return new Result.SessionOpened(session);
  }

  private static @Nullable ScopedKey scopeOf(Transition transition, KeyId key) {
    KnownKey known = new AccessReader(transition.transaction()).key(key);
    return known == null || known.holder() == null ? null : known.holder().scoped();
  }

  /** Ends a session, its own wish or the leader's; one that is gone already is no error. */
  static Result close(Transition transition, SessionId session) {
    SessionState state = transition.records().session(session);
    if (state == null) {
      return new Result.None();
    }
    MetaTransaction transaction = transition.transaction();
    Orphans.releaseAll(transition, session);
    SnapshotRule.endSession(transaction, session);
    LockRule.endSession(transition, session);
    LateDeliveryRule.endSession(transition, session);
    clearExpiry(transition, session);
    forgetOutcomes(transition, state, state.lastApplied() + 1);
    NamedBlocks named = new NamedBlocks(transition.transaction(), session);
    transition.records().grants(session).blocks().forEach(named::forget);
    byte[] identityKey = Keys.session(Keys.SESSION_IDENTITY_TAG, session);
    byte[] identity = transaction.get(Table.SESSION, identityKey);
    if (identity == null) {
      throw new CorruptStateException("session " + session + " has no identity record");
    }
    SessionIdentity who = SessionIdentity.decode(session, identity);
    transaction.delete(Table.META, Keys.nonce(who.nonce()));
    transaction.delete(Table.SESSION, identityKey);
    if (who.scoped() != null) {
      transaction.delete(Table.SESSION, KeySessions.key(who.scoped(), session));
    }
    transaction.delete(Table.SESSION, Keys.session(Keys.SESSION_GRANTS_TAG, session));
    transaction.delete(Table.SESSION, Keys.session(Keys.SESSION_STATE_TAG, session));
    if (transition.level() >= Level.LEASES) {
      transaction.delete(Table.SESSION, Keys.session(Keys.SESSION_LEASES_TAG, session));
      Written.forgetAll(transition.transaction(), session);
    }
    if (transition.level() >= Level.RESILIENCE) {
      transaction.delete(Table.SESSION, Keys.session(Keys.SESSION_MODE_TAG, session));
    }
    transition.counters().sessions--;
    transition.setSession(null);
    return new Result.None();
  }

  /** Notes that a session takes leases, for the first time or after it was stale. */
  static Result takeLeases(Transition transition, Mutation.TakeLeases wish) {
    SessionState state = existing(transition, wish.session());
    Refusal.when(
        DelegationRule.isFenced(transition, state) || LateDeliveryRule.isFenced(transition, state),
        Errno.EAGAIN);
    if (state.staleSince() != null) {
      store(transition, state.withStaleSince(null));
    }
    clearExpiry(transition, wish.session());
    byte[] key = Keys.session(Keys.SESSION_LEASES_TAG, wish.session());
    transition.transaction().put(Table.SESSION, key, NumberCodec.presence());
    return new Result.None();
  }

  static Result expireLeases(Transition transition, SessionId session) {
    SessionState _ = existing(transition, session);
    transition
        .transaction()
        .put(
            Table.SESSION, Keys.session(Keys.SESSION_EXPIRED_TAG, session), NumberCodec.presence());
    return new Result.None();
  }

  private static void clearExpiry(Transition transition, SessionId session) {
    if (transition.level() >= Level.SCALE) {
      transition
          .transaction()
          .delete(Table.SESSION, Keys.session(Keys.SESSION_EXPIRED_TAG, session));
    }
  }

  static Result setTerm(Transition transition, MemberChange.KeepSessions wish) {
    SessionTerm last = SessionTerm.read(transition.transaction());
    long before = last == null ? wish.millis() : last.millis();
    new SessionTerm(wish.millis(), before, transition.now()).store(transition.transaction());
    return new Result.None();
  }

  /** The session may have unlinked an open file just before it fell silent: it holds those. */
  static Result markStale(Transition transition, Mutation.MarkStale wish) {
    SessionState state = existing(transition, wish.session());
    long newest = transition.counters().orphanSequence;
    for (Written written : Written.of(transition.transaction(), wish.session())) {
      if (written.sequence() <= wish.clean()) {
        Written.forget(transition.transaction(), wish.session(), written.sequence());
      } else if (state.orphansReported() < newest) {
        written.inodes().forEach(inode -> Orphans.holdIfUnreported(transition, state, inode));
      }
    }
    store(transition, state.reported(newest).withStaleSince(transition.now()));
    return new Result.None();
  }

  /** A fenced session may have lost locks, and only the process that held them could tell. */
  static boolean isResumable(Transition transition, SessionState state, UUID nonce) {
    byte[] opened = transition.transaction().get(Table.META, Keys.nonce(nonce));
    return opened != null
        && NumberCodec.decode(opened) == state.session().value()
        && !DelegationRule.isFenced(transition, state)
        && !LateDeliveryRule.isLost(transition, state);
  }

  /** The new process holds no write lease, and could not name the old ones to release them. */
  static Result resume(Transition transition) {
    Written.forgetAll(transition.transaction(), transition.session().session());
    LateDeliveryRule.endDaemon(transition, transition.session().session());
    // Nor does it know of its predecessor's credit, and so would not keep to it.
    return isIn(transition, SessionMode.ON_CREDIT)
        ? setMode(transition, SessionMode.BOUNDED_CREATES)
        : new Result.None();
  }

  static Result setMode(Transition transition, SessionMode mode) {
    byte[] key = Keys.session(Keys.SESSION_MODE_TAG, transition.session().session());
    transition.transaction().put(Table.SESSION, key, NumberCodec.encode(mode.tag()));
    return new Result.None();
  }

  /** Whether the command at work is of a session in this mode. */
  static boolean isIn(Transition transition, SessionMode mode) {
    if (transition.level() < Level.RESILIENCE || !transition.hasSession()) {
      return false;
    }
    byte[] key = Keys.session(Keys.SESSION_MODE_TAG, transition.session().session());
    byte[] value = transition.transaction().get(Table.SESSION, key);
    return value != null && NumberCodec.decode(value) == mode.tag();
  }

  static SessionState existing(Transition transition, SessionId session) {
    SessionState state = transition.records().session(session);
    if (state == null) {
      throw new Refusal(Errno.ESTALE);
    }
    return state;
  }

  static void store(Transition transition, SessionState state) {
    byte[] key = Keys.session(Keys.SESSION_STATE_TAG, state.session());
    transition.transaction().put(Table.SESSION, key, state.encode());
  }

  static void remember(Transition transition, SessionId session, long sequence, Outcome outcome) {
    byte[] key = Keys.of(session.value(), sequence);
    transition.transaction().put(Table.OUTCOME, key, OutcomeCodec.encode(outcome));
  }

  static @Nullable Outcome remembered(Transition transition, SessionId session, long sequence) {
    byte[] value = transition.transaction().get(Table.OUTCOME, Keys.of(session.value(), sequence));
    return value == null ? null : OutcomeCodec.decode(value);
  }

  /** The client waits for none below this sequence any more. */
  static void forgetOutcomes(Transition transition, SessionState state, long below) {
    for (long sequence = state.outcomesFrom(); sequence < below; sequence++) {
      byte[] key = Keys.of(state.session().value(), sequence);
      transition.transaction().delete(Table.OUTCOME, key);
    }
  }
}
