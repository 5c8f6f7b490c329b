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
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads ranges of blocks and verifies them against the checksums their writer made. Thread-safe. A
 * replica that is away, damaged or slow is passed over for the next one. The first response is
 * verified by the thread that receives it; local reads and retries run in the background.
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
  private final Executor background;

  /** Local: where to look first; null for the servers only. */
  BlockReader(
      ServerCalls calls,
      ServerHealth health,
      ClusterMaps maps,
      @Nullable LocalBlocks local,
      Executor background) {
    this.calls = calls;
    this.health = health;
    this.maps = maps;
    this.local = local;
    this.background = background;
  }

  /** Asks each replica once. One thread at a time uses it. */
  private final class Round {
    final BlockSlice wanted;
    final Iterator<ServerId> untried;
    Deadline end;
    int damaged;
    int away;
    int without;
    int unknown;

    /** Gateways that cannot reach the shards or the store. */
    int waiting;

    String last = "";

    Round(BlockSlice wanted, Deadline end) {
      this.wanted = wanted;
      this.untried = replicas(wanted).iterator();
      this.end = end;
    }

    boolean hasNext() {
      return untried.hasNext() && !(waiting > 0 && end.passed());
    }

    /** Empty if that replica fails. */
    CompletableFuture<Optional<BlockRange>> askNext() {
      long leftBefore = end.leftNanos();
      return ask(untried.next(), this)
          .thenApply(
              range -> {
                if (range.isEmpty() && waiting == 0) {
                  // Time beyond the limit was progress on a slow link: the next replica must not
                  // pay for it.
                  long took = leftBefore - end.leftNanos();
                  end = end.extendedBy(Math.max(0, took - ATTEMPT_LIMIT.toNanos()));
                }
                return range;
              });
    }
  }

  /**
   * A verified range, widened to whole units. ENOENT if no replica has the block any more; EAGAIN
   * if some are away and the caller's list of them may be stale. An error that a retry can cure has
   * EHOSTDOWN as its cause.
   */
  CompletableFuture<BlockRange> read(BlockSlice wanted, Deadline deadline) {
    Round round = new Round(wanted, deadline);
    if (!round.hasNext() || isLocal(wanted)) {
      return CompletableFuture.supplyAsync(() -> readAndWait(wanted, deadline), background);
    }
    return round
        .askNext()
        .thenCompose(
            range ->
                range.isPresent()
                    ? CompletableFuture.completedFuture(range.get())
                    : CompletableFuture.supplyAsync(() -> finish(round), background));
  }

  /** As {@link #read}, on the calling thread. */
  BlockRange readAndWait(BlockSlice wanted, Deadline deadline) {
    return readLocally(wanted, deadline).orElseGet(() -> finish(new Round(wanted, deadline)));
  }

  private boolean isLocal(BlockSlice wanted) {
    return local != null && local.mayHave(wanted.block());
  }

  private Optional<BlockRange> readLocally(BlockSlice wanted, Deadline deadline) {
    return local != null && isLocal(wanted)
        ? Optional.ofNullable(
            local.read(wanted.block(), wanted.offset(), wanted.length(), deadline))
        : Optional.empty();
  }

  /** Continues a round, and begins others until the deadline. Blocks. */
  private BlockRange finish(Round first) {
    BlockInfo block = first.wanted.block();
    boolean mapIsFresh = false;
    for (Round round = first; ; round = new Round(round.wanted, round.end)) {
      while (round.hasNext()) {
        Optional<BlockRange> range = Waiting.onTransfer(round.askNext());
        if (range.isPresent()) {
          return range.get();
        }
      }
      if (round.damaged > 1 && !block.location().isMoved() && unitsOf(round.wanted) > 1) {
        return readHalves(round.wanted, round.end);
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
      if (round.end.passed()) {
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
      Waiting.pause(round.end.leftAtMost(ROUND_PAUSE));
    }
  }

  private static int unitsOf(BlockSlice slice) {
    return Math.ceilDiv(slice.end(), UNIT) - slice.offset() / UNIT;
  }

  /** Replicas are rarely damaged in the same unit, so each half may be intact on one of them. */
  private BlockRange readHalves(BlockSlice wanted, Deadline deadline) {
    BlockInfo block = wanted.block();
    int middle = (wanted.offset() / UNIT + unitsOf(wanted) / 2) * UNIT;
    BlockSlice lower = new BlockSlice(block, wanted.offset(), middle - wanted.offset());
    BlockSlice upper = new BlockSlice(block, middle, wanted.end() - middle);
    List<BlockRange> halves = new ArrayList<>();
    try {
      halves.add(finish(new Round(lower, deadline)));
      halves.add(finish(new Round(upper, deadline)));
      BlockRange joined = BlockRange.join(halves);
      Payload bytes = joined.payload();
      if (!matchesCommit(
          block, bytes.bytes(), BlockBuffers.checksums(bytes.views(), bytes.bytes()))) {
        throw new FsException(
            Errno.EIO, "no replica of block " + block.block() + " matches its committed checksum");
      }
      return joined;
    } catch (RuntimeException e) {
      halves.forEach(BlockRange::close);
      throw e;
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
    return readLocally(shard, deadline)
        .or(() -> Waiting.onTransfer(ask(server, new Round(shard, deadline))))
        .orElse(null);
  }

  /** Whether repair has had a server to restore the block on. */
  private boolean mayHaveMoved(BlockInfo block) {
    return maps.get().servers().stream()
        .map(ServerInfo::id)
        .anyMatch(server -> !block.servers().contains(server) && health.live(server));
  }

  private List<ServerId> replicas(BlockSlice wanted) {
    BlockInfo block = wanted.block();
    if (!(block.location() instanceof Location.Stored)) {
      return health.inReadOrder(block.servers(), wanted.length());
    }
    // The first gateway has its frames cached.
    List<ServerId> live = block.servers().stream().filter(health::live).toList();
    return block.servers().stream()
        .sorted(Comparator.comparing(server -> !live.contains(server)))
        .toList();
  }

  /** Empty if the server fails, which the round then counts. */
  private CompletableFuture<Optional<BlockRange>> ask(ServerId server, Round round) {
    ServerInfo info = maps.get().server(server);
    if (info == null) {
      round.unknown++;
      round.last = "server " + server + " is not in the cluster map";
      return CompletableFuture.completedFuture(Optional.empty());
    }
    // A gateway waits for others, so its times say little of it.
    boolean isGateway = round.wanted.block().location().isMoved();
    boolean isCutShort = isGateway && round.end.leftNanos() < ATTEMPT_LIMIT.toNanos();
    long began = health.readTimes().begin();
    var response =
        calls.readBlock(
            info.address(), round.wanted.request(), round.end.leftAtMost(ATTEMPT_LIMIT));
    int load = ReplicaOrder.loadOf(round.wanted.length());
    health.begin(server, load);
    return response
        .thenApply(bytes -> verified(server, round.wanted, bytes))
        .handle(
            (range, thrown) -> {
              health.end(server, load);
              FsException failure = thrown == null ? null : operatingError(thrown);
              if (!isGateway && (failure == null || failure.errno() == Errno.ETIMEDOUT)) {
                health.readTimes().record(server, began);
              }
              if (failure != null) {
                count(failure, server, round, isCutShort);
              }
              return Optional.ofNullable(range);
            });
  }

  private static FsException operatingError(Throwable thrown) {
    RuntimeException failure = Waiting.failure(thrown);
    if (failure instanceof FsException known) {
      return known;
    }
    throw failure;
  }

  private void count(FsException failure, ServerId server, Round round, boolean isCutShort) {
    round.last = String.valueOf(failure.getMessage());
    switch (failure.errno()) {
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
        LOG.warn("block {} on server {}: {}", round.wanted.block().block(), server, round.last);
      }
    }
  }

  /** Only a whole block can be compared with the checksum in the metadata. */
  private static boolean matchesCommit(BlockInfo block, int bytes, int[] checksums) {
    return bytes != block.length()
        || SliceBlocks.isSlice(block)
        || new Crc32c().ofChecksums(Checksums.wrap(checksums)) == block.checksum();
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
      if (!matchesCommit(block, got, have)) {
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
