package io.distfs.rules.apply;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LogEnds;
import io.distfs.rules.row.Members;
import io.distfs.rules.row.MembersCodec;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.Table;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Servers come into the cluster: admitted first, with a number nobody had before, and put into the
 * map when they have the state. Stateless.
 */
final class MemberRule {
  private static final int WEIGHT_USUAL = 100;

  private MemberRule() {}

  static Result change(Transition transition, MemberChange change) {
    return switch (change) {
      case MemberChange.Join wish -> join(transition, wish);
      case MemberChange.Pair _ -> {
        store(transition, transition.records().members().asPair());
        yield new Result.None();
      }
      case MemberChange.SetCopies wish -> setCopies(transition, wish.copies());
      case MemberChange.Move wish -> move(transition, wish);
      case MemberChange.Remove wish -> remove(transition, wish.server());
      case MemberChange.NoteLogs wish -> noteLogEnds(transition, wish);
      case MemberChange.KeepSessions wish -> Sessions.setTerm(transition, wish);
    };
  }

  /** The same folder gets the same number again: an answer may have been lost. */
  static Result admit(Transition transition, Mutation.AdmitServer wish) {
    ClusterMap map = transition.cluster();
    Members members = transition.records().members();
    ServerInfo known = ofFolder(transition, wish.folder());
    if (known != null) {
      return new Result.Granted(known.id().value(), 1);
    }
    ServerInfo replaced = at(wish.address(), map.servers().stream());
    if (replaced == null) { // it may be one that has not come back since a recovery
      replaced =
          at(
              wish.address(),
              members.waiting().stream()
                  .filter(each -> each.replaces() == null || map.server(each.replaces()) == null)
                  .map(Members.Waiting::server));
    }
    if (replaced == null) {
      throw new Refusal(Errno.ENOENT);
    }
    return granted(newcomer(transition, wish.folder(), wish.address(), replaced));
  }

  /** The server of a data folder, whether it is in the map or waits. */
  static @Nullable ServerInfo ofFolder(Transition transition, UUID folder) {
    return all(transition).filter(server -> server.uuid().equals(folder)).findFirst().orElse(null);
  }

  private static Stream<ServerInfo> all(Transition transition) {
    return Stream.concat(
        transition.cluster().servers().stream(),
        transition.records().members().waiting().stream().map(Members.Waiting::server));
  }

  /**
   * Gives a folder a number that nobody had.
   *
   * @param replaced whose place it takes, or null
   */
  private static ServerId newcomer(
      Transition transition, UUID folder, HostPort address, @Nullable ServerInfo replaced) {
    Members members = transition.records().members();
    Refusal.when(members.newest() >= ServerId.VALUE_MAX, Errno.ENOSPC);
    ServerId number = new ServerId(members.newest() + 1);
    ServerInfo newcomer =
        replaced == null
            ? new ServerInfo(number, folder, address, WEIGHT_USUAL, "")
            : new ServerInfo(number, folder, address, replaced.weight(), replaced.failureDomain());
    store(transition, members.admitting(newcomer, replaced == null ? null : replaced.id()));
    return number;
  }

  private static Result granted(ServerId number) {
    return new Result.Granted(number.value(), 1);
  }

  private static Result join(Transition transition, MemberChange.Join wish) {
    ServerInfo known = ofFolder(transition, wish.folder());
    KnownKey key = new AccessReader(transition.transaction()).key(wish.key());
    boolean again =
        known != null && key != null && new KeyHolder.Server(known.id()).equals(key.holder());
    MemberChange.ShownToken token = wish.token();
    if (!again && token != null) {
      AccessRule.use(transition, token.number(), token.secretSha256(), Token.Role.SERVER);
    }
    List<Members.Waiting> waitedBefore = transition.records().members().waiting();
    ServerId number =
        known != null
            ? known.id()
            : newcomer(transition, wish.folder(), wish.here(), place(transition, wish));
    Result _ =
        AccessRule.addServer(
            transition,
            new AccessChange.AddServer(wish.key(), number, wish.address(), wish.machine()));
    if (transition.level() >= Level.SPONSORED_KEYS) {
      // A server that is replaced while it still waits is never seated over.
      Members now = transition.records().members();
      waitedBefore.stream()
          .map(each -> each.server().id())
          .filter(server -> now.waiting(server) == null)
          .forEach(server -> AccessRule.forget(transition, server));
    }
    return granted(number);
  }

