package io.distfs.server.security;

import io.distfs.rules.row.Members;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.replication.Peers;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.runtime.Ordered;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Where this server, and programs of its machine, reach the others. The cluster map has each
 * server's address on its own machine; its key comes with the one for all others. Thread-safe.
 */
public final class Whereabouts implements Peers {
  private static final String LOOPBACK = "127\\.[\\d.]+|::1|localhost";
  private static final String OWN_HOST =
      MachineName.tidy(MachineName.own(HostPort.parse("localhost")));

  /** Stands in a map for a server whose address went with its key. Never resolves (RFC 6761). */
  private static final HostPort UNKNOWN =
      new HostPort("key-removed.invalid", HostPort.DEFAULT_PORT);

  private final Own own;
  private final @Nullable HostPort peer;
  private final MetadataState state;
  private final KnownKeys keys;

  /** Where servers say to be now, as long as the state says something else. */
  private final Map<ServerId, Move> moves = new ConcurrentHashMap<>();

  private volatile View view;

  /**
   * This server.
   *
   * @param here where its machine reaches it
   * @param address where others do
   */
  public record Own(ServerId server, HostPort here, HostPort address) {}

  /** Counts until the state tells of another place than it did when this was said. */
  private record Move(HostPort from, HostPort to) {}

  /**
   * What follows from a map and the keys known then.
   *
   * @param told addresses as the state has them
   * @param addresses where the servers are now
   * @param seenHere the map with the addresses that are good on this machine
   */
  private record View(
      ClusterMap map,
      List<KeyedServer> keyed,
      Map<ServerId, HostPort> told,
      Map<ServerId, HostPort> addresses,
      ClusterMap seenHere) {}

  /**
   * Of the others, as a server's state and the keys it knows tell.
   *
   * @param peer where somebody says that one of them is; null if nobody does
   */
  public Whereabouts(Own own, @Nullable HostPort peer, MetadataState state, KnownKeys keys) {
    this.own = own;
    this.peer = peer;
    this.state = state;
    this.keys = keys;
    this.view = look();
  }

  /** This server. */
  ServerId self() {
    return own.server();
  }

  /** Where this server reaches another one, or null if nothing says so. */
  @Override
  public @Nullable HostPort address(ServerId server) {
    HostPort known = view().addresses().get(server);
    if (known != null) {
      return known;
    }
    Members.Waiting waiting = state.members().waiting(server); // without a key, so of this machine
    return waiting == null || waiting.server().address().equals(own.here())
        ? null
        : waiting.server().address();
  }

  /** The cluster map with the addresses that work on this machine. */
  public ClusterMap seenHere() {
    return view().seenHere();
  }

  /** The cluster map with the addresses that other machines use: the one for messages and logs. */
  public ClusterMap announced() {
    return KeyedServer.locate(seenHere(), keyed());
  }

  /** The name of a server's machine, as its key records it; empty if unknown. */
  public String host(ServerId server) {
    String recorded = keys.machines().get(server);
    HostPort address = address(server);
    // Without a key, only its own machine reaches it.
    boolean isHere =
        server.equals(own.server())
            || (recorded == null && address != null && address.host().matches(LOOPBACK));
    return isHere ? OWN_HOST : Objects.requireNonNullElse(recorded, "");
  }

  /** Of all servers that are known. */
  public Collection<HostPort> all() {
    return view().addresses().values();
  }

  /** Where to ask for the cluster, beside this server. */
  public Set<HostPort> others() {
    Map<ServerId, HostPort> others = new HashMap<>(view().addresses());
    others.remove(own.server());
    Set<HostPort> places = new HashSet<>(others.values());
    if (peer != null) {
      places.add(peer);
    }
    return places;
  }

