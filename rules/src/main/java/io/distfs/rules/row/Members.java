package io.distfs.rules.row;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the state knows of servers beside the cluster map. Immutable.
 *
 * @param newest the greatest number that was ever given; the next server gets the one after it
 * @param waiting admitted, and not in the map yet, in order of their numbers
 * @param pair whether two servers may go on as two
 * @param copies of each block that were asked for; 0 for the usual number
 */
public record Members(int newest, List<Waiting> waiting, boolean pair, int copies) {
  /**
   * A server that is to come into the map.
   *
   * @param replaces whose place it takes, whose number then is over for good; its own where it
   *     comes back to its place, as after a recovery; null for one more
   */
  public record Waiting(ServerInfo server, @Nullable ServerId replaces) {
    /** Whether it takes that server's place, or waited for it itself. */
    public boolean isFor(ServerId place) {
      return place.equals(replaces) || server.id().equals(place);
    }
  }

  public Members {
    waiting = List.copyOf(waiting);
  }

  /** As long as nobody was admitted. */
  static Members bornWith(ClusterMap map) {
    int newest = map.servers().stream().mapToInt(server -> server.id().value()).max().orElse(0);
    return new Members(newest, List.of(), false, 0);
  }

  /** Whether that server is, or was, one of the cluster's. */
  public boolean knows(ServerId server) {
    return server.value() <= newest;
  }

  /** Whether that server's number is over, for good: another one has its place. */
  public boolean isOver(ServerId server, ClusterMap map) {
    return knows(server) && map.server(server) == null && waiting(server) == null;
  }

  /** The waiting server of that number, or null. */
  public @Nullable Waiting waiting(ServerId server) {
    return waiting.stream()
        .filter(each -> each.server().id().equals(server))
        .findFirst()
        .orElse(null);
  }

  /**
   * With one that has a new number.
   *
   * @param place whose it takes, from whoever waited for that before; null for one more
   */
  public Members admitting(ServerInfo newcomer, @Nullable ServerId place) {
    Waiting before = place == null ? null : waiting(place);
    ServerId replaces = before == null ? place : before.replaces();
    Stream<Waiting> others =
        waiting.stream()
            .filter(each -> place == null || !each.isFor(place))
            .filter(each -> replaces == null || !replaces.equals(each.replaces()));
    return of(
        newcomer.id().value(),
        Stream.concat(others, Stream.of(new Waiting(newcomer, replaces))).toList());
  }

  public Members without(Waiting seated) {
    return of(newest, waiting.stream().filter(each -> !each.equals(seated)).toList());
  }

  private Members of(int newestNow, List<Waiting> waitingNow) {
    return new Members(newestNow, waitingNow, pair, copies);
  }

  public Members asPair() {
    return new Members(newest, waiting, true, copies);
  }

  public Members withCopies(int wanted) {
    return new Members(newest, waiting, pair, wanted);
  }
}
