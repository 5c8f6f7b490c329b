package io.distfs.server.cluster;

import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.RpcClient;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the leader of this server, whoever leads. Thread-safe. */
public final class Reporter {
  private static final Logger LOG = LoggerFactory.getLogger(Reporter.class);
  private static final Duration LIMIT = Duration.ofSeconds(1);

  private final RaftEngine raft;
  private final Function<ServerId, @Nullable HostPort> places;
  private final Supplier<Set<HostPort>> strayed;
  private final Supplier<ServerReport> report;
  private final ReportBoard board;
  private final Exchange exchange;
  private final RpcClient rpc;
  private volatile @Nullable ServerId told;

  /**
   * What a reporter works with.
   *
   * @param places where the other servers are
   * @param strayed whom to tell while no leader is heard of, which may not find this server
   * @param report what there is to say of this server now
   */
  public record Parts(
      RaftEngine raft,
      Function<ServerId, @Nullable HostPort> places,
      Supplier<Set<HostPort>> strayed,
      Supplier<ServerReport> report,
      ReportBoard board,
      Exchange exchange,
      RpcClient rpc) {}

  /** Reports what the supplier says, to the board if this server leads, else over the network. */
  public Reporter(Parts parts) {
    this.raft = parts.raft();
    this.places = parts.places();
    this.strayed = parts.strayed();
    this.report = parts.report();
    this.board = parts.board();
    this.exchange = parts.exchange();
    this.rpc = parts.rpc();
  }

  /** Whether the leader is another than the one told last, and knows nothing of this server. */
  public boolean isOverdue() {
    return !Objects.equals(raft.leader(), told);
  }

  /** One report; about once a second. Without a leader there is nobody to tell, as a rule. */
  public void run() {
    ServerReport current = report.get();
    ServerId leader = raft.leader();
    told = leader;
    if (raft.isLeader()) {
      board.put(current);
      exchange.fromLeader(exchange.toServer());
      return;
    }
    if (leader == null) {
      strayed.get().forEach(place -> tell(current, place));
      return;
    }
    HostPort there = places.apply(leader);
    if (there != null && !current.server().equals(leader)) {
      tell(current, there);
    }
  }

  private void tell(ServerReport current, HostPort there) {
    var _ =
        rpc.question(there, ClusterRpcs.SERVER_REPORT, current, LIMIT)
            .whenComplete(
                (reply, error) -> {
                  if (reply != null) {
                    exchange.fromLeader(reply);
                  } else {
                    told = null; // elected, it may not lead yet: soon again
                    LOG.debug("report to {} not taken: {}", there, String.valueOf(error));
                  }
                });
  }
}