  /** Whom to tell where this server is, as nobody would find it by what the state says. */
  public Set<HostPort> strayed() {
    ServerInfo here = state.clusterMap().server(own.server());
    boolean moved = here != null && !here.address().equals(own.here());
    for (KeyedServer known : keys.servers()) {
      moved |= known.server().equals(own.server()) && !known.address().equals(own.address());
    }
    return moved ? others() : Set.of();
  }

  /** The servers that other machines can reach, with where they are now. */
  public List<KeyedServer> keyed() {
    return keys.servers().stream()
        .map(known -> new KeyedServer(known.server(), elsewhere(known), known.key()))
        .toList();
  }

  /** A move leads to loopback if a server of this machine told of it: no use to other machines. */
  private HostPort elsewhere(KeyedServer known) {
    if (known.server().equals(own.server())) {
      return own.address();
    }
    Move move = moves.get(known.server());
    return move != null
            && move.to().equals(address(known.server()))
            && !move.to().host().matches(LOOPBACK)
        ? move.to()
        : known.address();
  }

  /** That server has proved who it is, and says where it is. */
  void said(ServerId server, HostPort place) {
    HostPort told = view().told().get(server);
    if (told == null || server.equals(own.server()) || place.equals(address(server))) {
      return;
    }
    if (place.equals(told)) {
      Move _ = moves.remove(server);
    } else {
      Move _ = moves.put(server, new Move(told, place));
    }
    view = look();
  }

  /** Another server says so, which may know less than this one. */
  void heard(ServerId server, HostPort place) {
    if (!place.equals(UNKNOWN) && !place.equals(view().told().get(server))) {
      said(server, place);
    }
  }

  private View view() {
    View last = view;
    if (last.map().equals(state.clusterMap()) && last.keyed().equals(keys.servers())) {
      return last;
    }
    View now = look();
    view = now;
    return now;
  }

  private View look() {
    ClusterMap map = state.clusterMap();
    List<KeyedServer> keyed = keys.servers();
    Map<ServerId, HostPort> told = addresses(own.server(), map, keyed, keys.machines());
    Map<ServerId, HostPort> addresses = new HashMap<>(told);
    moves.forEach((server, move) -> addresses.replace(server, move.from(), move.to()));
    addresses.replace(own.server(), own.here());
    List<ServerInfo> servers =
        map.servers().stream()
            .map(server -> server.at(addresses.getOrDefault(server.id(), UNKNOWN)))
            .toList();
    return new View(
        map,
        keyed,
        told,
        Ordered.copyOf(addresses),
        new ClusterMap(map.cluster(), map.epoch(), map.created(), map.replicas(), servers));
  }

  /**
   * Where a server reaches the others: on its own machine as that has always been, plainly.
   *
   * @param machines names of the servers' machines
   */
  static Map<ServerId, HostPort> addresses(
      ServerId self, ClusterMap map, List<KeyedServer> keyed, Map<ServerId, String> machines) {
    Map<ServerId, HostPort> elsewhere = new HashMap<>();
    keyed.forEach(server -> elsewhere.put(server.server(), server.address()));
    Map<ServerId, HostPort> addresses = new HashMap<>(elsewhere);

    ServerInfo own = map.server(self);
    HostPort ownElsewhere = elsewhere.get(self);
    for (ServerInfo server : map.servers()) {
      HostPort there = elsewhere.get(server.id());
      // Servers of one machine differ in their loopback addresses. One that several servers have
      // would lead to whichever of them runs here.
      boolean isUnique =
          map.servers().stream().filter(other -> other.address().equals(server.address())).count()
              == 1;
      boolean isBeside =
          there == null
              ? isUnique || keyed.isEmpty()
              : ownElsewhere == null
                  ? isUnique
                  : own != null
                      && !own.address().equals(server.address())
                      && there.host().equals(ownElsewhere.host())
                      && machines.getOrDefault(self, "").equals(machines.get(server.id()));
      if (isBeside || server.id().equals(self)) {
        addresses.put(server.id(), server.address());
      }
    }
    return Ordered.copyOf(addresses);
  }
}
