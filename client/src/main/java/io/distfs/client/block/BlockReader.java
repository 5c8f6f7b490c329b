package io.distfs.client.block;

import io.distfs.client.call.ServerCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.meta.SliceBlocks;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads ranges of blocks and verifies them against the checksums their writer made. Thread-safe;
 * blocks its caller. A replica that is away, damaged or slow is passed over for the next one.
 */
final class BlockReader {
  private static final Logger LOG = LoggerFactory.getLogger(BlockReader.class);
  private static final int UNIT = BlockInfo.CHECKSUM_UNIT_BYTES;
  static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(4);
  static final Duration SUSPECT_TIME = Duration.ofSeconds(3);
  private static final Duration ROUND_PAUSE = Duration.ofMillis(200);

  private final ServerCalls calls;
  private final ServerHealth health;
  private final ClusterMaps maps;
  private final @Nullable LocalBlocks local;
  private final AtomicInteger turn = new AtomicInteger();

  /** Local: where to look first; null for the servers only. */
  BlockReader(
      ServerCalls calls, ServerHealth health, ClusterMaps maps, @Nullable LocalBlocks local) {
    this.calls = calls;
    this.health = health;
    this.maps = maps;
    this.local = local;
  }

  /** Outcome of asking each replica once. */
  private static final class Round {
    int damaged;
    int away;
    int without;
    int unknown;

    /** Gateways that cannot reach the shards or the store. */
    int waiting;

    String last = "";
  }

  /**
   * A verified range, widened to whole units. ENOENT if no replica has the block any more; EAGAIN
   * if some are away and the caller's list of them may be stale. An error that a retry can cure has
   * EHOSTDOWN as its cause.
   */
  BlockRange read(BlockInfo block, int offset, int length, Deadline deadline) {
    BlockRange found =
        local == null || block.location().isMoved() || SliceBlocks.isSlice(block)
            ? null
            : local.read(block, offset, length, deadline);
    if (found != null) {
      return found;
    }
    Deadline end = deadline;
    boolean mapIsFresh = false;
    while (true) {
      Round round = new Round();
      for (ServerId server : replicas(block)) {
        long leftBefore = end.leftNanos();
        BlockRange range = ask(server, new BlockSlice(block, offset, length), end, round);
        if (range != null) {
          return range;
        }
        if (round.waiting > 0) {
          if (end.passed()) {
            break;
          }
          continue;
        }
        // Time beyond the limit was progress on a slow link: the next replica must not pay for it.
        end = end.extendedBy(Math.max(0, leftBefore - end.leftNanos() - ATTEMPT_LIMIT.toNanos()));
      }
      if (round.unknown > 0 && !mapIsFresh) {
        ClusterMap _ = maps.asked(); // such a server has either just joined or been replaced
        mapIsFresh = true;
        continue;
      }
      if (round.away == 0) {
        throw new FsException(
            round.damaged == 0 ? Errno.ENOENT : Errno.EIO,
            "block " + block.block() + " on servers " + block.servers() + ": " + round.last);
      }
      FsException outage =
          new FsException(Errno.EHOSTDOWN, round.away + " replicas are unreachable");
      if (round.without > 0 || mayHaveMoved(block)) {
        throw new FsException(
            Errno.EAGAIN,
            "block " + block.block() + " on servers " + block.servers() + ": " + round.last,
            outage);
      }
      if (end.passed()) {
        throw new FsException(
            Errno.EIO,
            "none of servers "
                + block.servers()
                + " returned block "
                + block.block()
                + ": "
                + round.last,
            outage);
      }
      Waiting.pause(end.leftAtMost(ROUND_PAUSE));
    }
  }

  /**
   * One attempt at a shard. Null if it fails or its server is suspected: a gateway can decode it.
   */
  @Nullable BlockRange tryShard(BlockSlice shard, Deadline deadline) {
    ServerId server = shard.block().servers().getFirst();
    if (!health.live(server)) {
      return null;
    }
    BlockRange found =
        local == null ? null : local.read(shard.block(), shard.offset(), shard.length(), deadline);
    return found != null ? found : ask(server, shard, deadline, new Round());
  }

