package io.distfs.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Members;
import io.distfs.server.membership.Membership.Step;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Random clusters whose disks are lost at any moment, and leaders that forget what they did. */
class MembershipTest {
  private static final int CLUSTERS = 2_000;
  private static final int FIRST_PORT = 7401;

  /** A cluster as the log and JRaft have it; a place is an address. */
  private static final class Cluster {
    private final Random random;
    private final int size;
    private List<ServerInfo> seated = new ArrayList<>();
    private List<Members.Waiting> waiting = new ArrayList<>();
    private Set<ServerId> group = new TreeSet<>();
    private final Set<ServerId> dead = new TreeSet<>();
    private int newest;

    Cluster(Random random) {
      this.random = random;
      this.size = 3 + random.nextInt(5);
      for (int place = 0; place < size; place++) {
        ServerInfo server = server(place);
        seated.add(server);
        group.add(server.id());
      }
    }

    private ServerInfo server(int place) {
      newest++;
      HostPort address = new HostPort("127.0.0.1", FIRST_PORT + place);
      return new ServerInfo(new ServerId(newest), new UUID(0, newest), address, 100, "");
    }

    ClusterMap map() {
      ClusterId id = new ClusterId(new UUID(1, 1));
      return new ClusterMap(id, 1, new Timestamp(0, 0), 3, seated);
    }

    boolean hasMajorityWithout(Set<ServerId> more) {
      return group.stream().filter(id -> !dead.contains(id) && !more.contains(id)).count()
          > group.size() / 2;
    }

    /** Whoever has that address loses its disk, and its folder is admitted anew. */
    void loseDisk() {
      int place = random.nextInt(size);
      ServerInfo old = seated.get(place);
      Set<ServerId> lost = new TreeSet<>(Set.of(old.id()));
      waiting.stream()
          .filter(each -> old.id().equals(each.replaces()))
          .forEach(each -> lost.add(each.server().id()));
      if (hasMajorityWithout(lost)) { // else nobody could admit it
        dead.addAll(lost);
        waiting.removeIf(each -> old.id().equals(each.replaces()));
        waiting.add(new Members.Waiting(server(place), old.id()));
      }
    }

    @Nullable Step next() {
      return Membership.next(map(), new Members(newest, waiting, false, 0), waiting, group);
    }

    /** Takes a step, or fails to; either way the next leader asks anew. */
    void take(Step step) {
      if (step instanceof Step.Vote vote) {
        assertThat(vote.voters()).containsAll(vote.newcomers());
        assertThat(vote.voters()).hasSizeLessThanOrEqualTo(size);
        Set<ServerId> alive = new TreeSet<>(vote.voters());
        alive.removeAll(dead);
        assertThat(alive.size()).as("%s of %s", vote, dead).isGreaterThan(vote.voters().size() / 2);
        group = vote.voters();
      } else if (step instanceof Step.Seat(ServerId seat)) {
        Members.Waiting newcomer =
            waiting.stream()
                .filter(each -> each.server().id().equals(seat))
                .findFirst()
                .orElseThrow();
        assertThat(group).contains(seat).doesNotContain(newcomer.replaces());
        seated.replaceAll(
            server -> server.id().equals(newcomer.replaces()) ? newcomer.server() : server);
        waiting.remove(newcomer);
      }
    }
  }

  @Test
  void everyLostServerIsReplacedAndNoStepTakesTheMajority() {
    for (int seed = 0; seed < CLUSTERS; seed++) {
      Random random = new Random(seed);
      Cluster cluster = new Cluster(random);
      for (int losses = random.nextInt(8); losses >= 0; losses--) {
        cluster.loseDisk();
        for (int steps = random.nextInt(4); steps > 0; steps--) {
          Step step = cluster.next();
          if (step != null) {
            cluster.take(step);
          }
        }
      }
      int steps = 0;
      for (Step step = cluster.next(); step != null; step = cluster.next()) {
        cluster.take(step);
        steps++;
        assertThat(steps).as("seed %d comes to an end", seed).isLessThanOrEqualTo(2 * cluster.size);
      }
      assertThat(cluster.group)
          .as("seed %d", seed)
          .containsExactlyInAnyOrderElementsOf(cluster.seated.stream().map(ServerInfo::id).toList())
          .doesNotContainAnyElementsOf(cluster.dead);
    }
  }

