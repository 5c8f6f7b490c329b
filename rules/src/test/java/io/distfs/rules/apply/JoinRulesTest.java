package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.check.Verifier;
import io.distfs.rules.query.AccessReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.KeyCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Members;
import io.distfs.rules.row.SessionTerm;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Servers of other machines come into a cluster that began as one server. */
class JoinRulesTest {
  private static final ByteString SECRET = Token.sha256(ByteString.of("a secret"));
  private static final HostPort HERE = new HostPort("127.0.0.1", 7400);
  private static final ServerId ONE = new ServerId(1);
  private static final ServerId TWO = new ServerId(2);
  private static final ServerId THREE = new ServerId(3);

  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final StateFacts facts = new StateFacts(store);
  private Namespace namespace;
  private long index;
  private int token;

  @BeforeEach
  void beginWithOne() {
    ClusterMap three = Clusters.ofThree();
    ClusterMap one =
        new ClusterMap(
            new ClusterId(new UUID(1, 2)),
            1,
            Clusters.CREATED,
            1,
            List.of(three.servers().getFirst().at(HERE)));
    Genesis.format(store, one, Level.JOINING);
    namespace = new Namespace(store);
    token =
        number(
            apply(
                new Mutation.Access(
                    new AccessChange.MakeToken(
                        SECRET, Token.Role.SERVER, 3600, IssuedToken.ANY_NUMBER))));
  }

  @AfterEach
  void stateIsSound() {
    assertThat(Verifier.problems(store)).isEmpty();
  }

  private Outcome apply(Mutation mutation) {
    index++;
    Timestamp now = Clusters.CREATED.plusSeconds(index);
    return namespace.apply(index, now, List.of(Command.system(mutation))).getFirst();
  }

  private static int number(Outcome outcome) {
    assertThat(outcome.errno()).isEqualTo(Errno.OK);
    return (int) ((Result.Granted) outcome.result()).first();
  }

  private static KeyId key(int machine) {
    return new KeyId(Token.sha256(ByteString.of("key " + machine)));
  }

  private Outcome join(int machine, int key, @Nullable ServerId replaces) {
    return apply(
        new Mutation.Members(
            new MemberChange.Join(
                new MemberChange.ShownToken(token, SECRET),
                key(key),
                new UUID(9, machine),
                HERE,
                new HostPort("10.0.0." + machine, 7400),
                "machine-" + machine,
                replaces)));
  }

  private void seat(ServerId server) {
    assertThat(apply(new Mutation.SeatServer(server)).errno()).isEqualTo(Errno.OK);
  }

  private Errno copies(int wanted) {
    return apply(new Mutation.Members(new MemberChange.SetCopies(wanted))).errno();
  }

  private void three() {
    assertThat(number(join(12, 12, null))).isEqualTo(2);
    assertThat(number(join(13, 13, null))).isEqualTo(3);
    seat(TWO);
    seat(THREE);
  }

  @Test
  void clusterGrowsAndItsCopiesWithItUpToThree() {
    assertThat(facts.clusterMap().replicas()).isEqualTo(1);
    three();
    assertThat(number(join(14, 14, null))).isEqualTo(4);
    assertThat(facts.clusterMap().replicas()).isEqualTo(3);
    seat(new ServerId(4));
    assertThat(facts.clusterMap().replicas()).isEqualTo(3);
    assertThat(facts.clusterMap().servers()).hasSize(4);
    assertThat(facts.members().waiting()).isEmpty();
  }

  @Test
  void numberOfCopiesThatSomebodyChoseStays() {
    three();
    assertThat(copies(4)).isEqualTo(Errno.EINVAL);
    assertThat(copies(2)).isEqualTo(Errno.OK);
    number(join(14, 14, null));
    seat(new ServerId(4));
    assertThat(facts.clusterMap().replicas()).isEqualTo(2);
    assertThat(copies(0)).isEqualTo(Errno.OK);
    assertThat(facts.clusterMap().replicas()).isEqualTo(3);
  }

  /** Its answer may have been lost; a new key takes the place of one that was stolen. */
  @Test
  void sameFolderKeepsItsNumber() {
    assertThat(number(join(12, 12, null))).isEqualTo(2);
    assertThat(number(join(12, 12, null))).isEqualTo(2);
    assertThat(number(join(12, 99, null))).isEqualTo(2);
    assertThat(new AccessReader(store).keys()).extracting(KnownKey::key).containsExactly(key(99));
  }

