package io.distfs.client.file;

import io.distfs.client.block.BlockClient;
import io.distfs.client.block.BlockRange;
import io.distfs.client.block.BlockSlice;
import io.distfs.client.cache.BlockCache;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.sizing.Hardware;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks through the cache: what is not there is fetched, in planned spans for sequential readers
 * and to the byte's unit for random ones. Thread-safe. Several readers of a span that is on its way
 * wait for the same fetch.
 *
 * <p>What is fetched ahead and read to its end passes from the network's buffer to the reader and
 * leaves nothing in the cache: the kernel keeps it, and a long file would push everything else out.
 */
public final class CachedBlocks implements AutoCloseable {
  /** About how many bytes are fetched at once for sequential readers. */
  public static final int SPAN_BYTES = 1 << 20;

  /**
   * Greatest number of spans fetched ahead and not read to their end; older ones are cached. On a
   * larger machine, {@link PrefetchLimit} can raise it.
   */
  public static final int SPANS_AHEAD_MAX = 16;

  private static final Logger LOG = LoggerFactory.getLogger(CachedBlocks.class);

  private static final Duration PATIENCE_MIN = Duration.ofMillis(500);

  private final BlockClient client;
  private final BlockCache cache;

  private final ReadBudget fromServers;

  /** Apart, so that an unreachable object store holds up no other reads. */
  private final ReadBudget fromStores;

  private final SpansAhead ahead =
      new SpansAhead(
          new PrefetchLimit(
              SPANS_AHEAD_MAX, (int) (Hardware.sizes().prefetchBytesMax() / SPAN_BYTES)));

  public CachedBlocks(BlockClient client, BlockCache cache, Executor background) {
    this.client = client;
    this.cache = cache;

    this.fromServers = new ReadBudget(() -> Scheduler.current().nanos(), background);
    this.fromStores = new ReadBudget(() -> Scheduler.current().nanos(), background);
  }

  /**
   * Bytes to copy out of a block.
   *
   * @param destination its position counts the bytes that are copied
   * @param usefulEnd up to which offset of the block a sequential reader is expected to go on
   */
  record Target(BlockInfo block, int offset, ByteBuffer destination, int usefulEnd) {
    /** What is still to be copied. */
    BlockSlice slice() {
      return new BlockSlice(block, offset + destination.position(), destination.remaining());
    }
  }

  /** Copies what is prefetched or cached at the target's position; false if there is nothing. */
  boolean copyPresent(Target target) {
    BlockId block = target.block.block();
    int at = target.slice().offset();
    return copyAhead(block, at, target.destination) > 0
        || cache.copy(block, at, target.destination) > 0;
  }

  /** The end of the prefetch that has the first byte of a slice; null without one. */
  @Nullable CompletableFuture<Void> prefetchOf(BlockSlice slice) {
    SpanAhead.Part part = ahead.find(slice.block().block(), slice.offset());
    return part == null ? null : part.span().settled();
  }

  /**
   * Fetches a range that a reader waits for. Fails as {@link BlockClient#read}.
   *
   * @param left how much of its deadline the reader has left
   */
  CompletableFuture<BlockRange> fetch(BlockSlice slice, Duration left) {
    return budget(slice.block())
        .run(
            slice.length(),
            stalled -> client.read(slice, attemptLimit(left.minus(stalled))),
            _ -> true);
  }

  /** Likewise for a span; the result tells whether all its parts have arrived. */
  CompletableFuture<Boolean> fetch(SpanAhead span, Duration left) {
    return budget(span.parts().getFirst().slice().block())
        .run(
            SPAN_BYTES,
            stalled -> settle(span, attemptLimit(left.minus(stalled))),
            Boolean::booleanValue);
  }

  boolean isMissing(BlockId block, int offset) {
    return ahead.find(block, offset) == null && !cache.has(block, offset);
  }

  void exportPools(Metrics metrics) {
    metrics.bufferPool("block-cache", cache::allocatedBytes, cache::capacityBytes);
    client.exportPools(metrics);
  }

  /** As {@link BlockClient#announce}. */
  public void announce(List<BlockInfo> soon, Supplier<List<BlockInfo>> later) {
    client.announce(soon, later);
  }

  /** Begins to fetch what is missing of these slices; false if there was no room for all of it. */
  boolean prefetch(List<BlockSlice> needed, Duration limit) {
    List<BlockSlice> missing = new ArrayList<>();
    for (BlockSlice slice : needed) {
      int from = claimPresent(slice);
      if (from < slice.end()) {
        missing.add(new BlockSlice(slice.block(), from, slice.end() - from));
      }
    }
    return begin(SpanPlanner.plan(missing), limit);
  }

