package io.distfs.server.membership;

import io.distfs.rules.row.Members;
import io.distfs.rules.row.ServerState;
import io.distfs.rules.row.ServerStates;
import io.distfs.server.raft.RaftGroup;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.MemberChange;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Orders the steps of {@link VoterPolicy}, {@link Departures} and {@link Membership}, and keeps
 * every other responsive server a learner. Pure.
 */
record GroupPlanner(
    ClusterMap map, Members members, ServerStates states, RaftGroup group, Contacts contacts) {

  /**
   * What the leader has heard from the servers.
   *
   * @param responsive those that report, or have responded to a greeting
   * @param ready as in {@link VoterPolicy}
   * @param answering the {@link Membership#candidates} that respond, in the order of their turns
   * @param caughtUp those of them that have nearly the whole log
   */
  record Contacts(
      Set<ServerId> responsive,
      Set<ServerId> ready,
      List<Members.Waiting> answering,
      Set<ServerId> caughtUp) {}

  /** The next step, or null if there is none. */
  Membership.@Nullable Step next(ServerId leader) {
    Set<ServerId> voters = group.voters();
    VoterPolicy policy =
        new VoterPolicy(map, states, voters, contacts.responsive(), contacts.ready());
    List<Members.Waiting> toVote = contacts.answering().stream().filter(this::getsVote).toList();
    return Optional.ofNullable(policy.next(leader))
        .or(
            () ->
                Optional.ofNullable(Departures.next(states, voters, contacts.responsive(), leader)))
        .or(() -> Optional.ofNullable(Membership.next(map, members, toVote, voters)))
        .or(this::updateLearners)
        .or(
            () ->
                joiningLearners()
                    .filter(contacts.caughtUp()::contains)
                    .findFirst()
                    .map(Membership.Step.Seat::new))
        .orElse(null);
  }

  /** The learners that are not in the map yet, and respond. */
  Stream<ServerId> joiningLearners() {
    return contacts.answering().stream()
        .map(each -> each.server().id())
        .filter(id -> group.learners().contains(id) && map.server(id) == null);
  }

  /** The configuration with these voters. */
  RaftGroup withVoters(Set<ServerId> voters) {
    return new RaftGroup(
        voters,
        Stream.concat(
                map.servers().stream(), members.waiting().stream().map(Members.Waiting::server))
            .map(ServerInfo::id)
            .filter(id -> !voters.contains(id) && learns(id))
            .collect(Collectors.toSet()));
  }

  /**
   * The two configurations of a move. JRaft confirms reads with the new voters alone, even in a
   * joint configuration; if it swapped two servers at once, a majority of those and one of the old
   * voters could be disjoint.
   */
  List<RaftGroup> stages(Membership.Step.MoveVote move) {
    Set<ServerId> voters = new TreeSet<>(group.voters());
    voters.remove(move.from());
    RaftGroup vacant = withVoters(voters);
    voters.add(move.to());
    return List.of(vacant, withVoters(voters));
  }

  private boolean learns(ServerId server) {
    ServerState state = states.of(server);
    boolean responds = contacts.responsive().contains(server);
    if (state.leaving()) {
      return false;
    }
    return group.learners().contains(server)
        ? responds || !state.out()
        : responds && hasAllVoters();
  }

  private Optional<Membership.Step> updateLearners() {
    RaftGroup wanted = withVoters(group.voters());
    return wanted.equals(group)
        ? Optional.empty()
        : Optional.of(new Membership.Step.Learn(wanted.learners()));
  }

  private boolean getsVote(Members.Waiting candidate) {
    ServerId replaces = candidate.replaces();
    return !hasAllVoters()
        || group.voters().contains(candidate.server().id())
        || (replaces != null && group.voters().contains(replaces));
  }

  private boolean hasAllVoters() {
    return group.voters().size() >= MemberChange.VOTERS_MAX;
  }
}
