package io.distfs.rules.apply;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Tombstone;
import io.distfs.rules.row.TombstoneQueue;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The expiry of a session, which leaves a {@link Tombstone}, and its adoption. Stateless. */
final class TombstoneRule {
  private TombstoneRule() {}

  static Result expire(Transition transition, Mutation.ExpireSession wish) {
    if (wish.evicted()) {
      Tombstone.delete(transition.transaction(), wish.expired());
    } else if (transition.level() >= Level.SAFE_DEFAULTS) {
      leaveTombstone(transition, wish.expired());
    }
    return Sessions.close(transition, wish.expired());
  }

  static Result adopt(Transition transition, Mutation.AdoptSession wish) {
    SessionState adopter = transition.session();
    Refusal.when(wish.ended().equals(adopter.session()), Errno.EINVAL);
    // A refusal below undoes the expiry.
    Result _ = expire(transition, new Mutation.ExpireSession(wish.ended()));
    transition.setSession(adopter);
    Tombstone tombstone = Tombstone.read(transition.transaction(), wish.ended());
    if (tombstone == null
        || !tombstone.nonce().equals(wish.nonce())
        || tombstone.isExpired(transition.now())
        || Renewal.isOfFormerCluster(transition.records(), wish.ended())
        || !hasSameOwner(transition, tombstone)) {
      throw new Refusal(Errno.ESTALE);
    }
    if (!tombstone.inodes().isEmpty()) {
      GrantRule.adoptInodes(transition, tombstone.inodes());
      tombstone.withoutInodes().store(transition.transaction(), wish.ended());
    }
    return tombstone.progress();
  }

  private static void leaveTombstone(Transition transition, SessionId session) {
    SessionState state = transition.records().session(session);
    SessionIdentity identity = transition.records().identity(session);
    // Its changes may have been made under a lock that another session has since held.
    if (state == null || identity == null || DelegationRule.isFenced(transition, state)) {
      return;
    }
    KeyId key = identity.key();
    int keyNumber = key == null ? 0 : numberIfWritable(transition, key);
    if (key != null && keyNumber == 0) {
      return;
    }
    TombstoneQueue.add(
        transition.transaction(),
        session,
        new Tombstone(
            identity.nonce(),
            transition.now(),
            key,
            keyNumber,
            progress(transition, state),
            transition.records().grants(session).unusedInodes(state.inodeUsed())));
  }

  private static Result.Adopted progress(Transition transition, SessionState state) {
    List<Long> refused = new ArrayList<>();
    for (long sequence = state.outcomesFrom(); sequence <= state.lastApplied(); sequence++) {
      Outcome outcome = Sessions.remembered(transition, state.session(), sequence);
      if (outcome == null || hasFailed(outcome)) {
        refused.add(sequence);
      }
    }
    return new Result.Adopted(state.lastApplied(), refused);
  }

  private static boolean hasFailed(Outcome outcome) {
    return outcome.errno() != Errno.OK
        || (outcome.result() instanceof Result.Parts parts
            && parts.outcomes().stream().anyMatch(TombstoneRule::hasFailed));
  }

  /**
   * A mount on a server's machine uses its key only while another server leads. So either session
   * may lack one, which means all rights.
   */
  private static boolean hasSameOwner(Transition transition, Tombstone tombstone) {
    SessionIdentity adopter =
        Objects.requireNonNull(transition.records().identity(transition.session().session()));
    KeyId key = tombstone.key();
    if (key == null) {
      return adopter.scoped() == null;
    }
    return (adopter.key() == null || key.equals(adopter.key()))
        && numberIfWritable(transition, key) == tombstone.keyNumber();
  }

  /**
   * 0 if the key is revoked, or read-only: such a key must not displace the tombstones of others.
   */
  private static int numberIfWritable(Transition transition, KeyId key) {
    KnownKey known = new AccessReader(transition.transaction()).key(key);
    return known == null || known.holder() == null || known.holder().readOnly()
        ? 0
        : known.number();
  }
}
