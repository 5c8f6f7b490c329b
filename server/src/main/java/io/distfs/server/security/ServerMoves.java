package io.distfs.server.security;

import io.distfs.server.cluster.ReportBoard;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.PeerRpc;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader has the cluster know where servers are that listen somewhere else than before, once it
 * has reached them there itself. For one thread.
 */
public final class ServerMoves {
  private static final Logger LOG = LoggerFactory.getLogger(ServerMoves.class);

  private final AccessParts parts;
  private final PeerRpc rpc;
  private final ReportBoard board;
  private final AtomicBoolean underWay = new AtomicBoolean();

  /** Where servers could not be reached last: that is said once. */
  private final Map<ServerId, HostPort> unreached = new ConcurrentHashMap<>();

  /** Over what the servers report. */
  public ServerMoves(AccessParts parts, PeerRpc rpc, ReportBoard board) {
    this.parts = parts;
    this.rpc = rpc;
    this.board = board;
  }

  /** A move to make known. */
  private record Move(ServerInfo server, HostPort place, Mutation change) {}

  /** One look at the reports, about once a second on the leader. */
  public void run() {
    if (underWay.get()) {
      return;
    }
    for (ClusterState.Member member : board.members()) {
      Move move = member.alive() ? moveOf(member.report()) : null;
      if (move != null) {
        underWay.set(true);
        var _ = make(move).whenComplete((_, error) -> made(move, error));
        return;
      }
    }
  }

  private @Nullable Move moveOf(ServerReport report) {
    ServerInfo server = parts.state().clusterMap().server(report.server());
    if (server == null) {
      return null;
    }
    AccessChange.AddServer key = report.key();
    for (KeyedServer known : parts.keys().servers()) {
      if (key != null
          && known.key().equals(key.key())
          && known.server().equals(key.server())
          && !known.address().equals(key.address())) {
        return new Move(server, key.address(), new Mutation.Access(key));
      }
    }
    HostPort here = report.here();
    if (here == null || here.equals(server.address())) {
      return null;
    }
    HostPort place = key == null ? here : key.address(); // which another machine reaches, too
    return new Move(server, place, new Mutation.Members(new MemberChange.Move(server.id(), here)));
  }

  /** This server need not reach itself by the address that others have for it. */
  private CompletableFuture<?> make(Move move) {
    boolean own = move.server().id().equals(parts.raft().leader());
    CompletableFuture<?> reached =
        own
            ? CompletableFuture.completedFuture(null)
            : rpc.greet(move.place()).thenAccept(answer -> requireFolder(move, answer));
    return reached
        .thenCompose(_ -> parts.commands().propose(move.change()))
        .thenAccept(
            outcome -> {
              if (outcome.errno() != Errno.OK) {
                throw new FsException(outcome.errno(), "the move is refused");
              }
            });
  }

  private static void requireFolder(Move move, Greeting answer) {
    Introduction there = answer.introduction();
    if (there == null || !there.folder().equals(move.server().uuid())) {
      throw new FsException(Errno.EBUSY, "another server responds there");
    }
  }

  private void made(Move move, @Nullable Throwable error) {
    ServerId server = move.server().id();
    if (error == null) {
      LOG.info("server {} is at {} now", server, move.place());
    }

    HostPort before =
        error == null ? unreached.remove(server) : unreached.put(server, move.place());
    if (error != null && !move.place().equals(before)) {
      LOG.warn(
          "server {} advertises {}, which is unreachable: open TCP port {} there ({})",
          server,
          move.place(),
          move.place().port(),
          error.toString());
    }
    underWay.set(false);
  }
}