  private static final ServerId ONE = new ServerId(1);
  private static final ServerId TWO = new ServerId(2);
  private static final ServerId THREE = new ServerId(3);

  private static ServerInfo server(ServerId id) {
    return new ServerInfo(id, new UUID(0, id.value()), new HostPort("127.0.0.1", 7400), 100, "");
  }

  private static ClusterMap of(ServerId... servers) {
    return new ClusterMap(
        new ClusterId(new UUID(1, 1)),
        1,
        new Timestamp(0, 0),
        1,
        Stream.of(servers).map(MembershipTest::server).toList());
  }

  private static List<Members.Waiting> waiting(ServerId... servers) {
    return Stream.of(servers).map(id -> new Members.Waiting(server(id), null)).toList();
  }

  private static @Nullable Step next(
      ClusterMap map, boolean pair, List<Members.Waiting> waiting, ServerId... group) {
    return Membership.next(
        map, new Members(3, waiting, pair, 0), waiting, new TreeSet<>(List.of(group)));
  }

  @Test
  void secondServerWaitsForAThirdAndBothVoteAtOnce() {
    assertThat(next(of(ONE), false, waiting(TWO), ONE)).isNull();
    assertThat(next(of(ONE), false, waiting(TWO, THREE), ONE))
        .isEqualTo(new Step.Vote(Set.of(TWO, THREE), Set.of(ONE, TWO, THREE)));
    assertThat(next(of(ONE), false, waiting(THREE), ONE, TWO, THREE))
        .as("the other one does not answer now")
        .isEqualTo(new Step.Seat(THREE));
    assertThat(next(of(ONE, THREE), false, waiting(TWO), ONE, TWO, THREE))
        .isEqualTo(new Step.Seat(TWO));
  }

  @Test
  void whoWasRemovedWhileItWaitedVotesNoMore() {
    assertThat(next(of(ONE, TWO), false, waiting(), ONE, TWO, THREE))
        .isEqualTo(new Step.Vote(Set.of(), Set.of(ONE, TWO)));
    assertThat(next(of(ONE, TWO), false, waiting(), ONE, TWO)).isNull();
  }

  @Test
  void voteOfARemovedNewcomerGoesBackOnceTheServerItWasToReplaceAnswers() {
    ServerId four = new ServerId(4);
    ClusterMap map = of(ONE, TWO, THREE);
    Set<ServerId> group = Set.of(ONE, TWO, four);
    Members replacing = new Members(4, List.of(new Members.Waiting(server(four), THREE)), false, 0);
    assertThat(Membership.candidates(map, replacing, group)).isEqualTo(replacing.waiting());

    Members removed = new Members(4, List.of(), false, 0);
    assertThat(Membership.next(map, removed, List.of(), group))
        .as("while it is silent")
        .isEqualTo(new Step.Vote(Set.of(), Set.of(ONE, TWO)));
    assertThat(Membership.next(map, removed, Membership.candidates(map, removed, group), group))
        .isEqualTo(new Step.Vote(Set.of(THREE), Set.of(ONE, TWO, THREE)));
    assertThat(Membership.candidates(map, removed, Set.of(ONE, TWO, THREE))).isEmpty();
  }

  @Test
  void pairGoesOnAsTwoAndMoreComeOneByOne() {
    assertThat(next(of(ONE), true, waiting(TWO), ONE))
        .isEqualTo(new Step.Vote(Set.of(TWO), Set.of(ONE, TWO)));
    assertThat(next(of(ONE, TWO), false, waiting(THREE), ONE, TWO))
        .isEqualTo(new Step.Vote(Set.of(THREE), Set.of(ONE, TWO, THREE)));
  }
}
