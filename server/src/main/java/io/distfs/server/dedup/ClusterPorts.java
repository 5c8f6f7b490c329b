package io.distfs.server.dedup;

import io.distfs.rules.row.DedupTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.replication.ReplicaReader;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link DedupPorts} of a running server. Waits end when it stops leading. Thread-safe. */
record ClusterPorts(
    LeaderContext context,
    ReplicaReader replicas,
    BiFunction<ServerId, BlockCopy, CompletableFuture<?>> copies)
    implements DedupPorts {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterPorts.class);

  @Override
  public boolean isActive() {
    return context.isActive();
  }

  @Override
  public boolean areUp(List<ServerId> servers) {
    return context.areUp(servers);
  }

  @Override
  public <T> T read(Function<DedupTable, T> reading) {
    return context.read(state -> reading.apply(new DedupTable(state)));
  }

  @Override
  public ClusterMap map() {
    return context.state().clusterMap();
  }

  @Override
  public ByteBuffer bytes(BlockInfo block) {
    return replicas.assemble(block);
  }

  /**
   * Waits for no deletions: a server is listed only after those of this block are done, and a later
   * one changes the row's version, which voids the merge.
   */
  @Override
  public List<ServerId> verify(BlockInfo block) {
    Map<ServerId, CompletableFuture<?>> orders = new LinkedHashMap<>();
    List<ServerId> verifiers =
        block.location().isMoved()
            ? context.capacity().servers().stream().limit(1).toList()
            : block.servers();
    verifiers.forEach(
        server -> orders.put(server, copies.apply(server, new BlockCopy(block, 0, false))));
    List<ServerId> intact = new ArrayList<>();
    orders.forEach(
        (server, order) -> {
          try {
            var _ = context.awaitFrom(server, order);
            intact.add(server);
          } catch (FsException e) {
            LOG.debug("server {} has not verified block {}: {}", server, block.block(), e.detail());
          }
        });
    return intact;
  }

  @Override
  public void commit(Mutation.MergeBlocks command) {
    Result _ =
        context.commit(command, errno -> new FsException(errno, "merging blocks was refused"));
  }
}