  @Test
  void serverTakesThePlaceOfTheOneThatIsNamedOrHadItsAddress() {
    three();
    assertThat(join(14, 14, new ServerId(9)).errno()).isEqualTo(Errno.ENODEV);
    assertThat(number(join(14, 14, THREE))).isEqualTo(4);
    assertThat(facts.members().waiting(new ServerId(4)))
        .extracting(Members.Waiting::replaces)
        .isEqualTo(THREE);
    seat(new ServerId(4));
    assertThat(facts.members().isOver(THREE, facts.clusterMap())).isTrue();
    assertThat(new AccessReader(store).key(key(13))).isNull();

    // The machine of server 2 with a new disk, so another folder and another key.
    Outcome anew =
        apply(
            new Mutation.Members(
                new MemberChange.Join(
                    null,
                    key(22),
                    new UUID(9, 22),
                    HERE,
                    new HostPort("10.0.0.12", 7400),
                    "machine-12",
                    null)));
    assertThat(number(anew)).isEqualTo(5);
    seat(new ServerId(5));
    assertThat(facts.clusterMap().servers()).hasSize(3);
    assertThat(facts.clusterMap().server(TWO)).isNull();
    assertThat(Objects.requireNonNull(new AccessReader(store).key(key(22))).holder())
        .isEqualTo(new KeyHolder.Server(new ServerId(5)));
  }

  @Test
  void oneThatWaitedIsReplacedLikeAnyOther() {
    number(join(12, 12, null));
    assertThat(number(join(13, 13, TWO))).isEqualTo(3);
    assertThat(facts.members().waiting()).hasSize(1);
    assertThat(facts.members().waiting(THREE)).extracting(Members.Waiting::replaces).isNull();
    assertThat(facts.members().isOver(TWO, facts.clusterMap())).isTrue();
  }

  @Test
  void oneThatNeverCameIsForgottenWithItsKey() {
    three();
    number(join(14, 14, null));
    ServerId four = new ServerId(4);
    assertThat(remove(four)).isEqualTo(Errno.OK);
    assertThat(facts.members().waiting()).isEmpty();
    assertThat(facts.members().isOver(four, facts.clusterMap())).isTrue();
    assertThat(new AccessReader(store).key(key(14))).isNull();
    assertThat(remove(four)).isEqualTo(Errno.ENODEV);
    assertThat(remove(TWO)).isEqualTo(Errno.EBUSY);
  }

  private Errno remove(ServerId server) {
    return apply(new Mutation.Members(new MemberChange.Remove(server))).errno();
  }

  @Test
  void tokenOfAMountAndAnEighthServerAreRefused() {
    int mounts =
        number(
            apply(
                new Mutation.Access(
                    new AccessChange.MakeToken(
                        SECRET, Token.Role.MOUNT, 3600, IssuedToken.ANY_NUMBER))));
    int servers = token;
    token = mounts;
    assertThat(join(12, 12, null).errno()).isEqualTo(Errno.EOPNOTSUPP);
    token = servers;
    for (int machine = 12; machine < 18; machine++) {
      number(join(machine, machine, null));
    }
    assertThat(join(18, 18, null).errno()).isEqualTo(Errno.EMLINK);
    assertThat(number(join(18, 18, ONE))).isEqualTo(8);
  }

  @Test
  void withLearnersThirtyTwoServersJoin() {
    assertThat(apply(new Mutation.RaiseLevel(FeatureLevel.LEARNERS)).errno()).isEqualTo(Errno.OK);
    for (int machine = 12; machine < 43; machine++) {
      ServerId joined = new ServerId(number(join(machine, machine, null)));
      assertThat(apply(new Mutation.SeatServer(joined)).errno()).isEqualTo(Errno.OK);
    }
    assertThat(facts.clusterMap().servers()).hasSize(32);
    assertThat(join(43, 43, null).errno()).isEqualTo(Errno.EMLINK);
    assertThat(number(join(43, 43, ONE))).isEqualTo(33);
  }

  @Test
  void endsOfLogsNeverGoBackAndAreThoseOfServersThereAre() {
    three();
    noteLogs(new MemberChange.LogEnd(TWO, 100), new MemberChange.LogEnd(THREE, 90));
    noteLogs(new MemberChange.LogEnd(TWO, 80));
    assertThat(facts.logEnds().of(TWO)).isEqualTo(100);
    number(join(14, 14, THREE));
    seat(new ServerId(4));
    noteLogs(new MemberChange.LogEnd(TWO, 120));
    assertThat(facts.logEnds().ends()).containsOnly(Map.entry(TWO, 120L));
  }

