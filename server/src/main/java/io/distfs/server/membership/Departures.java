package io.distfs.server.membership;

import io.distfs.rules.row.ServerStates;
import io.distfs.shared.id.ServerId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The steps by which servers lose their votes and leave the cluster. Pure, so any leader continues
 * where the last one stopped.
 *
 * <pre>
 *   leaving --> hands over leadership --> loses its vote --> is removed from the map
 *   out and unresponsive --> loses its vote, until it responds again
 * </pre>
 */
final class Departures {
  private static final int VOTERS_MIN = 3;

  private Departures() {}

  /**
   * The next step, or null if there is none.
   *
   * @param group the current voters
   * @param responsive the servers that respond, the leader among them
   */
  static Membership.@Nullable Step next(
      ServerStates states, Set<ServerId> group, Set<ServerId> responsive, ServerId leader) {
    for (ServerId server : states.states().keySet()) {
      if (!states.of(server).leaving()) {
        continue;
      }
      if (!group.contains(server)) {
        return new Membership.Step.Retire(server);
      }
      Set<ServerId> rest = without(group, List.of(server));
      List<ServerId> heirs = rest.stream().filter(responsive::contains).toList();
      // A joint configuration whose new half has no majority would stop all commits.
      if (2 * heirs.size() > rest.size()) {
        return server.equals(leader)
            ? new Membership.Step.HandOver(heirs.getFirst())
            : new Membership.Step.Vote(Set.of(), rest);
      }
    }
    return dropVotes(states, group, responsive);
  }

  /**
   * Only down to an odd number. Five voters with one dead survive one more failure, as four would,
   * and the dead one can still restore a lost quorum by returning.
   */
  static Membership.@Nullable Step dropVotes(
      ServerStates states, Set<ServerId> group, Set<ServerId> responsive) {
    List<ServerId> dead =
        group.stream()
            .filter(id -> states.of(id).out() && !responsive.contains(id))
            .sorted()
            .toList();
    for (int count = dead.size(); count > 0; count--) {
      int left = group.size() - count;
      if (left >= VOTERS_MIN && left % 2 == 1) {
        return new Membership.Step.Vote(Set.of(), without(group, dead.subList(0, count)));
      }
    }
    return null;
  }

  private static Set<ServerId> without(Set<ServerId> group, List<ServerId> servers) {
    Set<ServerId> rest = new TreeSet<>(group);
    servers.forEach(rest::remove);
    return rest;
  }
}
