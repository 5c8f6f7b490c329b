package io.distfs.server.cluster;

import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ReportReply;
import io.distfs.shared.message.ServerObservation;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.route.Call;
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
  public void cluster(Call<ClusterState> call) {
    ClusterState known = state();
    call.reply(call.request().key() == null ? known : known.asOthersReachIt());
  }

  /** {@code SERVER_REPORT}: to the leader. Who has moved tells others too, until one leads it. */
  public void report(ServerReport report, Call<ReportReply> call) {
    call.request().requireFrom(report.server());
    HostPort place = report.key() == null ? report.here() : report.key().address();
    if (place != null && !map.said(report.server(), place)) {
      throw new FsException(
          Errno.EAGAIN,
          "the move of server " + report.server() + " to " + place + " is not confirmed");
    }
    if (!raft.isLeader()) {
      call.redirect(raft.leader());
      return;
    }
    ClusterMap current = map.seenHere();
    if (current.server(report.server()) == null) {
      throw new FsException(
          Errno.EINVAL, "report of server " + report.server() + ", which is not in the cluster");
    }
    board.put(report);
    board.keepOnly(current);
    call.reply(exchange.toServer());
  }
}
