package io.distfs.client.block;

import io.distfs.client.call.BeforeWait;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.uplink.Uplink;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.compress.BlockCompressor;
import io.distfs.shared.compress.FrameRange;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and reads immutable blocks on the servers that hold them. Thread-safe. A write blocks its
 * caller, within the deadline for each block.
 */
public final class BlockClient implements AutoCloseable {
  /** Greatest number of large blocks on their way at once; the others wait their turn. */
  public static final int WRITES_MAX = 8;

  /**
   * Small blocks and chunks for deduplication are at most a quarter of a block, and take as much of
   * a turn.
   */
  private static final int CHUNKS_PER_BLOCK = 4;

  private static final Logger LOG = LoggerFactory.getLogger(BlockClient.class);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration PROBE_LIMIT = Duration.ofSeconds(1);

  private final ServerCalls calls;
  private final ClusterMaps maps;
  private final ClientClock clock;
  private final Executor background;
  private final Duration deadline;
  private final ServerHealth health;
  private final BlockWriter writer;
  private final @Nullable LocalBlocks local;
  private final BlockReader reader;
  private final VectorReader vectors;
  private final Semaphore writes = new Semaphore(WRITES_MAX * CHUNKS_PER_BLOCK, true);

  /** Extra turns for tiny blocks, such as a log's inline data, which a stream cannot take. */
  private final Semaphore tinyWrites = new Semaphore(CHUNKS_PER_BLOCK);

  private final Uplink uplink;
  private final AtomicLong writesEnded = new AtomicLong();

  /**
   * How blocks are transferred.
   *
   * @param localReads whether the files of servers on this machine are read
   * @param background for the parts of reads that block or compute much
   */
  public record Settings(Duration deadline, boolean localReads, Executor background) {}

  /** A client over these parts, which stay the caller's. */
  public BlockClient(
      ServerCalls calls,
      Placement placement,
      ClusterMaps maps,
      ClientClock clock,
      Settings settings) {
    this.calls = calls;
    this.uplink = calls.uplink();
    this.maps = maps;
    this.clock = clock;
    this.deadline = settings.deadline;
    this.background = settings.background;
    this.health = new ServerHealth(clock);
    this.writer = new BlockWriter(calls, health, placement, maps);
    this.local = settings.localReads ? new LocalBlocks(calls, maps::get, clock, health) : null;
    this.reader = new BlockReader(calls, health, maps, local, background);
    this.vectors = new VectorReader(calls, health, maps, clock);
  }

  /**
   * Writes a block, its id taken from the session; the payload stays the caller's.
   *
   * <p>The deadline counts only time in which no upload makes progress.
   *
   * @param format the block is compressed if that is wanted and pays
   * @return what a command may name now: every server listed has forced the block
   * @throws FsException ENOSPC; ETIMEDOUT if no majority took it in time; EIO if the session ended
   */
  public BlockInfo write(
      MetaSession session, Payload data, BlockPiece.Hint hint, BlockFormat format) {
    int permits = format.dedup() || data.bytes() <= BlockPiece.BYTES_MAX ? 1 : CHUNKS_PER_BLOCK;
    Semaphore turn =
        data.bytes() <= InlineSegment.BYTES_MAX && tinyWrites.tryAcquire(permits)
            ? tinyWrites
            : uplink.awaitWhileMoving(deadline, limit -> awaitTurn(permits, limit));
    try {
      // Within the turn, which thereby bounds the heap that frames take.
      BlockCompressor.Encoded encoded = BlockCompressor.encode(format.codec(), data.views());
      BlockInfo block =
          encoded.encoding().isCompressed()
              ? uploadFrames(session, encoded, hint)
              : upload(session, data, hint);
      long _ = writesEnded.incrementAndGet();
      return block.withEncoding(encoded.encoding().withDedup(format.dedup()));
    } finally {
      turn.release(permits);
    }
  }

  private BlockInfo upload(MetaSession session, Payload data, BlockPiece.Hint hint) {
    return uplink.awaitWhileMoving(
        deadline, limit -> writer.write(session, data, hint, Deadline.in(clock, limit)));
  }

  /** The upload window limits uncompressed bytes, so the saved ones count as delivered too. */
  private BlockInfo uploadFrames(
      MetaSession session, BlockCompressor.Encoded encoded, BlockPiece.Hint hint) {
    CompletableFuture<Boolean> delivered = new CompletableFuture<>();
    var _ =
        uplink.measure(
            encoded.encoding().logicalLength() - encoded.length(),
            delivered,
            Boolean::booleanValue);
    try (Payload frames = Payload.of(encoded.buffers().toArray(ByteBuffer[]::new))) {
      BlockInfo block = upload(session, frames, hint);
      delivered.complete(true);
      return block;
    } finally {
      delivered.complete(false);
    }
  }

  /** Internal: small blocks share requests while the condition holds. */
  public void batchWhile(BooleanSupplier isWanted) {
    writer.batchWhile(isWanted);
  }

  /** A block just written is not to be named by any command: its servers may have it back. */
  public void abandon(MetaSession session, BlockInfo block) {
    writer.abandon(session, block.block(), block.servers());
  }