  /** Whose place is asked for, by number or by address; null for one more. */
  private static @Nullable ServerInfo place(Transition transition, MemberChange.Join wish) {
    ServerId asked = wish.replaces();
    ServerId wanted =
        asked != null
            ? asked
            : new AccessReader(transition.transaction())
                .keys().stream()
                    .filter(each -> wish.address().equals(each.address()))
                    .map(KnownKey::holder)
                    .map(holder -> holder instanceof KeyHolder.Server(ServerId id) ? id : null)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
    List<ServerInfo> servers = all(transition).toList();
    ServerInfo place =
        servers.stream().filter(server -> server.id().equals(wanted)).findFirst().orElse(null);
    Refusal.when(place == null && asked != null, Errno.ENODEV);
    Refusal.when(
        place == null && servers.size() >= MemberChange.serversMax(transition.level()),
        Errno.EMLINK);
    return place;
  }

  private static Result setCopies(Transition transition, int copies) {
    ClusterMap map = transition.cluster();
    int wanted = copies == 0 ? usual(map.servers()) : copies;
    Refusal.when(
        wanted > ServerStates.read(transition.transaction()).staying(map).size(), Errno.EINVAL);
    store(transition, transition.records().members().withCopies(copies));
    change(transition, wanted, map.servers());
    return new Result.None();
  }

  private static Result move(Transition transition, MemberChange.Move wish) {
    ClusterMap map = transition.cluster();
    Refusal.when(map.server(wish.server()) == null, Errno.ENODEV);
    List<ServerInfo> servers = new ArrayList<>(map.servers());
    servers.replaceAll(
        server -> server.id().equals(wish.server()) ? server.at(wish.here()) : server);
    change(transition, map.replicas(), servers);
    return new Result.None();
  }

  private static Result remove(Transition transition, ServerId server) {
    Refusal.when(transition.cluster().server(server) != null, Errno.EBUSY);
    Members members = transition.records().members();
    Members.Waiting waiting = members.waiting(server);
    if (waiting == null) {
      throw new Refusal(Errno.ENODEV);
    }
    store(transition, members.without(waiting));
    AccessRule.forget(transition, server);
    return new Result.None();
  }

  private static int usual(List<ServerInfo> servers) {
    return Math.min(MemberChange.COPIES_USUAL, servers.size());
  }

  /** The next epoch makes clients read the map again. */
  static void change(Transition transition, int copies, List<ServerInfo> servers) {
    ClusterMap before = transition.cluster();
    transition.changeCluster(
        new ClusterMap(before.cluster(), before.epoch() + 1, before.created(), copies, servers));
  }

  private static @Nullable ServerInfo at(HostPort address, Stream<ServerInfo> servers) {
    return servers.filter(server -> server.address().equals(address)).findFirst().orElse(null);
  }

  /**
   * In the place of the one it replaces, which no block is looked for at from now on; in one more
   * where that has none any more.
   */
  static Result seat(Transition transition, Mutation.SeatServer wish) {
    Members members = transition.records().members();
    Members.Waiting newcomer = members.waiting(wish.server());
    if (newcomer == null) {
      throw new Refusal(Errno.EINVAL);
    }
    ClusterMap before = transition.cluster();
    ServerId replaces = newcomer.replaces();
    List<ServerInfo> servers = new ArrayList<>(before.servers());
    if (replaces == null || before.server(replaces) == null) {
      servers.add(newcomer.server());
    }
    servers.replaceAll(server -> server.id().equals(replaces) ? newcomer.server() : server);
    change(transition, copies(transition, members, before, servers), servers);
    store(transition, members.without(newcomer));
    if (replaces != null && !replaces.equals(newcomer.server().id())) {
      AccessRule.forget(transition, replaces);
      HealingRule.forget(transition, replaces);
    }
    return new Result.None();
  }

  /** A cluster that had as many as it could goes on so, up to the usual number. */
  private static int copies(
      Transition transition, Members members, ClusterMap before, List<ServerInfo> servers) {
    boolean grows =
        transition.level() >= Level.JOINING
            && members.copies() == 0
            && before.replicas() == usual(before.servers());
    return grows ? usual(servers) : before.replicas();
  }

  static void store(Transition transition, Members members) {
    transition.transaction().put(Table.META, Keys.META_MEMBERS, MembersCodec.encode(members));
  }

  /** None of them goes back, and servers that have gone are forgotten. */
  private static Result noteLogEnds(Transition transition, MemberChange.NoteLogs wish) {
    ClusterMap map = transition.cluster();
    SortedMap<ServerId, Long> ends = new TreeMap<>(LogEnds.read(transition.transaction()).ends());
    for (MemberChange.LogEnd end : wish.ends()) {
      ends.merge(end.server(), end.index(), Math::max);
    }
    ends.keySet().removeIf(server -> map.server(server) == null);
    new LogEnds(ends).store(transition.transaction());
    return new Result.None();
  }
}
