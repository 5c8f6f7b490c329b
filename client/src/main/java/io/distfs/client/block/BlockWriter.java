package io.distfs.client.block;

import io.distfs.client.call.ServerCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.uplink.UploadDemand;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes blocks to the servers that shall hold them. Thread-safe; blocks its caller until every
 * server of the set has forced the block, or no set can be found in time.
 *
 * <p>A chain in which a server failed is abandoned: a fresh block id, and others in the failed
 * server's place. Only when fewer servers than wanted replicas are left does a majority suffice.
 */
final class BlockWriter {
  private static final Logger LOG = LoggerFactory.getLogger(BlockWriter.class);

  /** A server that has not forced a block within this time counts as dead for it. */
  private static final Duration FORCE_LIMIT = Duration.ofSeconds(5);

  private static final Duration TRANSFER_SLACK = Duration.ofSeconds(2);
  private static final Duration ABANDON_LIMIT = Duration.ofSeconds(5);

  /** A full server is spared the blocks it would refuse again. */
  private static final Duration FULL_TIME = Duration.ofSeconds(30);

  /**
   * A server without room for so little is full, and left out. One that refuses more may only lack
   * it in one piece: then the caller cuts its data, so that all servers have it.
   */
  private static final int LITTLE_BYTES = 64 << 10;

  private static final int RETRY_MILLIS_FIRST = 50;
  private static final int RETRY_MILLIS_MAX = 1000;

  private final ServerCalls calls;
  private final ServerHealth health;
  private final Placement placement;
  private final ClusterMaps maps;
  private final UploadBatcher batcher;
  private volatile BooleanSupplier batches = () -> false;

  BlockWriter(ServerCalls calls, ServerHealth health, Placement placement, ClusterMaps maps) {
    this.calls = calls;
    this.health = health;
    this.placement = placement;
    this.maps = maps;
    UploadDemand demand = calls.uplink().demand();
    this.batcher = new UploadBatcher(calls, demand);
    demand.onDemand(batcher::flush);
  }

  void batchWhile(BooleanSupplier isWanted) {
    batches = isWanted;
  }

  /** One block on its way: what does not change between attempts. */
  private record Job(
      MetaSession session,
      Payload data,
      Checksums checksums,
      BlockPiece.Hint hint,
      Deadline deadline) {
    int bytes() {
      return data.bytes();
    }
  }

