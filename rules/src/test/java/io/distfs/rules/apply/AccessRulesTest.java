package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.check.Verifier;
import io.distfs.rules.query.AccessReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.Table;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who comes in by which token, and whose keys count. */
class AccessRulesTest {
  private static final ByteString SECRET = Token.sha256(ByteString.of("a secret"));
  private static final int HOUR = 3600;
  private static final ServerId TWO = new ServerId(2);

  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final AccessReader access = new AccessReader(store);
  private Namespace namespace;
  private Timestamp now = Clusters.CREATED;
  private long index;

  @BeforeEach
  void format() {
    Genesis.format(store, Clusters.ofThree(), Level.KEYS);
    namespace = new Namespace(store);
  }

  @AfterEach
  void stateIsSound() {
    assertThat(Verifier.problems(store)).isEmpty();
  }

  private static KeyId key(int number) {
    return new KeyId(Token.sha256(ByteString.of("key " + number)));
  }

  private Outcome change(AccessChange change) {
    index++;
    now = now.plusSeconds(1);
    Command command = Command.system(new Mutation.Access(change));
    return namespace.apply(index, now, List.of(command)).getFirst();
  }

  private int number(AccessChange change) {
    Outcome outcome = change(change);
    assertThat(outcome.errno()).isEqualTo(Errno.OK);
    return (int) ((Result.Granted) outcome.result()).first();
  }

  private int token(int uses) {
    return number(new AccessChange.MakeToken(SECRET, Token.Role.MOUNT, HOUR, uses));
  }

  private static AccessChange.Enroll enroll(int token, int key) {
    return new AccessChange.Enroll(token, SECRET, key(key), "machine " + key);
  }

  private static AccessChange server(int key, ServerId id) {
    return new AccessChange.AddServer(key(key), id, new HostPort("10.0.0.12", 7400), "b");
  }

  @Test
  void serverThatMovesKeepsTheNumberOfItsKey() {
    int number = number(server(1, TWO));
    HostPort next = new HostPort("10.0.0.99", 7400);
    assertThat(number(new AccessChange.AddServer(key(1), TWO, next, "b"))).isEqualTo(number);
    assertThat(Objects.requireNonNull(access.key(key(1))).address()).isEqualTo(next);
    assertThat(access.keys()).hasSize(1);
  }

  @Test
  void machineComesInByAToken() {
    int token = token(IssuedToken.ANY_NUMBER);
    int first = number(enroll(token, 1));
    assertThat(number(enroll(token, 2))).isEqualTo(first + 1);
    assertThat(access.key(key(1)))
        .isEqualTo(KnownKey.ofMount(first, key(1), "machine 1", now.plusSeconds(-1)));
    assertThat(access.keys()).hasSize(2);
  }

  /** Its answer may have been lost, and the token be over since. */
  @Test
  void sameKeyGetsTheSameAnswerAndCostsNoSecondUse() {
    int token = token(2);
    int number = number(enroll(token, 1));
    assertThat(number(enroll(token, 1))).isEqualTo(number);
    assertThat(number(enroll(token, 2))).isEqualTo(number + 1);
    assertThat(change(enroll(token, 3)).errno()).isEqualTo(Errno.EPERM);
    assertThat(number(enroll(token, 1))).isEqualTo(number);
    assertThat(change(new AccessChange.RevokeToken(token)).errno()).isEqualTo(Errno.OK);
    assertThat(number(enroll(token, 1))).isEqualTo(number);
    assertThat(change(enroll(token, 3)).errno()).isEqualTo(Errno.ENOENT);
  }

  @Test
  void tokenEndsByTheTimeInTheLog() {
    int token = token(IssuedToken.ANY_NUMBER);
    now = now.plusSeconds(HOUR - 2);
    assertThat(change(enroll(token, 1)).errno()).isEqualTo(Errno.OK);
    assertThat(change(enroll(token, 2)).errno()).isEqualTo(Errno.ETIMEDOUT);
  }

  @Test
  void anotherSecretAndAServersTokenAreRefused() {
    int token = token(IssuedToken.ANY_NUMBER);
    ByteString other = Token.sha256(ByteString.of("another"));
    assertThat(change(new AccessChange.Enroll(token, other, key(1), "x")).errno())
        .isEqualTo(Errno.EACCES);
    int servers =
        number(new AccessChange.MakeToken(SECRET, Token.Role.SERVER, HOUR, Integer.MAX_VALUE));
    assertThat(change(enroll(servers, 1)).errno()).isEqualTo(Errno.EOPNOTSUPP);
    assertThat(access.keys()).isEmpty();
  }

  @Test
  void tokensThatAreOverMakeRoomTheOldestFirst() {
    int live = token(IssuedToken.ANY_NUMBER);
    int used = token(1);
    assertThat(number(enroll(used, 1))).isPositive();
    for (int i = 2; i < Limits.TOKENS_MAX; i++) {
      assertThat(token(1)).isPositive();
    }
    assertThat(token(1)).isEqualTo(Limits.TOKENS_MAX + 1);
    assertThat(access.token(used)).isNull();
    assertThat(access.token(live)).isNotNull();
    AccessChange more = new AccessChange.MakeToken(SECRET, Token.Role.MOUNT, HOUR, 1);
    assertThat(change(more).errno()).isEqualTo(Errno.ENOSPC);
    now = now.plusSeconds(HOUR);
    assertThat(change(more).errno()).isEqualTo(Errno.OK);
    assertThat(access.tokens()).hasSize(Limits.TOKENS_MAX);
  }

