package io.distfs.server.security;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.ServerWish;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Greeting;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lets further servers in, where this one leads. Thread-safe. */
public final class JoinService {
  /** The newcomer waits, as a stranger for 10 s at most. */
  private static final long GREETING_MILLIS_MAX = 4_000;

  private final AccessParts parts;
  private final TokenCheck tokens;
  private final ClusterMap born;
  private final int bornLevel;
  private final OnlyCopies onlyCopies;

  /**
   * Who wants to come in.
   *
   * @param token null where root of a server's machine vouches for it
   */
  record Newcomer(
      MemberChange.@Nullable ShownToken token, KeyId key, String machine, ServerWish wish) {}

  /**
   * Over these parts.
   *
   * @param born the map that the cluster began with
   * @param bornLevel that its log began with
   */
  public JoinService(AccessParts parts, ClusterMap born, int bornLevel) {
    this.parts = parts;
    this.tokens = new TokenCheck(parts);
    this.born = born;
    this.bornLevel = bornLevel;
    this.onlyCopies = new OnlyCopies(parts.state());
  }

  /**
   * Gives it a number, once it was seen that the others will reach it; or exceptionally an
   * FsException with what its administrator can do.
   */
  CompletableFuture<EnrolReply> join(Newcomer newcomer) {
    ServerWish wish = newcomer.wish();
    requireLevel(wish);
    boolean isKnown = isKnown(wish.folder());
    if (wish.number() != null && !isKnown) {
      throw new FsException(
          Errno.ESTALE, "server %s has been replaced by another".formatted(wish.number()));
    }
    ServerId replaced = isKnown ? null : replaced(wish);
    UUID predecessor = predecessor(wish.folder(), replaced);
    // The replicas that only the replaced server had arrive with its disks.
    boolean bringsDisks = predecessor != null && predecessor.equals(wish.diskOwner());
    CompletableFuture<Void> isGone = requireGone(replaced, wish.folder());
    return requireReached(newcomer)
        .thenCompose(_ -> isGone)
        .thenCompose(_ -> requireOtherCopies(replaced, wish.lost() || bringsDisks))
        .thenCompose(_ -> parts.propose(change(newcomer)))
        .thenApply(outcome -> reply(newcomer, outcome, predecessor));
  }

  private void requireLevel(ServerWish wish) {
    int level = parts.state().level();
    if (level > wish.levelHighest()) {
      throw new FsException(
          Errno.EOPNOTSUPP,
          ("the cluster is at level %d, but this version supports feature levels up to"
                  + " %d: install the version that the other servers run")
              .formatted(level, wish.levelHighest()));
    }
  }

  /** Back to where it says it will be: who finds a closed port there would find it closed later. */
  private CompletableFuture<Void> requireReached(Newcomer newcomer) {
    HostPort address = newcomer.wish().address();
    return Scheduler.current()
        .orTimeout(
            parts.rpc().greet(address, newcomer.key()), Duration.ofMillis(GREETING_MILLIS_MAX))
        .handle(
            (greeting, error) -> {
              if (error != null) {
                throw new FsException(
                    Errno.ENXIO,
                    "server %s cannot reach %s: open TCP port %d there"
                        .formatted(parts.whereabouts().self(), address, address.port()),
                    error);
              }
              if (!isFolder(greeting, newcomer.wish().folder())) {
                throw new FsException(
                    Errno.EINVAL,
                    ("server %s reaches a different machine at %s: pass this machine's address"
                            + " with --address")
                        .formatted(parts.whereabouts().self(), address));
              }
              return null;
            });
  }

  private static boolean isFolder(Greeting greeting, UUID folder) {
    Introduction there = greeting.introduction();
    return there != null && there.folder().equals(folder);
  }

  private boolean isKnown(UUID folder) {
    return servers().map(ServerInfo::uuid).anyMatch(folder::equals);
  }

  private Stream<ServerInfo> servers() {
    return Stream.concat(
        parts.state().clusterMap().servers().stream(),
        parts.state().members().waiting().stream().map(each -> each.server()));
  }

  /** The UUID of the server whose disks a folder may adopt, also if it repeats its join. */
  private @Nullable UUID predecessor(UUID folder, @Nullable ServerId replaced) {

    ServerId id =
        parts.state().members().waiting().stream()
            .filter(each -> each.server().uuid().equals(folder))
            .flatMap(each -> Stream.ofNullable(each.replaces()))
            .findFirst()
            .orElse(replaced);
    return servers()
        .filter(server -> server.id().equals(id))
        .map(ServerInfo::uuid)
        .findFirst()
        .orElse(null);
  }