  /** Writes a block; the data stays the caller's, but may be held on to until calls have ended. */
  BlockInfo write(MetaSession session, Payload data, BlockPiece.Hint hint, Deadline deadline) {
    if (data.bytes() < 1 || data.bytes() > Extent.BLOCK_BYTES_MAX) {
      throw new IllegalArgumentException("block of " + data.bytes() + " bytes");
    }
    int[] checksums = BlockBuffers.checksums(data.views(), data.bytes());
    Job job = new Job(session, data, Checksums.wrap(checksums), hint, deadline);
    Set<ServerId> full = new HashSet<>();
    Set<ServerId> refused = new HashSet<>();
    int pauseMillis = RETRY_MILLIS_FIRST;
    while (true) {
      ClusterMap map = maps.get();
      BlockId block = session.nextBlock();
      List<ServerId> targets;
      List<ServerId> chain;
      try {
        targets = targets(map, block, full);
        chain = localFirst(map, targets);
      } catch (RuntimeException | Error e) {
        session.retire(block); // grants are closed in order: one left open would end them all
        throw e;
      }
      FsException failure;
      try {
        BlockPiece.Reply reply = send(job, map, block, chain);
        reply.forced().forEach(health::forced);
        reply.failed().forEach(each -> blame(job, each, full, refused));
        if (!isToBeCut(map, job, full)
            && suffices(map, reply.forced().size(), full)
            && !isOnlyCopy(map, reply.forced().size())) {
          return new BlockInfo(
                  block,
                  data.bytes(),
                  new Crc32c().ofChecksums(job.checksums),
                  // In ring order, which spreads readers over the servers.
                  targets.stream().filter(reply.forced()::contains).toList(),
                  map.replicas())
              .withTicket(session.ticketOf(block));
        }
        failure =
            new FsException(
                Errno.EIO, "fsynced by " + reply.forced() + ", failed on " + reply.failed());
      } catch (FsException e) {
        failure = e;
        blame(job, new BlockPiece.Failure(chain.getFirst(), e.errno()), full, refused);
      } catch (RuntimeException | Error e) {
        session.retire(block);
        throw e;
      }
      // Once a block: while too few servers live, it is tried again several times a second. A full
      // server is no news: whoever has called tries smaller blocks, or tells its own caller.
      boolean news = pauseMillis == RETRY_MILLIS_FIRST && full.isEmpty();
      LOG.atLevel(news ? Level.WARN : Level.DEBUG)
          .log("block {} for {} abandoned: {}", block, job.hint, failure.getMessage());
      abandon(session, block, chain);
      if (isToBeCut(map, job, full) || map.servers().size() - full.size() < majority(map)) {
        throw new FsException(
            Errno.ENOSPC, "servers " + full + " have no space for " + job.bytes() + " bytes");
      }
      if (deadline.passed() || !session.alive()) {
        throw new FsException(
            session.alive() ? Errno.ETIMEDOUT : Errno.EIO,
            "no " + majority(map) + " servers took a block of inode " + hint.inode() + " in time",
            failure);
      }
      Waiting.pause(deadline.leftAtMost(Duration.ofMillis(pauseMillis)));
      pauseMillis = Math.min(RETRY_MILLIS_MAX, 2 * pauseMillis);
    }
  }

  /**
   * A server that is away or slow takes no blocks for a while. One that answers with an error does
   * so only if it does again: one of its files may have failed, or the bytes been damaged on their
   * way, and the block would have a copy less for good.
   */
  private void blame(
      Job job, BlockPiece.Failure failure, Set<ServerId> full, Set<ServerId> refused) {
    if (failure.errno() == Errno.ENOSPC) {
      full.add(failure.server());
      if (job.bytes() <= LITTLE_BYTES) {
        health.full(failure.server(), FULL_TIME);
      }
    } else {
      LOG.debug("server {} has not forced a block: {}", failure.server(), failure.errno());
      boolean isAway = failure.errno() == Errno.EHOSTDOWN || failure.errno() == Errno.ETIMEDOUT;
      if (isAway || health.isUnproven(failure.server()) || !refused.add(failure.server())) {
        health.unforced(failure.server());
      }
    }
  }

  private static boolean isToBeCut(ClusterMap map, Job job, Set<ServerId> full) {
    return map.servers().size() - full.size() < wanted(map) && job.bytes() > LITTLE_BYTES;
  }

  private static int majority(ClusterMap map) {
    return Math.min(map.replicas(), map.servers().size()) / 2 + 1;
  }

  private static int wanted(ClusterMap map) {
    return Math.min(map.replicas(), map.servers().size());
  }

  /** The servers to use: those that live and have room, clockwise; others if too few are left. */
  private List<ServerId> targets(ClusterMap map, BlockId block, Set<ServerId> full) {
    List<ServerId> good =
        placement.choose(
            map,
            block,
            wanted(map),
            server -> !full.contains(server) && health.takesBlocks(server));
    if (good.size() >= majority(map)) {
      return good;
    }
    List<ServerId> any =
        placement.choose(map, block, wanted(map), server -> !full.contains(server));
    if (any.isEmpty()) {
      throw new FsException(Errno.ENOSPC, "every server is full");
    }
    return any;
  }

  /** A chain that reached this machine's server later would cross the network once more. */
  private List<ServerId> localFirst(ClusterMap map, List<ServerId> targets) {
    return targets.stream()
        .sorted(Comparator.comparing(server -> !calls.uplink().isLocal(address(map, server))))
        .toList();
  }

