package io.distfs.server.rebuild;

import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.route.Routes;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a snapshot to a server that rebuilds its metadata. Blocks; thread-safe. */
public record OfferService(FreshSnapshots snapshots, DamageWatch watch, ReportBoard board) {
  private static final Logger LOG = LoggerFactory.getLogger(OfferService.class);

  /** Adds its request, which blocks on that pool. */
  public void register(Routes routes, Executor pool) {
    routes.serve(OfferRequest.RPC, pool, this::offer);
  }

  /** {@code OFFER_SNAPSHOT}; ESTALE if that server is retired. */
  private long offer(OfferRequest request) {
    ServerId server = request.server();
    MetadataState state = snapshots.state();
    if (watch.damage() != null) {
      throw new FsException(Errno.EIO, "its metadata is damaged too");
    }
    if (state.members().isOver(server, state.clusterMap())) {
      throw new FsException(Errno.ESTALE, "server " + server + " has been replaced or removed");
    }
    if (request.needsCommit()) {
      if (board.responsive().contains(server)) { // it may be a clone, beside its original
        throw new FsException(
            Errno.EAGAIN, "server " + server + " has only just stopped reporting");
      }
      snapshots.commitEntry();
    }
    snapshots.take();
    LOG.info("server {} rebuilds its metadata from this one", server);
    return snapshots.raft().snapshots().offer(server);
  }
}