  /**
   * Reads a range of the logical bytes and verifies it; the range given is at least the one asked
   * for. Does not block, and may complete on an event loop: with ENOENT if no server has the block
   * any more, and with EIO if no good copy was found.
   *
   * @param limit how long to go on while its servers are away
   */
  public CompletableFuture<BlockRange> read(BlockSlice logical, Duration limit) {
    BlockSlice stored = stored(logical);
    Deadline end = Deadline.in(clock, limit);
    Stripe stripe = CodedReader.stripeOf(logical.block());
    CompletableFuture<BlockRange> read =
        stripe == null
            ? reader.read(stored, end)
            : CompletableFuture.supplyAsync(
                () -> new CodedReader(reader).read(stored, stripe, end), background);
    return logical.block().encoding().isCompressed()
        ? read.thenApplyAsync(range -> decode(logical, range), background)
        : read;
  }

  /**
   * Internal: reads as many slices as fit into a {@link VectorRead}, with few requests. The result
   * is null for a slice that failed; {@link #read} then retries it and reports the cause.
   */
  public CompletableFuture<List<@Nullable BlockRange>> tryRead(
      List<BlockSlice> slices, Duration limit) {
    return CompletableFuture.supplyAsync(() -> readVectors(slices, limit), background);
  }

  private List<@Nullable BlockRange> readVectors(List<BlockSlice> slices, Duration limit) {
    List<Integer> asked = new ArrayList<>();
    List<BlockSlice> requests = new ArrayList<>();
    List<@Nullable BlockRange> ranges = new ArrayList<>();
    for (BlockSlice slice : slices) {
      BlockSlice request = CodedReader.onServer(stored(slice));
      if (request != null) {
        asked.add(ranges.size());
        requests.add(request);
      }
      ranges.add(null);
    }
    List<@Nullable BlockRange> responses = vectors.read(requests, limit);
    for (int i = 0; i < responses.size(); i++) {
      BlockRange read = responses.get(i);
      BlockSlice slice = slices.get(asked.get(i));
      try {
        ranges.set(
            asked.get(i),
            read == null ? null : decode(slice, CodedReader.fromServer(stored(slice), read)));
      } catch (FsException e) {
        LOG.debug("left to a single read: {}", e.getMessage());
      }
    }
    return ranges;
  }

  private static BlockSlice stored(BlockSlice logical) {
    if (!logical.block().encoding().isCompressed()) {
      return logical;
    }
    FrameRange frames = FrameRange.covering(logical.block(), logical.offset(), logical.length());
    return new BlockSlice(logical.block(), frames.storedOffset(), frames.storedLength());
  }

  /** Takes over the stored bytes. */
  private static BlockRange decode(BlockSlice logical, BlockRange stored) {
    if (!logical.block().encoding().isCompressed()) {
      return stored;
    }
    try (stored) {
      FrameRange frames = FrameRange.covering(logical.block(), logical.offset(), logical.length());
      return new BlockRange(
          frames.logicalOffset(),
          Payload.of(frames.decode(stored.offset(), stored.payload().views())));
    }
  }

  /**
   * The first blocks are about to be read, and probably the later ones, which are asked for only
   * where that helps. Does not wait.
   */
  public void announce(List<BlockInfo> soon, Supplier<List<BlockInfo>> later) {
    if (local != null) {
      local.announce(CodedReader.onServers(soon), () -> CodedReader.onServers(later.get()));
    }
  }

  /**
   * Probes servers that failed, closes files no longer read. Called a few times a second; does not
   * block.
   */
  public void tick() {
    if (local != null) {
      local.tick();
    }
    for (ServerId id : health.dueForProbe(PROBE_INTERVAL)) {
      ServerInfo server = maps.get().server(id);
      if (server == null) {
        health.clear(id);
        continue;
      }
      CompletableFuture<ClusterState> _ =
          calls
              .cluster(server.address(), PROBE_LIMIT)
              .whenComplete(
                  (state, _) -> {
                    if (state != null) {
                      health.clear(id);
                    }
                  });
    }
  }

  /** Registers the gauges of its buffers. */
  public void exportPools(Metrics metrics) {
    if (local != null) {
      local.buffers().exportTo(metrics);
    }
  }

  /** Gives back files and threads. */
  @Override
  public void close() {
    if (local != null) {
      local.close();
    }
  }

  /** The caller releases what is returned. */
  private Semaphore awaitTurn(int permits, Duration limit) {
    boolean interrupted = false;
    Deadline end = Deadline.in(clock, limit);
    long ended = writesEnded.get();
    try {
      while (true) {
        try {
          if (Scheduler.current().tryAcquire(writes, permits, 0)) {
            return writes;
          }
          BeforeWait.waiting();
          if (Scheduler.current().tryAcquire(writes, permits, Math.max(1, end.leftNanos()))) {
            return writes;
          }
          if (ended == writesEnded.get()) {
            throw new FsException(
                Errno.ETIMEDOUT, WRITES_MAX + " blocks in flight, and none has completed");
          }
          end = Deadline.in(clock, deadline);
          ended = writesEnded.get();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
