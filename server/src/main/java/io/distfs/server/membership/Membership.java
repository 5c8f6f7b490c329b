package io.distfs.server.membership;

import io.distfs.rules.row.Members;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.WaitingServer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The way of admitted servers into the cluster. Pure: the same on every leader, which takes a step
 * and asks for the next one, whoever took the last.
 *
 * <pre>
 *   waits --> gets the state and a vote, the one it replaces loses its own --> is in the map
 * </pre>
 *
 * <p>Of two servers both would always have to run. So a second one waits for a third, and both get
 * their votes in one change.
 */
final class Membership {
  private Membership() {}

  /** What the leader is to do. */
  sealed interface Step {
    /** These are to vote: newcomers that do not yet, or all but one that was removed. */
    record Vote(Set<ServerId> newcomers, Set<ServerId> voters) implements Step {}

    /** A learner is to take a voter's vote. */
    record MoveVote(ServerId from, ServerId to) implements Step {}

    /** These are to be the learners. */
    record Learn(Set<ServerId> learners) implements Step {}

    /** The newcomer is to come into the map: only now do blocks go to it. */
    record Seat(ServerId newcomer) implements Step {}

    /** The leader is leaving, and this server is to lead. */
    record HandOver(ServerId heir) implements Step {}

    /** A leaving server no longer votes, and is to be removed from the map. */
    record Retire(ServerId server) implements Step {}
  }

  /**
   * Who may be in need of a step: those that wait, and servers of the map whose vote went to a
   * newcomer that was removed since. These come back to their own place.
   *
   * @param group the voters and learners
   */
  static List<Members.Waiting> candidates(ClusterMap map, Members members, Set<ServerId> group) {
    List<Members.Waiting> waiting = members.waiting();
    Stream<Members.Waiting> withoutVote =
        map.servers().stream()
            .filter(server -> !group.contains(server.id()))
            .filter(
                server -> waiting.stream().noneMatch(each -> server.id().equals(each.replaces())))
            .map(server -> new Members.Waiting(server, server.id()));
    return Stream.concat(withoutVote, waiting.stream()).toList();
  }

  /**
   * The next step, or null if nobody's turn has come.
   *
   * @param answering those of the {@link #candidates} that answer; the first one's turn it is
   * @param group who votes now
   */
  static @Nullable Step next(
      ClusterMap map, Members members, List<Members.Waiting> answering, Set<ServerId> group) {
    Set<ServerId> voters = voters(map, members, group);
    Set<ServerId> more = new TreeSet<>();
    int together = map.servers().size() > 1 || members.pair() ? 1 : 2;
    for (Members.Waiting each : answering) {
      ServerId newcomer = each.server().id();
      ServerId replaces = each.replaces();
      if (replaces != null) {
        voters.remove(replaces);
        voters.add(newcomer);
        return voters.equals(group)
            ? new Step.Seat(newcomer)
            : new Step.Vote(Set.of(newcomer), voters);
      }
      if (group.contains(newcomer)) {
        return new Step.Seat(newcomer);
      }
      more.add(newcomer);
      if (more.size() == together) {
        voters.addAll(more);
        return new Step.Vote(more, voters);
      }
    }
    return voters.equals(group) ? null : new Step.Vote(Set.of(), voters);
  }

  /**
   * What a server waits for.
   *
   * @param answering of all that wait
   */
  static WaitingServer.Reason reason(
      ClusterMap map, Members members, List<Members.Waiting> answering, Members.Waiting each) {
    if (!answering.contains(each)) {
      return WaitingServer.Reason.START;
    }
    boolean isAlone =
        answering.stream().filter(other -> other.replaces() == null).limit(2).count() < 2;
    return each.replaces() == null && map.servers().size() == 1 && !members.pair() && isAlone
        ? WaitingServer.Reason.THIRD_SERVER
        : WaitingServer.Reason.METADATA;
  }

  /** Without those that have voted, and were replaced before they came into the map. */
  private static Set<ServerId> voters(ClusterMap map, Members members, Set<ServerId> group) {
    Set<ServerId> voters = new TreeSet<>();
    Stream.concat(
            map.servers().stream().map(ServerInfo::id),
            members.waiting().stream().map(each -> each.server().id()))
        .filter(group::contains)
        .forEach(voters::add);
    return voters;
  }
}