  @Test
  void removedMountComesInAgainByAToken() {
    int token = token(IssuedToken.ANY_NUMBER);
    int first = number(enroll(token, 1));
    assertThat(change(new AccessChange.RemoveKey(key(1))).errno()).isEqualTo(Errno.OK);
    assertThat(access.key(key(1))).isNull();
    assertThat(change(new AccessChange.RemoveKey(key(1))).errno()).isEqualTo(Errno.ENOENT);
    assertThat(number(enroll(token, 1))).isEqualTo(first + 1);
  }

  /** It goes on reporting it, and nobody wants it back by that. */
  @Test
  void removedKeyOfAServerStaysOutAndItsNextOneComesIn() {
    AccessChange one = server(1, TWO);
    assertThat(number(one)).isEqualTo(number(one));
    assertThat(change(new AccessChange.RemoveKey(key(1))).errno()).isEqualTo(Errno.OK);
    assertThat(Objects.requireNonNull(access.key(key(1))).holder()).isNull();
    assertThat(change(one).errno()).isEqualTo(Errno.EEXIST);
    assertThat(change(enroll(token(1), 1)).errno()).isEqualTo(Errno.EEXIST);
    assertThat(change(server(2, TWO)).errno()).isEqualTo(Errno.OK);
    assertThat(change(server(3, TWO)).errno()).isEqualTo(Errno.OK);
    assertThat(access.key(key(2))).as("a server has one key").isNull();
    assertThat(change(server(4, new ServerId(9))).errno()).isEqualTo(Errno.EINVAL);
  }

  @Test
  void keyOfAReplacedServerIsNobodys() {
    assertThat(change(server(1, TWO)).errno()).isEqualTo(Errno.OK);
    Mutation admit =
        new Mutation.AdmitServer(new UUID(8, 8), Clusters.ofThree().servers().get(1).address());
    for (Mutation step : List.of(admit, new Mutation.SeatServer(new ServerId(4)))) {
      index++;
      now = now.plusSeconds(1);
      assertThat(namespace.apply(index, now, List.of(Command.system(step))).getFirst().errno())
          .isEqualTo(Errno.OK);
    }
    assertThat(access.keys()).isEmpty();
  }

  @Test
  void keysAreRefusedBelowTheirLevel() {
    InMemoryMetaStore older = new InMemoryMetaStore();
    Genesis.format(older, Clusters.ofThree(), Level.KEYS - 1);
    Command command = Command.system(new Mutation.Access(new AccessChange.RevokeToken(1)));
    assertThat(new Namespace(older).apply(1, now, List.of(command)).getFirst().errno())
        .isEqualTo(Errno.EOPNOTSUPP);
  }

  private Outcome system(Mutation mutation) {
    return namespace.apply(++index, now, List.of(Command.system(mutation))).getFirst();
  }

  @Test
  void readOnlyKeyNeedsItsLevelAndNoTokenWidensIt() {
    ByteString secret = key(9).sha256();
    var readOnly = new AccessChange.MakeToken(secret, Token.Role.READ_ONLY_MOUNT, 60, 5);
    assertThat(change(readOnly).errno()).isEqualTo(Errno.EOPNOTSUPP);
    system(new Mutation.RaiseLevel(Level.READ_ONLY_KEYS));

    number(new AccessChange.Enroll(number(readOnly), secret, key(1), "x"));
    int full = number(new AccessChange.MakeToken(secret, Token.Role.MOUNT, 60, 5));
    number(new AccessChange.Enroll(full, secret, key(1), "x"));
    number(new AccessChange.SponsorMount(key(1), "x", TWO));

    assertThat(access.keys())
        .extracting(KnownKey::holder)
        .containsExactly(new KeyHolder.Mount(true));
    assertThat(store.get(Table.META, Keys.key(key(1)))).startsWith(1, 0, 0, 0, 1, 4);
  }

  @Test
  void sessionKeepsTheKeyThatOpenedIt() {
    system(new Mutation.RaiseLevel(Level.READ_ONLY_KEYS));
    var open = new Mutation.OpenSession(new UUID(1, 2), ByteString.of("c"));
    system(new Mutation.OpenBoundSession(open, key(1)));
    system(new Mutation.OpenBoundSession(open, key(2)));

    assertThat(new StateFacts(store).sessions())
        .extracting(SessionIdentity::key)
        .containsExactly(key(1));
  }

  @Test
  void boundSessionKeepsItsFormat() {
    KeyId key = new KeyId(ByteString.of("k".repeat(KeyId.BYTES)));
    var identity =
        new SessionIdentity(
            new SessionId(1), new UUID(1, 2), new Timestamp(3, 4), ByteString.of("c"), key);
    byte[] golden =
        HexFormat.of()
            .parseHex(
                "0200000020"
                    + "6b".repeat(KeyId.BYTES)
                    + "00000000000000010000000000000002"
                    + "000000000000000300000004"
                    + "63");
    assertThat(identity.encode()).isEqualTo(golden);
    assertThat(SessionIdentity.decode(identity.session(), golden)).isEqualTo(identity);
  }
}
