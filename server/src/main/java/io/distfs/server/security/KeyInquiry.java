package io.distfs.server.security;

import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the servers that this one knows for the keys and places of all. Others may have come or
 * moved while it was off: as long as it does not know them, none of them can lead it, and the log
 * does not tell it of them. For one thread.
 */
public final class KeyInquiry {
  private static final Logger LOG = LoggerFactory.getLogger(KeyInquiry.class);
  private static final Duration ASK_LIMIT = Duration.ofSeconds(3);

  private final RaftEngine raft;
  private final MetadataState state;
  private final Whereabouts whereabouts;
  private final KnownKeys keys;
  private final RpcClient rpc;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  /** Over these parts, which stay the caller's. */
  public KeyInquiry(
      RaftEngine raft,
      MetadataState state,
      Whereabouts whereabouts,
      KnownKeys keys,
      RpcClient rpc) {
    this.raft = raft;
    this.state = state;
    this.whereabouts = whereabouts;
    this.keys = keys;
    this.rpc = rpc;
  }

  /** One round, about once a second; does nothing where a leader is heard of. */
  public void run() {
    if (raft.leader() != null || !last.isDone()) {
      return;
    }
    List<CompletableFuture<Optional<ClusterState>>> asked =
        whereabouts.others().stream().map(this::ask).toList();
    last =
        CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
            .thenRunAsync(
                () -> learn(asked.stream().flatMap(one -> one.join().stream()).toList()),
                Scheduler.current().commonPool())
            .whenComplete(
                (_, error) -> {
                  if (error != null) {
                    LOG.warn("cannot save the server list received from peers", error);
                  }
                });
  }

  private CompletableFuture<Optional<ClusterState>> ask(HostPort server) {
    return rpc.question(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, ASK_LIMIT)
        .handle(
            (reply, error) -> {
              if (reply == null) {
                LOG.debug("{} says nothing of the others: {}", server, String.valueOf(error));
                return Optional.empty();
              }
              return Optional.of(reply);
            });
  }

  /** Who was off as well may know less than this server. */
  private void learn(List<ClusterState> answers) {
    long epoch = state.clusterMap().epoch();
    List<ClusterState> useful =
        answers.stream().filter(answer -> answer.map().epoch() >= epoch).toList();
    useful.stream()
        .filter(answer -> !answer.local().keyed().isEmpty())
        .max(Comparator.comparingLong(answer -> answer.map().epoch()))
        .ifPresent(newest -> keys.heard(newest.local().keyed()));
    for (ClusterState answer : useful) {
      answer.map().servers().forEach(each -> whereabouts.heard(each.id(), each.address()));
    }
  }
}
