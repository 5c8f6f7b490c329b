package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.check.Verifier;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.Tombstone;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TombstoneRuleTest {
  private static final UUID NONCE = new UUID(0, 77);
  private static final Outcome STALE = Outcome.refused(Errno.ESTALE);

  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final Map<SessionId, Long> sequences = new HashMap<>();
  private Namespace namespace;
  private Timestamp now = Clusters.CREATED;
  private long nonces = 1000;

  @BeforeEach
  void format() {
    Genesis.format(store, Clusters.ofThree(), Level.SAFE_DEFAULTS);
    namespace = new Namespace(store);
  }

  @AfterEach
  void stateIsSound() {
    assertThat(Verifier.problems(store)).isEmpty();
  }

  @Test
  void adoptionTellsWhatWasAppliedAndWhatFailed() {
    SessionId old = open(NONCE, null);
    long first = grant(old);
    send(old, create("a", first));
    send(old, create("a", first + 1));
    send(old, flush(create("b", first + 2), create("a", first + 3)));
    send(old, flush(create("c", first + 4), create("d", first + 5)));
    expire(old);

    Outcome expected = Outcome.of(new Result.Adopted(5, List.of(3L, 4L)));
    SessionId adopter = open();
    assertThat(adopt(adopter, old)).isEqualTo(expected);
    assertThat(apply(new Command(adopter, 1, 1, new Mutation.AdoptSession(old, NONCE))))
        .as("the remembered outcome")
        .isEqualTo(expected);
    assertThat(adopt(adopter, old)).isEqualTo(expected);
    assertThat(adopt(open(), old)).isEqualTo(expected);
  }

  @Test
  void unusedInodeIdsMoveOnceAndPassOnThroughTheAdoptersTombstone() {
    SessionId old = open(NONCE, null);
    long first = grant(old);
    send(old, create("a", first));
    expire(old);
    UUID secondNonce = new UUID(0, 78);
    SessionId second = open(secondNonce, null);
    long own = grant(second);
    adopt(second, old);

    assertThat(send(second, create("used", first)).errno()).isEqualTo(Errno.EINVAL);
    assertThat(send(second, create("b", first + 1)).errno()).isEqualTo(Errno.OK);

    SessionId third = open();
    adopt(third, old);
    assertThat(send(third, create("c", first + 2)).errno()).isEqualTo(Errno.EINVAL);
    send(third, new Mutation.AdoptSession(second, secondNonce));
    assertThat(send(third, create("c", first + 1)).errno()).isEqualTo(Errno.EINVAL);
    assertThat(send(third, create("c", first + 2)).errno()).isEqualTo(Errno.OK);
    assertThat(send(third, create("d", own)).errno()).isEqualTo(Errno.OK);
  }

  @Test
  void adoptionEndsALiveSessionButNotWithAnotherNonce() {
    SessionId old = open(NONCE, null);
    SessionId adopter = open();

    assertThat(send(adopter, new Mutation.AdoptSession(old, new UUID(1, 1)))).isEqualTo(STALE);
    assertThat(send(old, new Mutation.GrantInodes(1)).errno()).isEqualTo(Errno.OK);

    assertThat(adopt(adopter, old).result()).isEqualTo(new Result.Adopted(1, List.of()));
    assertThat(send(old, new Mutation.GrantInodes(1)).result())
        .isEqualTo(new Result.SessionGone(old));
  }

  @Test
  void aSessionCannotAdoptItself() {
    SessionId session = open(NONCE, null);

    assertThat(adopt(session, session).errno()).isEqualTo(Errno.EINVAL);
  }

  @Test
  void aClosedOrEvictedSessionCannotBeAdopted() {
    SessionId closed = open(NONCE, null);
    send(closed, new Mutation.CloseSession());
    SessionId evicted = open(NONCE, null);
    system(new Mutation.ExpireSession(evicted, true));
    SessionId evictedLater = open(NONCE, null);
    expire(evictedLater);
    system(new Mutation.ExpireSession(evictedLater, true));

    assertThat(List.of(closed, evicted, evictedLater))
        .allSatisfy(old -> assertThat(adopt(open(), old)).isEqualTo(STALE));
  }

  @Test
  void aSessionThatLostADelegationCannotBeAdopted() {
    SessionId old = open(NONCE, null);
    InodeId file = new InodeId(grant(old));
    send(old, create("a", file.value()));
    send(old, new Mutation.Delegation(new DelegationChange.Acquire(file, 1, List.of())));
    system(new Mutation.MarkStale(old, 0));
    system(new Mutation.Delegation(new DelegationChange.Revoke(file)));

    assertThat(adopt(open(), old)).isEqualTo(STALE);
    expire(old);
    assertThat(adopt(open(), old)).isEqualTo(STALE);
  }

  @Test
  void onlyTheSameKeyOrALocalSessionAdopts() {
    KeyId key = enroll("own");
    SessionId old = open(NONCE, key);
    expire(old);

    assertThat(adopt(open(new UUID(1, 1), enroll("other")), old)).isEqualTo(STALE);
    assertThat(adopt(open(new UUID(1, 2), key), old).errno()).isEqualTo(Errno.OK);
    assertThat(adopt(open(), old).errno()).isEqualTo(Errno.OK);
  }

  @Test
  void revokingAKeyMakesItsTombstonesUselessEvenIfItIsEnrolledAgain() {
    KeyId key = enroll("own");
    SessionId endedBefore = open(NONCE, key);
    expire(endedBefore);
    SessionId endedAfter = open(NONCE, key);
    system(new Mutation.Access(new AccessChange.RemoveKey(key)));
    expire(endedAfter);

    assertThat(adopt(open(), endedBefore)).isEqualTo(STALE);
    SessionId adopter = open(new UUID(1, 1), enroll("own"));
    assertThat(adopt(adopter, endedBefore)).isEqualTo(STALE);
    assertThat(adopt(adopter, endedAfter)).isEqualTo(STALE);
  }

  @Test
  void noSessionFromBeforeARecoveryCanBeAdopted() {
    SessionId ended = open(NONCE, null);
    expire(ended);
    SessionId alive = open(NONCE, null);
    Renewal.renew(store, new ClusterId(new UUID(8, 8)), Clusters.ofThree().servers().getFirst());
    namespace = new Namespace(store);

    assertThat(adopt(open(), ended)).isEqualTo(STALE);
    assertThat(adopt(open(), alive)).isEqualTo(STALE);
    expire(alive);
    assertThat(adopt(open(), alive)).isEqualTo(STALE);
    SessionId later = open(NONCE, null);
    assertThat(adopt(open(), later).errno()).isEqualTo(Errno.OK);
  }

  @Test
  void aTombstoneLastsADayAndGoesWithTheNextOpening() {
    SessionId old = open(NONCE, null);
    SessionId adopter = open();
    expire(old);

    now = now.plusSeconds(Limits.TOMBSTONE_SECONDS - 1);
    assertThat(adopt(adopter, old).errno()).isEqualTo(Errno.OK);
    now = now.plusSeconds(1);
    assertThat(adopt(adopter, old)).isEqualTo(STALE);
    open();
    assertThat(Tombstone.read(store, old)).isNull();
  }

  @Test
  void theOldestTombstoneMakesRoom() {
    List<SessionId> ended = new ArrayList<>();
    for (int i = 0; i <= Limits.TOMBSTONES_MAX; i++) {
      ended.add(open());
      expire(ended.getLast());
    }

    assertThat(Tombstone.read(store, ended.get(0))).isNull();
    assertThat(Tombstone.read(store, ended.get(1))).isNotNull();
  }

  @Test
  void belowItsLevelExpiryLeavesNothingAndAdoptionIsRefused() {
    Scenario fs = new Scenario(Level.SCALE);
    SessionId old = fs.open(77);
    fs.system(new Mutation.ExpireSession(old));

    assertThat(Tombstone.read(fs.store(), old)).isNull();
    fs.refused(Errno.EOPNOTSUPP, new Mutation.AdoptSession(old, NONCE));
  }

  @Test
  void theVerifierFindsATombstoneOfALiveSession() {
    SessionId old = open(NONCE, null);
    expire(old);
    SessionId alive = open();
    byte[] key = Keys.session(Keys.SESSION_TOMBSTONE_TAG, alive);
    byte[] value = store.get(Table.SESSION, Keys.session(Keys.SESSION_TOMBSTONE_TAG, old));
    store.write(List.of(new MetaStore.Change(Table.SESSION, key, value)));

    assertThat(Verifier.problems(store))
        .anyMatch(problem -> problem.contains("has not ended"))
        .anyMatch(problem -> problem.contains("is not queued"));
    store.write(List.of(new MetaStore.Change(Table.SESSION, key, null)));
  }

  private Outcome apply(Command command) {
    return namespace.apply(namespace.appliedIndex() + 1, now, List.of(command)).getFirst();
  }

  private Result system(Mutation mutation) {
    Outcome outcome = apply(Command.system(mutation));
    assertThat(outcome.errno()).as("%s", mutation).isEqualTo(Errno.OK);
    return outcome.result();
  }

  private Outcome send(SessionId session, Mutation mutation) {
    return apply(new Command(session, sequences.merge(session, 1L, Long::sum), 1, mutation));
  }

  private SessionId open() {
    return open(new UUID(0, nonces++), null);
  }

  private SessionId open(UUID nonce, @Nullable KeyId key) {
    var open = new Mutation.OpenSession(nonce, ByteString.of("test"));
    Result opened = system(key == null ? open : new Mutation.OpenBoundSession(open, key));
    return ((Result.SessionOpened) opened).session();
  }

  private KeyId enroll(String machine) {
    KeyId key = new KeyId(Token.sha256(ByteString.of(machine)));
    system(new Mutation.Access(new AccessChange.AddMount(key, machine)));
    return key;
  }

  private void expire(SessionId session) {
    system(new Mutation.ExpireSession(session));
  }

  private Outcome adopt(SessionId adopter, SessionId ended) {
    return send(adopter, new Mutation.AdoptSession(ended, NONCE));
  }

  private long grant(SessionId session) {
    return Scenario.granted(send(session, new Mutation.GrantInodes(16)).result());
  }

  private Mutation flush(Mutation... changes) {
    return new Mutation.Together(
        Stream.of(changes).map(change -> new Mutation.Together.Part(now, change)).toList(),
        true,
        List.of());
  }

  private static Mutation create(String name, long inode) {
    int mode = FileType.REGULAR.modeBits() | 0644;
    return new Mutation.MakeNode(
        InodeId.ROOT,
        FileName.of(name),
        new InodeId(inode),
        mode,
        0,
        ByteString.EMPTY,
        Credentials.ROOT,
        true);
  }
}
