package io.distfs.server.cluster;

import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerObservation;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.ClusterCodec;
import java.util.List;
import java.util.function.Function;

/** Answers for the cluster as this server sees it, and takes the servers' reports. Thread-safe. */
public final class ClusterService {
  private final ServerId self;
  private final Directions map;
  private final RaftEngine raft;
  private final ReportBoard board;
  private final Exchange exchange;
  private volatile Function<ClusterState, List<ServerObservation>> observer = _ -> List.of();

  /** Where the servers of the newest cluster map are. */
  public interface Directions {
    /** With the addresses that are good on this machine. */
    ClusterMap seenHere();

    /**
     * A server says where it is; the map may not know yet.
     *
     * @return false while the sender may be a second process with that server's ID
     */
    boolean said(ServerId server, HostPort place);
  }

  /** A service over these parts. */
  public ClusterService(
      ServerId self, Directions map, RaftEngine raft, ReportBoard board, Exchange exchange) {
    this.exchange = exchange;
    this.self = self;
    this.map = map;
    this.raft = raft;
    this.board = board;
  }

  /** The cluster as this server sees it, with the addresses that work on this machine. */
  public ClusterState state() {
    ServerId leader = raft.leader(); // once, or a follower's state could have reports
    List<ClusterState.Member> reports = self.equals(leader) ? board.members() : List.of();
    ClusterState state = new ClusterState(map.seenHere(), self, leader, reports, exchange.local());
    return state.withObservations(observer.apply(state));
  }

  /** Sets what adds the observations to a state. It must not block. */
  public void observeWith(Function<ClusterState, List<ServerObservation>> source) {
    observer = source;
  }

  /** {@code CLUSTER}: any server answers, only the leader knows of reports. */
  public void cluster(Request request, Responder responder) {
    request.payload().close();
    ClusterState known = state();
    ClusterState state = request.key() == null ? known : known.asOthersReachIt();
    responder.reply(ClusterCodec.encodeState(state, request.header()), Payload.empty());
  }

  /** {@code SERVER_REPORT}: to the leader. Who has moved tells others too, until one leads it. */
  public void report(Request request, Responder responder) {
    request.payload().close();
    try {
      ServerReport report = ClusterCodec.decodeReport(request.header());
      request.requireFrom(report.server());
      HostPort place = report.key() == null ? report.here() : report.key().address();
      if (place != null && !map.said(report.server(), place)) {
        throw new FsException(
            Errno.EAGAIN,
            "the move of server " + report.server() + " to " + place + " is not confirmed");
      }
      if (!raft.isLeader()) {
        responder.redirect(raft.leader());
        return;
      }
      ClusterMap current = map.seenHere();
      if (current.server(report.server()) == null) {
        throw new FsException(
            Errno.EINVAL, "report of server " + report.server() + ", which is not in the cluster");
      }
      board.put(report);
      board.keepOnly(current);
      responder.reply(ClusterCodec.encodeReportReply(exchange.toServer()), Payload.empty());
    } catch (FsException e) {
      responder.fail(e.errno(), e.detail());
    }
  }
}