  /** Whether repair has had a server to restore the block on. */
  private boolean mayHaveMoved(BlockInfo block) {
    return maps.get().servers().stream()
        .map(ServerInfo::id)
        .anyMatch(server -> !block.servers().contains(server) && health.live(server));
  }

  /**
   * Live ones first and slow ones last of those, the least asked first among them, taking turns.
   */
  private List<ServerId> replicas(BlockInfo block) {
    List<ServerId> servers = new ArrayList<>(block.servers());
    if (block.location() instanceof Location.Stored) { // the first gateway has its frames cached
      List<ServerId> live = servers.stream().filter(health::live).toList();
      servers.sort(Comparator.comparing(server -> !live.contains(server)));
      return servers;
    }
    Collections.rotate(servers, turn.getAndIncrement() & 0xFF);
    // Fixed before the sort, which other threads' reads must not disturb.
    List<ServerId> slow =
        servers.stream().filter(server -> health.isSlow(server, block.servers())).toList();
    servers.sort(
        Comparator.comparingInt((ServerId server) -> health.live(server) ? 0 : 1)
            .thenComparing(slow::contains)
            .thenComparingInt(health::load));
    return servers;
  }

  private @Nullable BlockRange ask(
      ServerId server, BlockSlice wanted, Deadline deadline, Round round) {
    BlockInfo block = wanted.block();
    ServerInfo info = maps.get().server(server);
    if (info == null) {
      round.unknown++;
      round.last = "server " + server + " is not in the cluster map";
      return null;
    }
    // A gateway waits for others, so its times say little of it.
    boolean isGateway = block.location().isMoved();
    boolean isCutShort = isGateway && deadline.leftNanos() < ATTEMPT_LIMIT.toNanos();
    health.begin(server);
    long began = health.readTimes().begin();
    try {
      var reply =
          calls.readBlock(info.address(), wanted.request(), deadline.leftAtMost(ATTEMPT_LIMIT));
      BlockRange range = verified(server, wanted, Waiting.onTransfer(reply));
      if (!isGateway) {
        health.readTimes().record(server, began);
      }
      return range;
    } catch (FsException e) {
      if (e.errno() == Errno.ETIMEDOUT && !isGateway) {
        health.readTimes().record(server, began);
      }
      round.last = String.valueOf(e.getMessage());
      switch (e.errno()) {
        case ENOENT -> round.without++;
        case EBUSY -> {
          round.away++;
          round.waiting++;
        }
        case EHOSTDOWN, ETIMEDOUT, EAGAIN -> {
          round.away++;
          if (!isCutShort) {
            health.suspect(server, SUSPECT_TIME);
          }
        }
        default -> {
          round.damaged++;
          LOG.warn("block {} on server {}: {}", block.block(), server, e.getMessage());
        }
      }
      return null;
    } finally {
      health.end(server);
    }
  }

  /** Takes over the payload. EIO unless it holds the wanted bytes, intact. */
  static BlockRange verified(ServerId server, BlockSlice wanted, ServerCalls.BlockBytes bytes) {
    BlockInfo block = wanted.block();
    Payload payload = bytes.payload();
    boolean good = false;
    try {
      int begin = bytes.reply().offset();
      int got = payload.bytes();
      if (begin % UNIT != 0
          || begin > wanted.offset()
          || begin + got < wanted.offset() + wanted.length()
          || begin + got > block.length()) {
        throw new FsException(
            Errno.EIO,
            "server " + server + " gave bytes " + begin + "+" + got + ", want " + wanted);
      }
      Checksums want = bytes.reply().checksums();
      int[] have = BlockBuffers.checksums(payload.views(), got);
      for (int i = 0; i < have.length; i++) {
        if (i >= want.count() || have[i] != want.at(i)) {
          throw new FsException(
              Errno.EIO,
              "checksum mismatch from server " + server + " at byte " + (begin + i * UNIT));
        }
      }
      if (got == block.length()
          && !SliceBlocks.isSlice(block)
          && new Crc32c().ofChecksums(Checksums.wrap(have)) != block.checksum()) {
        throw new FsException(
            Errno.EIO, "server " + server + " does not match its committed checksum");
      }
      good = true;
      return new BlockRange(begin, payload);
    } finally {
      if (!good) {
        payload.close();
      }
    }
  }
}