  /**
   * Begins to fetch whole files once half of their bytes are missing, so that they share requests.
   */
  void prefetchFiles(List<FileMap> files, Duration limit) {
    List<BlockSlice> all = files.stream().flatMap(SpanPlanner::slices).toList();
    List<BlockSlice> missing =
        all.stream().filter(slice -> isMissing(slice.block().block(), slice.offset())).toList();
    if (2 * missing.stream().mapToLong(BlockSlice::length).sum()
        >= all.stream().mapToLong(BlockSlice::length).sum()) {
      boolean _ = begin(SpanPlanner.planTogether(missing), limit);
    }
  }

  private boolean begin(List<List<SpanPlanner.Range>> spans, Duration limit) {
    for (List<SpanPlanner.Range> ranges : spans) {
      SpansAhead.Begun begun = ahead.begin(ranges, Scheduler.current().nanos());
      if (begun == null) {
        return false;
      }
      fetchAhead(begun.span(), limit);
      SpanAhead displaced = begun.displaced();
      if (displaced != null) {
        displaced.parts().forEach(part -> release(part, displaced.isCacheable()));
      }
    }
    return true;
  }

  /**
   * One reader's greatest window. The default setting, half of all spans, grows with their limit.
   */
  int windowBytesMax(int setting) {
    return setting == SPANS_AHEAD_MAX / 2 * SPAN_BYTES
        ? ahead.spansMax() / 2 * SPAN_BYTES
        : setting;
  }

  boolean canPrefetch() {
    return ahead.hasRoom(Scheduler.current().nanos());
  }

  /** Returns the first offset of the slice that is neither cached nor prefetched. */
  private int claimPresent(BlockSlice slice) {
    BlockId block = slice.block().block();
    int at = slice.offset();
    while (at < slice.end()) {
      int pageEnd = Math.min(slice.end(), (at / BlockCache.PAGE_BYTES + 1) * BlockCache.PAGE_BYTES);
      SpanAhead.Part part = ahead.find(block, at);
      if (part != null) {
        part.claim(Math.min(slice.end(), part.slice().end()) - at);
        at = part.slice().end();
      } else if (cache.has(block, at) && cache.has(block, pageEnd - 1)) {
        at = pageEnd;
      } else {
        break;
      }
    }
    return at;
  }

  /** Gives back what was fetched ahead and not read. When nobody reads any more. */
  @Override
  public void close() {
    ahead.clear().forEach(span -> span.parts().forEach(part -> release(part, false)));
  }

  void release(SpanAhead.Part part, boolean toCache) {
    try (BlockRange range = part.take()) {
      if (range != null && (toCache || part.hasSpareFrames())) {
        keep(part.slice().block(), range);
      }
    }
  }

  void keep(BlockInfo block, BlockRange range) {
    cache.put(block.block(), block.logicalLength(), range.offset(), range.payload().views());
  }

  private void fetchAhead(SpanAhead span, Duration limit) {
    long began = Scheduler.current().nanos();
    var _ =
        settle(span, limit)
            .thenAccept(
                isComplete -> {
                  if (isComplete) {
                    long now = Scheduler.current().nanos();
                    long bytes =
                        span.parts().stream().mapToLong(part -> part.slice().length()).sum();
                    ahead.fetched(bytes, Duration.ofNanos(now - began), now);
                  } else if (span.isEmpty()) {
                    ahead.remove(span);
                  }
                });
  }

  /**
   * Fetches a span, and tells whether all parts arrived. A reader that needs another one retries
   * and gets the error.
   */
  private CompletableFuture<Boolean> settle(SpanAhead span, Duration limit) {
    // Composed, so that the span settles whatever is thrown: readers wait for it.
    return CompletableFuture.completedFuture(
            span.parts().stream().map(SpanAhead.Part::slice).toList())
        .thenCompose(slices -> read(slices, limit))
        .handle(
            (fetched, failure) -> {
              span.settle(failure == null ? fetched : List.of(), Scheduler.current().nanos());
              if (failure != null) {
                LOG.debug("fetching a span failed", failure);
              }
              return failure == null && !fetched.contains(null);
            });
  }

  private CompletableFuture<List<@Nullable BlockRange>> read(
      List<BlockSlice> slices, Duration limit) {
    return slices.size() == 1
        ? client.read(slices.getFirst(), limit).thenApply(Collections::singletonList)
        : client.tryRead(slices, limit);
  }

  private int copyAhead(BlockId block, int at, ByteBuffer destination) {
    SpanAhead.Part part = ahead.find(block, at);
    if (part == null || !part.span().settled().isDone()) {
      return 0;
    }
    SpanAhead span = part.span();
    int copied = part.copy(at, destination);
    if (part.isConsumed()) {
      release(part, false);
      if (span.isEmpty()) {
        ahead.remove(span);
      }
    }
    return copied;
  }

  /** A reader whose deadline has passed in a queue or a failed prefetch still gets one attempt. */
  private static Duration attemptLimit(Duration left) {
    return left.compareTo(PATIENCE_MIN) > 0 ? left : PATIENCE_MIN;
  }

  private ReadBudget budget(BlockInfo block) {
    return block.location() instanceof Location.Stored ? fromStores : fromServers;
  }
}
