package io.distfs.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Members;
import io.distfs.rules.row.ServerState;
import io.distfs.rules.row.ServerStates;
import io.distfs.server.raft.RaftGroup;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Random clusters of up to 32 servers, whose leaders fail in the middle of steps. */
class GroupPlannerTest {
  private static final ServerId LEADER = new ServerId(1);
  private static final int STEPS_MAX = 300;

  private static final class Cluster {
    private final Random random;
    private final int domains;
    private final Map<ServerId, ServerInfo> seated = new TreeMap<>();
    private final List<Members.Waiting> waiting = new ArrayList<>();
    private final Set<ServerId> alive = new TreeSet<>();
    private ServerStates states = ServerStates.NORMAL;
    private RaftGroup group;

    private boolean catchesUp = true;
    private int newest;
    private final PromotionBackoff backoff = new PromotionBackoff();
    private final Set<ServerId> unpromotable = new TreeSet<>();

    Cluster(int seed, int servers) {
      random = new Random(seed);
      domains = 1 + seed % 8;
      Stream.generate(this::newServer)
          .limit(servers)
          .forEach(server -> seated.put(server.id(), server));
      group = new RaftGroup(alive, Set.of());
    }

    private ServerInfo newServer() {
      ServerId id = new ServerId(++newest);
      alive.add(id);
      return new ServerInfo(
          id,
          new UUID(0, newest),
          new HostPort("host" + id, 7400),
          100,
          "rack" + random.nextInt(domains));
    }

    void join(@Nullable ServerId replaces) {
      waiting.add(new Members.Waiting(newServer(), replaces));
    }

    void randomEvent() {
      ServerId server = List.copyOf(seated.keySet()).get(random.nextInt(1, seated.size()));
      Set<ServerId> others = new TreeSet<>(alive);
      others.remove(server);
      int event = group.hasQuorum(others) && others.size() >= 3 ? random.nextInt(7) : 0;
      switch (event) {
        case 1, 2 -> {
          alive.remove(server);
          states = states.with(server, ServerState.NORMAL.withOut(true));
        }
        case 3 -> {
          alive.add(server);
          states = states.with(server, ServerState.NORMAL);
        }
        case 4 -> states = states.with(server, states.of(server).asLeaving());
        case 5 -> {
          alive.remove(server);
          join(server);
        }
        default ->
            IntStream.range(0, Math.min(random.nextInt(1, 4), 32 - seated.size()))
                .forEach(_ -> join(null));
      }
    }

    void settle() {
      for (int steps = 0; steps < STEPS_MAX; steps++) {
        ClusterMap map =
            new ClusterMap(
                new ClusterId(new UUID(1, 1)), 1, Timestamp.EPOCH, 3, List.copyOf(seated.values()));
        Members members = new Members(newest, waiting, false, 0);
        List<Members.Waiting> answering =
            Membership.candidates(map, members, group.servers()).stream()
                .filter(
                    each ->
                        alive.contains(each.server().id())
                            && !states.of(each.server().id()).leaving())
                .toList();
        Set<ServerId> ready = new TreeSet<>(group.servers());
        ready.removeIf(id -> !alive.contains(id) || !seated.containsKey(id));
        GroupPlanner planner =
            new GroupPlanner(
                map,
                members,
                states,
                group,
                new GroupPlanner.Contacts(
                    alive,
                    backoff.due(ready, 0),
                    answering,
                    catchesUp ? group.servers() : Set.of()));
        Membership.Step step = planner.next(LEADER);
        if (step == null) {
          return;
        }
        if (step instanceof Membership.Step.MoveVote move && unpromotable.contains(move.to())) {
          group = planner.stages(move).getFirst();
          backoff.failed(step, 0);
        } else {
          take(step, planner);
        }
      }
      throw new AssertionError("the steps do not end: " + group);
    }

