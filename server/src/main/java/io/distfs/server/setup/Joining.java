package io.distfs.server.setup;

import io.distfs.rules.row.Level;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.JoiningFolder;
import io.distfs.server.cluster.Predecessor;
import io.distfs.server.security.MachineName;
import io.distfs.server.security.Neighbours;
import io.distfs.server.security.PeerClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.ServerWish;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.OtherUsers;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.ServerTls;
import io.distfs.shared.transport.TransportServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes a data folder a server of a cluster that runs already. Ended at any moment, it can be done
 * again: the same folder gets the same number. Immutable.
 *
 * @param data the folder
 * @param listen where the server will listen
 * @param here where its own machine will reach it
 * @param address where the others will
 * @param replaces whose place it is to take; null for none, or that of the server at its address
 * @param lost whether files may be given up of which only that server has a copy
 * @param diskOwner the UUID of the server whose label the configured disks carry, if any
 */
public record Joining(
    Path data,
    HostPort listen,
    HostPort here,
    HostPort address,
    @Nullable ServerId replaces,
    boolean lost,
    @Nullable UUID diskOwner) {
  /** Without labelled disks. */
  public Joining(
      Path data,
      HostPort listen,
      HostPort here,
      HostPort address,
      @Nullable ServerId replaces,
      boolean lost) {
    this(data, listen, here, address, replaces, lost, null);
  }

  /**
   * Whether the directory is a member of a cluster of several servers, with nothing for {@link #by}
   * to do. Servers that do not respond are no evidence against that.
   */
  public boolean isMember() {
    return isFormatted() && !existing().isStandalone() && isInGoodStanding();
  }

  /**
   * Whether {@link #by} has anything to do. Changes nothing, so the server may still run.
   *
   * @throws FsException EINVAL if the directory holds another filesystem that is in use; EHOSTDOWN
   */
  public boolean isNeeded(Entry entry) {
    if (!isFormatted()) {
      return true;
    }
    if (existing().belongsTo(entry)) {
      return !isInGoodStanding();
    }
    existing().refuseIfInUse();
    return true;
  }

  /**
   * Whether a token names a server that this directory knows, so that it is of the same filesystem.
   */
  public boolean knows(Token token) {
    return neighbours().stream()
        .anyMatch(known -> token.servers().stream().anyMatch(server -> server.has(known.key())));
  }

  private boolean isFormatted() {
    return DataFolder.isFormatted(data) && !DataFolder.isEnded(data);
  }

  private ExistingFilesystem existing() {
    return new ExistingFilesystem(data, here);
  }

  private List<KeyedServer> neighbours() {
    return Neighbours.load(new FolderLayout(data).neighbours()).servers();
  }

  /** Whether it is no clone, and the first peer that responds accepts its key and its cluster. */
  private boolean isInGoodStanding() {
    FolderLayout layout = new FolderLayout(data);
    if (!Files.exists(layout.key()) || existing().original() != null) {
      return false;
    }
    Identity self = DataFolder.identity(data);
    try (PeerClient peers = new PeerClient(layout, self.cluster())) {
      for (KeyedServer peer : peers.servers()) {
        if (peer.server().equals(self.server())) {
          continue;
        }
        Throwable failure = Futures.awaitFailure(peers.state(peer.address()));
        if (failure == null) {
          return true;
        }
        if (failure instanceof FsException refusal
            && (refusal.errno() == Errno.EACCES || refusal.errno() == Errno.ESTALE)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Asks to be let in, and writes down what the cluster answers. A folder that is a server already
   * keeps its number and blocks, and gets a new key if its own is not taken any more. An empty
   * filesystem of another cluster, and a clone of a running server, become new servers.
   *
   * @param aside told where the folder's content lies that it had as a server which is over for
   *     good
   * @throws FsException ENXIO if the port is taken, or the others cannot reach it; EHOSTDOWN if no
   *     server answers; what the cluster has against it
   */
  public ServerId by(Entry entry, Consumer<Path> aside) {
    if (isFormatted() && !existing().belongsTo(entry)) {
      existing().retireEmpty();
    }
    if (isFormatted()) {
      try {
        return renew(entry);
      } catch (FsException e) {
        if (e.errno() != Errno.ESTALE) {
          throw e;
        }
      }
    }
    try (JoiningFolder folder = JoiningFolder.claim(data, aside)) {
      return withKey(
          folder.layout(),
          key -> {
            // Follows from the key: there is nothing to note before the cluster knows both.
            UUID identity = UUID.nameUUIDFromBytes(key.id().sha256().toByteArray());
            EnrolReply.Place place = show(entry, folder.layout(), key, wish(identity, null));
            Predecessor.write(folder.layout(), place.predecessor());
            folder.become(place.number(), identity, here, place.born(), place.level());
            return place.number();
          });
    }
  }

  /** A new key for a server whose own the cluster does not take any more. */
  private ServerId renew(Entry entry) {
    try (DataFolder folder = DataFolder.open(data)) {
      ServerInfo self = folder.self();
      try {
        HostPort original =
            existing().original(); // under the lock: it cannot be this directory's server
        if (original != null) {
          throw new FsException(
              Errno.ESTALE,
              "this directory is a copy of server %s, which runs at %s"
                  .formatted(self.id(), original));
        }
        ServerId number =
            withKey(
                folder.layout(),
                key -> show(entry, folder.layout(), key, wish(self.uuid(), self.id())).number());
        folder.leaveToOwner();
        return number;
      } catch (FsException e) {
        if (e.errno() == Errno.ESTALE) {
          folder.end(e.detail());
        }
        throw e;
      }
    }
  }

  /** With its key, or a new one where the cluster takes that from nobody any more. */
  private static ServerId withKey(FolderLayout layout, Function<NodeKey, ServerId> joined) {
    try {
      return joined.apply(NodeKey.loadOrMake(layout.key()));
    } catch (FsException e) {
      if (e.errno() != Errno.EEXIST) {
        throw e;
      }
      drop(layout.key());
      return joined.apply(NodeKey.loadOrMake(layout.key()));
    }
  }

  private static void drop(Path key) {
    try {
      Files.delete(key);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "removing " + key + ": " + e, e);
    }
  }

  private ServerWish wish(UUID identity, @Nullable ServerId number) {
    return new ServerWish(
        identity, number, here, address, Level.HIGHEST, replaces, lost, diskOwner);
  }

  private EnrolReply.Place show(Entry entry, FolderLayout layout, NodeKey key, ServerWish wish) {
    EnrolReply welcome;
    try (TransportServer _ = answering(key, wish.folder())) {
      welcome = entry.ask(key, MachineName.own(address), wish);
    }
    Neighbours.write(layout.neighbours(), welcome.servers());
    return Objects.requireNonNull(welcome.place(), "no place for a server");
  }

  /**
   * The leader looks whether it reaches the server that will be here. Requests fail so that clients
   * try another server: after a disk replacement, the token and this machine's mounts name this
   * very address.
   */
  private TransportServer answering(NodeKey key, UUID identity) {
    Introduction introduction =
        new Introduction(Introduction.Log.NONE, identity, Level.HIGHEST, "", false);
    Map<MessageKind, RequestHandler> handlers =
        Routes.refusingAll(
            (_, responder) -> responder.fail(Errno.EHOSTDOWN, address + " is still joining"));
    return TransportServer.bind(
        TransportServer.Settings.of(listen, OtherUsers.REFUSED, new ServerTls(key, _ -> null)),
        new Reception(Identity.tool(), _ -> introduction, handlers));
  }
}