  @Test
  void shorterTimeForSessionsCountsWhenTheLongerOneHasPassed() {
    keepSessions(60_000);
    keepSessions(10_000);
    SessionTerm term = Objects.requireNonNull(facts.sessionTerm());
    assertThat(term.millis()).isEqualTo(10_000);
    assertThat(term.kept(term.since().plusSeconds(59))).isEqualTo(60_000);
    assertThat(term.kept(term.since().plusSeconds(62))).isEqualTo(10_000);
    keepSessions(90_000);
    assertThat(Objects.requireNonNull(facts.sessionTerm()).kept(term.since())).isEqualTo(90_000);
  }

  private void keepSessions(long millis) {
    Mutation keep = new Mutation.Members(new MemberChange.KeepSessions(millis));
    assertThat(apply(keep).errno()).isEqualTo(Errno.OK);
  }

  private void noteLogs(MemberChange.LogEnd... ends) {
    Mutation note = new Mutation.Members(new MemberChange.NoteLogs(List.of(ends)));
    assertThat(apply(note).errno()).isEqualTo(Errno.OK);
  }

  @Test
  void whatWasSetOutlivesARestart() {
    three();
    assertThat(apply(new Mutation.Members(new MemberChange.Pair())).errno()).isEqualTo(Errno.OK);
    assertThat(copies(2)).isEqualTo(Errno.OK);
    number(join(14, 14, null));
    Members members = new StateFacts(store).members();
    assertThat(members.pair()).isTrue();
    assertThat(members.copies()).isEqualTo(2);
    assertThat(members.waiting()).hasSize(1);
  }

  private Errno sponsor(int key, ServerId server) {
    return apply(new Mutation.Access(new AccessChange.SponsorMount(key(key), "m", server))).errno();
  }

  private List<KeyId> mountKeys() {
    return new AccessReader(store)
        .keys().stream()
            .filter(known -> known.holder() instanceof KeyHolder.Mount)
            .map(KnownKey::key)
            .toList();
  }

  @Test
  void sponsoredMountKeysLeaveWithTheirServer() {
    three();
    apply(new Mutation.RaiseLevel(Level.SPONSORED_KEYS));
    apply(new Mutation.Access(new AccessChange.AddMount(key(100), "m")));
    assertThat(List.of(sponsor(100, THREE), sponsor(102, TWO), sponsor(103, THREE)))
        .containsOnly(Errno.OK);
    assertThat(number(join(12, 22, null))).as("a new key for server 2").isEqualTo(2);
    sponsor(104, new ServerId(number(join(14, 14, THREE)))); // superseded while it waits
    seat(new ServerId(number(join(15, 15, THREE))));
    ServerId cancelled = new ServerId(number(join(16, 16, null)));
    sponsor(106, cancelled);
    apply(new Mutation.Members(new MemberChange.Remove(cancelled)));
    assertThat(mountKeys()).containsExactlyInAnyOrder(key(100), key(102));
    assertThat(sponsor(103, THREE)).isEqualTo(Errno.EINVAL);
  }

  @Test
  void machineKeepsItsMountKeyOverADiskSwap() {
    three();
    apply(new Mutation.RaiseLevel(Level.SPONSORED_KEYS));
    sponsor(103, THREE);
    MemberChange swap =
        new MemberChange.Join(
            null,
            key(23),
            new UUID(9, 23),
            HERE,
            new HostPort("10.0.0.13", 7400),
            "machine-13",
            THREE);
    ServerId swapped = new ServerId(number(apply(new Mutation.Members(swap))));
    seat(swapped);
    assertThat(mountKeys()).containsExactly(key(103));
    seat(new ServerId(number(join(15, 15, swapped))));
    assertThat(mountKeys()).isEmpty();
  }

  @Test
  void sponsoredKeyKeepsItsStoredForm() {
    KnownKey known = KnownKey.ofMount(5, key(1), "m", new Timestamp(0, 0)).sponsoredBy(THREE);
    String golden = "01" + "00000005" + "03" + "0003" + "000000000000000000000000" + "6d";
    assertThat(HexFormat.of().formatHex(KeyCodec.encode(known))).isEqualTo(golden);
    assertThat(KeyCodec.decode(Keys.key(key(1)), HexFormat.of().parseHex(golden))).isEqualTo(known);
  }
}