    private void take(Membership.Step step, GroupPlanner planner) {
      switch (step) {
        case Membership.Step.Vote vote -> reconfigure(planner.withVoters(vote.voters()));
        case Membership.Step.MoveVote move ->
            planner.stages(move).stream().limit(random.nextInt(1, 3)).forEach(this::reconfigure);
        case Membership.Step.Learn learn ->
            reconfigure(new RaftGroup(group.voters(), learn.learners()));
        case Membership.Step.Retire retire -> remove(retire.server());
        case Membership.Step.HandOver _ -> throw new AssertionError("the leader is not leaving");
        case Membership.Step.Seat(ServerId id) -> {
          assertThat(group.servers()).contains(id);
          Members.Waiting newcomer =
              waiting.stream()
                  .filter(each -> each.server().id().equals(id))
                  .findAny()
                  .orElseThrow();
          waiting.remove(newcomer);
          Optional.ofNullable(newcomer.replaces()).ifPresent(this::remove);
          seated.put(id, newcomer.server());
        }
      }
    }

    private void remove(ServerId server) {
      assertThat(group.voters()).doesNotContain(server);
      seated.remove(server);
      alive.remove(server);
      states = states.with(server, ServerState.NORMAL);
    }

    /** An interrupted change leaves the servers that were to change their roles with none. */
    private void reconfigure(RaftGroup target) {
      assertThat(target.voters())
          .contains(LEADER)
          .hasSizeLessThanOrEqualTo(Math.max(7, group.voters().size()));
      assertThat(target.hasQuorum(alive)).isTrue();
      Set<ServerId> unchanged = new TreeSet<>(target.learners());
      unchanged.retainAll(group.learners());
      group =
          random.nextInt(4) > 0
              ? target
              : new RaftGroup((random.nextBoolean() ? group : target).voters(), unchanged);
    }

    long votersBeside(ServerId server) {
      String domain = Objects.requireNonNull(seated.get(server)).failureDomain();
      return seated.values().stream()
          .filter(each -> group.voters().contains(each.id()) && each.failureDomain().equals(domain))
          .count();
    }
  }

  @Test
  void sevenLiveServersVoteSpreadOverDomainsAndTheOthersLearn() {
    for (int seed = 0; seed < 60; seed++) {
      Cluster cluster = new Cluster(seed, 3 + seed % 30);
      cluster.settle();
      for (int event = 0; event < 30; event++) {
        cluster.randomEvent();
        cluster.settle();

        RaftGroup group = cluster.group;
        assertThat(cluster.waiting).as("seed %d", seed).isEmpty();
        assertThat(group.servers())
            .as("seed %d", seed)
            .containsAll(cluster.alive)
            .isSubsetOf(cluster.seated.keySet());
        assertThat(group.voters())
            .as("seed %d", seed)
            .filteredOn(cluster.alive::contains)
            .hasSize(Math.min(7, cluster.alive.size()));
        long most = group.voters().stream().mapToLong(cluster::votersBeside).max().orElseThrow();
        assertThat(group.learners())
            .as("seed %d", seed)
            .isSubsetOf(cluster.alive)
            .allMatch(id -> cluster.votersBeside(id) >= most - 1);
      }
    }
  }

  @Test
  void silentVoterKeepsItsVoteUntilItIsOut() {
    Cluster cluster = new Cluster(0, 9);
    cluster.settle();
    RaftGroup before = cluster.group;
    cluster.alive.remove(new ServerId(2));
    cluster.settle();
    assertThat(cluster.group).isEqualTo(before);
  }

  @Test
  void voteGoesToAnotherLearnerAfterAFailedPromotion() {
    Cluster cluster = new Cluster(0, 9);
    cluster.settle();
    Set<ServerId> stuck = Set.of(new ServerId(8));
    cluster.unpromotable.addAll(stuck);
    cluster.alive.remove(new ServerId(2));
    cluster.states = cluster.states.with(new ServerId(2), ServerState.NORMAL.withOut(true));
    cluster.settle();
    assertThat(cluster.group.learners()).isEqualTo(stuck);
    assertThat(cluster.group.voters()).hasSize(7).contains(new ServerId(9));
    assertThat(cluster.backoff.due(stuck, PromotionBackoff.PAUSE.toNanos())).isEqualTo(stuck);
  }

  @Test
  void learnerEntersTheMapOnlyWhenItHasCaughtUp() {
    Cluster cluster = new Cluster(0, 7);
    cluster.catchesUp = false;
    cluster.join(null);
    cluster.settle();
    assertThat(cluster.group.learners()).containsExactly(new ServerId(8));
    assertThat(cluster.seated).hasSize(7);
  }
}