  /** Whose place a new folder is to take: as asked for, or by its address. */
  private @Nullable ServerId replaced(ServerWish wish) {
    if (wish.replaces() != null) {
      return wish.replaces();
    }
    return parts.keys().servers().stream()
        .filter(server -> server.address().equals(wish.address()))
        .map(KeyedServer::server)
        .findFirst()
        .orElse(null);
  }

  /** A server that still runs would go on as one of the cluster, and has what no other may have. */
  private CompletableFuture<Void> requireGone(@Nullable ServerId replaced, UUID newcomer) {
    HostPort address = replaced == null ? null : parts.whereabouts().address(replaced);
    if (replaced == null || address == null) {
      return CompletableFuture.completedFuture(null);
    }
    return Scheduler.current()
        .orTimeout(parts.rpc().greet(address), Duration.ofMillis(GREETING_MILLIS_MAX))
        .handle(
            (greeting, error) -> {
              if (error == null && !isFolder(greeting, newcomer)) {
                throw new FsException(
                    Errno.EBUSY,
                    "server %s is still running: stop it before it is replaced"
                        .formatted(replaced));
              }
              return null;
            });
  }

  /**
   * Refuses where a server has the only copy of anything, and may come back with it.
   *
   * @throws FsException exceptionally: EBUSY; EAGAIN while that is counted
   */
  CompletableFuture<Void> requireNothingOnlyThere(ServerId server) {
    return onlyCopies
        .count(server)
        .thenAccept(
            blocks -> {
              if (blocks > 0) {
                throw new FsException(
                    Errno.EBUSY,
                    "only server %s has a copy of %,d blocks: start it again"
                        .formatted(server, blocks));
              }
            });
  }

  private CompletableFuture<Void> requireOtherCopies(@Nullable ServerId replaced, boolean lost) {
    if (replaced == null || lost) {
      return CompletableFuture.completedFuture(null);
    }
    return onlyCopies
        .count(replaced)
        .thenApply(
            blocks -> {
              if (blocks > 0) {
                throw new FsException(
                    Errno.EBUSY,
                    ("only server %s has a copy of %s: start it again, and wait until 'distfs"
                            + " status' says that every block has its copies. If it is permanently lost,"
                            + " --lost gives up that data, and 'distfs verify' then lists the files")
                        .formatted(
                            replaced, blocks == 1 ? "1 block" : "%,d blocks".formatted(blocks)));
              }
              return null;
            });
  }

  private static FsException tooManyServers() {
    return new FsException(
        Errno.EMLINK,
        "there are %d servers, which is the maximum; '--replace N' replaces one"
            .formatted(MemberChange.SERVERS_WITH_LEARNERS_MAX));
  }

  private static MemberChange change(Newcomer newcomer) {
    ServerWish wish = newcomer.wish();
    return new MemberChange.Join(
        newcomer.token(),
        newcomer.key(),
        wish.folder(),
        wish.here(),
        wish.address(),
        MachineName.tidy(newcomer.machine()),
        wish.replaces());
  }

  private EnrolReply reply(Newcomer newcomer, Outcome outcome, @Nullable UUID predecessor) {
    ServerId replaces = newcomer.wish().replaces();
    return switch (outcome.errno()) {
      case OK -> {
        ServerId number = new ServerId((int) ((Result.Granted) outcome.result()).first());
        EnrolReply welcome = parts.welcome();
        yield new EnrolReply(
            welcome.cluster(),
            welcome.servers(),
            new EnrolReply.Place(number, born, bornLevel, predecessor));
      }
      case ENODEV ->
          throw new FsException(
              Errno.ENODEV, "there is no server " + replaces + ": 'distfs servers' lists them");
      case EMLINK -> throw tooManyServers();
      case EEXIST ->
          throw new FsException(
              Errno.EEXIST, "this server's key was removed, or belongs to another machine");
      default -> {
        MemberChange.ShownToken token = newcomer.token();
        throw tokens.refusal(
            token == null ? 0 : token.number(), Token.Role.SERVER, outcome.errno());
      }
    };
  }
}
