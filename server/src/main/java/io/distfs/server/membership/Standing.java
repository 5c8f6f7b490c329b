package io.distfs.server.membership;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.raft.RaftGroup;
import io.distfs.server.upgrade.CatchUp;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.Introduction.Log;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this server is still the one whose number it has. A folder that was replaced, or is a
 * copy of another one, ends for good. Thread-safe.
 */
public final class Standing {
  private static final Logger LOG = LoggerFactory.getLogger(Standing.class);

  private static final int CALLS_WITH_LEADER = 5;

  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(3);

  private final long incarnation =
      Math.max(1, Scheduler.current().randomUuid().getLeastSignificantBits() & Long.MAX_VALUE);
  private final RecoveryConflict conflict;
  private final DataFolder folder;
  private final Supplier<Set<HostPort>> others;
  private final OldCopies copies;
  private final PeerRpc rpc;
  private final Consumer<Throwable> onFailure;

  /** Confined to the caller of {@link #run}. */
  private int calls;

  /** The greetings in flight; confined likewise. */
  private List<CompletableFuture<Greeting>> round = List.of();

  /**
   * Of the server of a folder.
   *
   * @param others where the other servers are, as far as they are known
   * @param onFailure told when the folder has ended: the process should, too
   */
  public Standing(
      DataFolder folder,
      Supplier<Set<HostPort>> others,
      OldCopies copies,
      PeerRpc rpc,
      Consumer<Throwable> onFailure) {
    this.folder = folder;
    this.conflict = new RecoveryConflict(folder.hasSurvivedRecovery());
    this.others = others;
    this.copies = copies;
    this.rpc = rpc;
    this.onFailure = onFailure;
  }

  /** What this server says to who connects: also that another has the place of that one. */
  public Reception.Introducer introducer(MetadataState state, CatchUp catchUp, String adminSocket) {
    return new Reception.Introducer() {
      @Override
      public Introduction introduction(Identity peer) {
        return new Introduction(
            Log.BEGUN,
            folder.self().uuid(),
            state.level(),
            adminSocket,
            isOver(state, peer),
            copies.logEnd(),
            copies.logEnd(peer.server()),
            incarnation);
      }

      @Override
      public int protocolVersionFor(Identity peer) {
        return catchUp.protocolVersionFor(peer);
      }

      @Override
      public @Nullable String farewell(ClusterId other) {
        ClusterId now = state.clusterMap().cluster();
        return state.formerClusters().contains(other)
            ? "cluster %s was recovered as cluster %s, and is retired".formatted(other, now)
            : null;
      }
    };
  }

  private static boolean isOver(MetadataState state, Identity peer) {
    ServerId server = peer.server();
    return server != null && state.members().isOver(server, state.clusterMap());
  }

  /**
   * Asks the others, to be called about once a second. Each time where no leader is heard of: a
   * server that was replaced never hears of one again. Now and then else: a majority that comes
   * back after its cluster was recovered without it has a leader.
   */
  public void run(RaftEngine raft, RaftGroup group) {
    if (!round.stream().allMatch(CompletableFuture::isDone)) {
      return;
    }
    List<CompletableFuture<Greeting>> finished = round;
    round = List.of();
    boolean hasLeader = raft.leader() != null;
    checkRecovery(finished, hasLeader, group);
    if (!hasLeader || ++calls % CALLS_WITH_LEADER == 0) {
      round = others.get().stream().map(server -> greet(server, hasLeader)).toList();
    }
  }

  private CompletableFuture<Greeting> greet(HostPort server, boolean hasLeader) {
    return rpc.greet(server)
        .whenComplete(
            (answer, error) -> {
              if (answer == null) {
                LOG.debug("{} says nothing: {}", server, String.valueOf(error));
              } else if (isReplaced(answer)) {
                onFailure.accept(end(replaced()));
              } else if (!hasLeader) {
                checkRegistration(server);
              }
            });
  }

