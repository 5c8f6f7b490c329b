package io.distfs.server.membership;

import io.distfs.rules.row.Members;
import io.distfs.rules.row.ServerStates;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StoreReport;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the voters of a cluster that has more servers than votes. Pure, so any leader continues
 * where the last one stopped.
 *
 * @param responsive the servers that respond, the leader among them
 * @param ready the servers that could take a vote now; see {@link #ready(ClusterMap, Members, List,
 *     long)}
 */
record VoterPolicy(
    ClusterMap map,
    ServerStates states,
    Set<ServerId> voters,
    Set<ServerId> responsive,
    Set<ServerId> ready) {
  /** Reports are a second or two old, in which a busy leader commits thousands of entries. */
  private static final long LAG_ENTRIES_MAX = 20_000;

  /**
   * The servers that follow the log, have space for it, and are not being replaced. One whose
   * failure domain is not yet in the map would pass for a domain of its own.
   */
  static Set<ServerId> ready(
      ClusterMap map, Members members, List<ClusterState.Member> reports, long appliedIndex) {
    Set<ServerId> ready = new TreeSet<>();
    for (ClusterState.Member member : reports) {
      ServerReport report = member.report();
      ServerInfo server = map.server(report.server());
      StoreReport store = report.store();
      if (server != null
          && member.alive()
          && !report.diskFull()
          && appliedIndex - report.appliedIndex() <= LAG_ENTRIES_MAX
          && store != null
          && store.domain().equals(server.failureDomain())
          && members.waiting().stream().noneMatch(each -> server.id().equals(each.replaces()))) {
        ready.add(server.id());
      }
    }
    return ready;
  }

  /** The next step, or null if the votes are where they should be. */
  Membership.@Nullable Step next(ServerId leader) {
    if (voters.size() > MemberChange.VOTERS_MAX) { // 'format' makes every server a voter
      return dead()
          .or(() -> dispensable(leader))
          .map(server -> new Membership.Step.Vote(Set.of(), without(server)))
          .orElse(null);
    }
    return restore().or(() -> spread(leader)).orElse(null);
  }

  /** The step that gives a learner a vacant vote, or that of a dead voter. */
  Optional<Membership.Step> restore() {
    if (voters.size() < MemberChange.VOTERS_MAX) {
      return successor(voters)
          .map(server -> new Membership.Step.Vote(Set.of(server), with(server)));
    }
    return dead()
        .flatMap(
            from -> successor(without(from)).map(to -> new Membership.Step.MoveVote(from, to)));
  }

  /** Each move narrows the difference between two domains, so the moves end. */
  private Optional<Membership.Step> spread(ServerId leader) {
    return dispensable(leader)
        .flatMap(
            from ->
                successor(without(from))
                    .filter(to -> neighbours(to, without(from)) < neighbours(from, voters))
                    .map(to -> new Membership.Step.MoveVote(from, to)));
  }

  private Optional<ServerId> dead() {
    return voters.stream()
        .filter(id -> states.of(id).out() && !responsive.contains(id))
        .min(Comparator.naturalOrder());
  }

  /**
   * A voter of the domain that has most. None while any voter is down, because the quorum may need
   * the others.
   */
  private Optional<ServerId> dispensable(ServerId leader) {
    if (!responsive.containsAll(voters)) {
      return Optional.empty();
    }
    return voters.stream()
        .filter(id -> !id.equals(leader))
        .max(
            Comparator.comparingLong((ServerId id) -> neighbours(id, voters))
                .thenComparing(Comparator.naturalOrder()));
  }

  /** The best server to vote beside these. */
  private Optional<ServerId> successor(Set<ServerId> others) {
    return ready.stream()
        .filter(id -> !voters.contains(id) && !states.of(id).out() && !states.of(id).leaving())
        .min(
            Comparator.comparingLong((ServerId id) -> neighbours(id, others))
                .thenComparing(id -> states.of(id).draining())
                .thenComparing(Comparator.naturalOrder()));
  }

  /** How many other servers of a set are in this server's failure domain. */
  private long neighbours(ServerId server, Set<ServerId> among) {
    String domain = domain(server);
    return domain.isEmpty()
        ? 0
        : among.stream().filter(id -> !id.equals(server) && domain(id).equals(domain)).count();
  }

  private String domain(ServerId server) {
    ServerInfo info = map.server(server);
    return info == null ? "" : info.failureDomain();
  }

  private Set<ServerId> with(ServerId server) {
    Set<ServerId> more = new TreeSet<>(voters);
    more.add(server);
    return more;
  }

  private Set<ServerId> without(ServerId server) {
    Set<ServerId> rest = new TreeSet<>(voters);
    rest.remove(server);
    return rest;
  }
}