  private boolean suffices(ClusterMap map, int forced, Set<ServerId> full) {
    if (forced >= wanted(map)) {
      return true;
    }
    long usable =
        map.servers().stream()
            .map(ServerInfo::id)
            .filter(server -> !full.contains(server) && health.takesBlocks(server))
            .count();
    return forced >= majority(map) && usable < wanted(map);
  }

  /**
   * Whether one server has it where others have come since, which keep-alives tell seconds later:
   * that server may be lost meanwhile, and what fsync(2) has acknowledged with it.
   */
  private boolean isOnlyCopy(ClusterMap map, int forced) {
    return forced == 1 && majority(map) == 1 && majority(maps.asked()) > 1;
  }

  private BlockPiece.Reply send(Job job, ClusterMap map, BlockId block, List<ServerId> chain) {
    HostPort first = address(map, chain.getFirst());
    List<ServerId> rest = chain.subList(1, chain.size());
    Duration limit =
        job.deadline.leftAtMost(FORCE_LIMIT.multipliedBy(chain.size()).plus(TRANSFER_SLACK));
    health.begin(chain.getFirst(), 1);
    try {
      int offset = 0;
      while (job.bytes() - offset > BlockPiece.BYTES_MAX) {
        // A piece that gets lost shows in the answer to the last one.
        CompletableFuture<Void> _ =
            calls.sendPiece(
                first,
                piece(job, block, offset, BlockPiece.BYTES_MAX, rest),
                payload(job, offset, BlockPiece.BYTES_MAX),
                limit);
        offset += BlockPiece.BYTES_MAX;
      }
      int last = job.bytes() - offset;
      BlockPiece piece = piece(job, block, offset, last, rest);
      Payload data = payload(job, offset, last);
      return Waiting.onTransfer(
          offset == 0 && batches.getAsBoolean()
              ? batcher.add(new UploadBatcher.Upload(chain.getFirst(), first, piece, data, limit))
              : calls.sendLastPiece(first, piece, data, limit));
    } finally {
      health.end(chain.getFirst(), 1);
    }
  }

  private static BlockPiece piece(
      Job job, BlockId block, int offset, int length, List<ServerId> chain) {
    int from = offset / BlockInfo.CHECKSUM_UNIT_BYTES;
    int to = from + (length + BlockInfo.CHECKSUM_UNIT_BYTES - 1) / BlockInfo.CHECKSUM_UNIT_BYTES;
    int[] checksums = new int[to - from];
    for (int unit = from; unit < to; unit++) {
      checksums[unit - from] = job.checksums.at(unit);
    }
    return new BlockPiece(block, job.bytes(), offset, Checksums.wrap(checksums), chain, job.hint);
  }

  private static Payload payload(Job job, int offset, int length) {
    ByteBuffer[] part = BlockBuffers.slice(job.data.views(), offset, length);
    return Payload.of(job.data.retain()::close, part);
  }

  /** Tells servers that no command will name the block. */
  void abandon(MetaSession session, BlockId block, List<ServerId> servers) {
    session.giveUp(block);
    ClusterMap map = maps.get();
    for (ServerId server : servers) {
      ServerInfo info = map.server(server);
      if (info == null) {
        continue; // replaced since the block was sent there
      }
      CompletableFuture<Void> _ =
          calls
              .abandonBlock(info.address(), new BlockAbandon(session.id(), block), ABANDON_LIMIT)
              .whenComplete(
                  (_, thrown) -> {
                    if (thrown != null) {
                      LOG.debug("server {} keeps block {} until its sweep", server, block);
                    }
                  });
    }
  }

  private static HostPort address(ClusterMap map, ServerId server) {
    ServerInfo info = map.server(server);
    if (info == null) {
      throw new FsException(Errno.EIO, "server " + server + " is not in the cluster map");
    }
    return info.address();
  }
}