  private void checkRecovery(
      List<CompletableFuture<Greeting>> greetings, boolean hasLeader, RaftGroup group) {
    FsException over = null;
    Set<ServerId> responding = new HashSet<>(Set.of(folder.self().id()));
    for (CompletableFuture<Greeting> greeting : greetings) {
      if (!greeting.isCompletedExceptionally()) {
        Optional.ofNullable(greeting.resultNow().identity().server()).ifPresent(responding::add);
      } else if (greeting.exceptionNow() instanceof FsException e && e.errno() == Errno.ESTALE) {
        over = e;
      }
    }
    if (over == null) {
      return;
    }
    switch (conflict.next(hasLeader || group.hasQuorum(responding))) {
      case WAIT -> LOG.debug("{}; waiting for a quorum", over.detail());
      case RETIRE -> onFailure.accept(end(recovered(over)));
      case KEEP_SERVING -> {
        LOG.warn(
            "a recovered server claims that {}, but this cluster has had a quorum since and keeps serving. The two filesystems diverge: stop one side, see docs/operations/recovery.md",
            over.detail());
        folder.noteSurvivedRecovery();
      }
    }
  }

  /** Finds out why no leader contacts this server, by asking a peer that responds. */
  private void checkRegistration(HostPort peer) {
    var _ =
        rpc.question(peer, ClusterRpcs.CLUSTER, Empty.MESSAGE, REQUEST_LIMIT)
            .thenCompose(this::retireIfDuplicate)
            .exceptionally(
                error -> {
                  if (error.getCause() instanceof FsException e && e.errno() == Errno.EACCES) {
                    LOG.warn(
                        "{} does not accept this server's key. If it was removed, run 'distfs-server join' here with a token from 'distfs token server'",
                        peer);
                  } else {
                    LOG.debug("checking this server's address with {}: {}", peer, error.toString());
                  }
                  return null;
                });
  }

  /** Of two processes with one ID, the one at the leader's address for that ID stays. */
  private CompletableFuture<Void> retireIfDuplicate(ClusterState state) {
    ServerInfo registered = state.map().server(folder.self().id());
    if (registered == null || !state.answering().equals(state.leader())) {
      return CompletableFuture.completedFuture(null);
    }
    return rpc.greet(registered.address())
        .thenAccept(
            answer -> {
              // Until its first start is complete, this server itself responds there without a log.
              Introduction there = answer.introduction();
              if (isDuplicate(answer) && (there == null || there.log() == Log.BEGUN)) {
                onFailure.accept(end(duplicate(registered.address())));
              }
            });
  }

  /**
   * Refuses a folder whose address has a server of its own number already, or the one that has
   * replaced it: this folder is the copy, and ends before it has voted. To be called before this
   * server listens.
   *
   * @param addresses where this server was reached when it last ran
   * @throws FsException ESTALE
   */
  public void requireOwnPlace(Set<HostPort> addresses) {
    for (HostPort address : addresses) {
      CompletableFuture<Greeting> greeting = rpc.greet(address);
      Throwable failure = Futures.awaitFailure(greeting);
      if (failure != null) {
        LOG.debug("no server of this cluster has {}", address, failure); // as it should be
        continue;
      }
      Greeting answer = greeting.resultNow();
      if (isReplaced(answer)) {
        throw end(replaced());
      }
      if (isDuplicate(answer)) {
        throw end(duplicate(address));
      }
    }
  }

  private boolean isDuplicate(Greeting answer) {
    return answer.incarnationOf(folder.self().id()).orElse(incarnation) != incarnation;
  }

  private String duplicate(HostPort address) {
    return "server %s runs at %s already, from another directory than %s: one of them is a copy, and this one is retired. 'distfs-server join' makes it a new server"
        .formatted(folder.self().id(), address, folder.layout().root().toAbsolutePath());
  }

  private static boolean isReplaced(Greeting answer) {
    Introduction there = answer.introduction();
    return there != null && there.isReplaced();
  }

  private String replaced() {
    return ("server %s has been replaced or removed, and its data directory (%s) is retired; run"
            + " 'distfs-server join' to rejoin as a new server")
        .formatted(folder.self().id(), folder.layout().root().toAbsolutePath());
  }

  private String recovered(FsException over) {
    return ("%s: run 'distfs-server recover --join' to add this data directory (%s) to"
            + " the new cluster")
        .formatted(over.detail(), folder.layout().root().toAbsolutePath());
  }

  private FsException end(String reason) {
    folder.end(reason); // first: the process may end as soon as the failure is told
    return new FsException(Errno.ESTALE, reason);
  }
}
