package io.distfs.client.file;

import io.distfs.client.block.BlockClient;
import io.distfs.client.block.BlockRange;
import io.distfs.client.cache.BlockCache;
import io.distfs.client.call.Waiting;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.metrics.Metrics;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks through the cache: what is not there is fetched, in spans of fixed size for sequential
 * readers and to the byte's unit for random ones. Thread-safe. Several readers of a span that is on
 * its way wait for the same fetch.
 *
 * <p>What is fetched ahead and read to its end passes from the network's buffer to the reader and
 * leaves nothing in the cache: the kernel keeps it, and a long file would push everything else out.
 */
public final class CachedBlocks implements AutoCloseable {
  /** Bytes fetched at once for sequential readers; spans begin at multiples of it in the block. */
  public static final int SPAN_BYTES = 1 << 20;

  /** Greatest number of spans fetched ahead and not read to their end; older ones are cached. */
  public static final int SPANS_AHEAD_MAX = 16;

  private static final Logger LOG = LoggerFactory.getLogger(CachedBlocks.class);

  private static final Duration PATIENCE_MIN = Duration.ofMillis(500);

  private final BlockClient client;
  private final BlockCache cache;
  private final Executor background;
  private final Supplier<Duration> patience;
  private final SpansAhead ahead = new SpansAhead(SPANS_AHEAD_MAX);

  /**
   * @param patience how long whoever reads may wait now
   */
  public CachedBlocks(
      BlockClient client, BlockCache cache, Executor background, Supplier<Duration> patience) {
    this.client = client;
    this.cache = cache;
    this.background = background;
    this.patience = patience;
  }

  /** Fills the destination from a block. Errors as {@link BlockClient#read}. */
  public void read(BlockInfo block, int offset, ByteBuffer destination, boolean sequential) {
    int at = offset;
    while (destination.hasRemaining()) {
      int got = cache.copy(block.block(), at, destination);
      long began = System.nanoTime();
      if (got == 0) {
        CallTrace.expect(WaitReason.BLOCK_READ);
        got = copyAhead(block, at, destination);
      }
      if (got == 0) {
        got = readMissing(block, at, destination, sequential, patienceSince(began));
      }
      at += got;
    }
  }

  void exportPools(Metrics metrics) {
    metrics.bufferPool("block-cache", cache::allocatedBytes, cache::capacityBytes);
    client.exportPools(metrics);
  }

  /** As {@link BlockClient#announce}. */
  public void announce(List<BlockInfo> soon, Supplier<List<BlockInfo>> later) {
    client.announce(soon, later);
  }

  /** Begins to fetch the spans of a range that are not here, as far as the limit allows. */
  public void prefetch(BlockInfo block, int offset, int length) {
    int last = (Math.min(block.logicalLength(), offset + length) - 1) / SPAN_BYTES;
    for (int index = offset / SPAN_BYTES; index <= last; index++) {
      int from = Math.max(offset, index * SPAN_BYTES);
      if (cache.has(block.block(), from)) {
        continue;
      }
      SpansAhead.Begun begun = ahead.begin(block, index);
      if (begun != null) {
        background.execute(
            () -> {
              try {
                keep(begun.displaced());
              } finally {
                fetch(begun.span()); // whoever reads it waits for that
              }
            });
      }
    }
  }

  /** Gives back what was fetched ahead and not read. When nobody reads any more. */
  @Override
  public void close() {
    for (SpanAhead span : ahead.clear()) {
      BlockRange unread = span.take();
      if (unread != null) {
        unread.close();
      }
    }
  }

  private void keep(@Nullable SpanAhead displaced) {
    if (displaced == null) {
      return;
    }
    try (BlockRange range = displaced.take()) {
      if (range != null) {
        keep(displaced.block(), range);
      }
    }
  }

  private void keep(BlockInfo block, BlockRange range) {
    cache.put(block.block(), block.logicalLength(), range.offset(), range.payload().views());
  }

  private void fetch(SpanAhead span) {
    boolean here = false;
    BlockInfo block = span.block();
    try {
      long began = System.nanoTime();
      int from = span.index() * SPAN_BYTES;
      span.arrived(
          client.read(
              block, from, Math.min(SPAN_BYTES, block.logicalLength() - from), patience.get()));
      here = true;
      ahead.fetchedIn(Duration.ofNanos(System.nanoTime() - began));
    } catch (FsException e) {
      // Whoever really needs these bytes fetches them and gets the error.
      LOG.debug("readahead of block {} failed: {}", block.block(), e.getMessage());
    } finally {
      if (!here) {
        ahead.remove(span);
        span.failed();
      }
    }
  }

  private int copyAhead(BlockInfo block, int at, ByteBuffer destination) {
    SpanAhead span = ahead.get(block.block(), at / SPAN_BYTES);
    if (span == null) {
      return 0;
    }
    Waiting.onTransfer(span.settled());
    SpanAhead.Copied copied = span.copy(at, destination);
    if (copied.readToEnd()) {
      ahead.remove(span);
    }
    return copied.bytes();
  }

  /** A reader that has waited for a failed prefetch does not wait for a whole deadline again. */
  private Duration patienceSince(long beganNanos) {
    Duration left = patience.get().minusNanos(System.nanoTime() - beganNanos);
    return left.compareTo(PATIENCE_MIN) > 0 ? left : PATIENCE_MIN;
  }

  private int readMissing(
      BlockInfo block, int at, ByteBuffer destination, boolean sequential, Duration limit) {
    int spanEnd = Math.min(block.logicalLength(), (at / SPAN_BYTES + 1) * SPAN_BYTES);
    int want = sequential ? spanEnd - at : Math.min(spanEnd - at, destination.remaining());
    try (BlockRange range = client.read(block, at, want, limit)) {
      boolean more = range.payload().bytes() > destination.remaining();
      int copied = range.copy(at, destination);
      if (more || !sequential) {
        keep(block, range);
      }
      return copied;
    }
  }
}
