package io.distfs.client.file;

import io.distfs.client.block.BlockClient;
import io.distfs.client.block.BlockRange;
import io.distfs.client.block.BlockSlice;
import io.distfs.client.cache.BlockCache;
import io.distfs.client.call.Waiting;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.sizing.Hardware;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
  private final Executor background;
  private final Supplier<Duration> patience;
  private final ReadBudget fromServers = new ReadBudget(() -> Scheduler.current().nanos());

  /** Apart, so that an unreachable object store holds up no other reads. */
  private final ReadBudget fromStores = new ReadBudget(() -> Scheduler.current().nanos());

  private final SpansAhead ahead =
      new SpansAhead(
          new PrefetchLimit(
              SPANS_AHEAD_MAX, (int) (Hardware.sizes().prefetchBytesMax() / SPAN_BYTES)));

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

  /**
   * Bytes to copy out of a block.
   *
   * @param usefulEnd up to which offset of the block a sequential reader is expected to go on
   */
  record Target(BlockInfo block, int offset, ByteBuffer destination, int usefulEnd) {
    BlockSlice slice() {
      return new BlockSlice(block, offset, destination.remaining());
    }
  }

  /**
   * Fills all targets; the small ones that are missing are fetched together. Errors as {@link
   * BlockClient#read}.
   *
   * @param before how much of the deadline earlier attempts have used up
   */
  void read(List<Target> targets, boolean sequential, Duration before) {
    Duration spent =
        targets.size() > 1 ? before.plus(readTogether(targets, sequential, before)) : before;
    for (Target target : targets) {
      read(target, sequential, spent);
    }
  }

  private void read(Target target, boolean sequential, Duration spent) {
    int at = target.offset;
    while (target.destination.hasRemaining()) {
      long began = Scheduler.current().nanos() - spent.toNanos();
      int got = copyAhead(target.block, at, target.destination);
      if (got == 0) {
        got = cache.copy(target.block.block(), at, target.destination);
      }
      if (got == 0) {
        CallTrace.expect(WaitReason.BLOCK_READ);
        got =
            readMissing(
                target, at, sequential, Duration.ofNanos(Scheduler.current().nanos() - began));
      }
      at += got;
    }
  }

  /**
   * Fills each target wholly or not at all. Stops at a failure, and returns the time lost on it.
   */
  private Duration readTogether(List<Target> targets, boolean sequential, Duration spent) {
    List<Target> missing = targets.stream().filter(this::isSmallMiss).toList();
    if (missing.size() < 2) {
      return Duration.ZERO;
    }
    CallTrace.expect(WaitReason.BLOCK_READ);
    Map<BlockId, List<Target>> byBlock =
        missing.stream().collect(Collectors.groupingBy(target -> target.block.block()));
    for (List<SpanPlanner.Range> ranges :
        SpanPlanner.plan(missing.stream().map(Target::slice).toList())) {
      long began = Scheduler.current().nanos();
      SpanAhead span = new SpanAhead(ranges);
      boolean isComplete =
          budget(span.parts().getFirst().slice().block())
              .run(
                  SPAN_BYTES,
                  stalled -> fetch(span, patienceAfter(spent.plus(stalled))),
                  Boolean::booleanValue);
      for (SpanAhead.Part part : span.parts()) {
        for (Target target : byBlock.getOrDefault(part.slice().block().block(), List.of())) {
          if (part.has(target.offset) && target.slice().end() <= part.slice().end()) {
            int _ = part.copy(target.offset, target.destination);
          }
        }
        release(part, !sequential && span.isCacheable());
      }
      if (!isComplete) {
        return Duration.ofNanos(Scheduler.current().nanos() - began);
      }
    }
    return Duration.ZERO;
  }

  private boolean isSmallMiss(Target target) {
    return target.destination.remaining() < SpanPlanner.LARGE_BYTES
        && isMissing(target.block.block(), target.offset);
  }

  private boolean isMissing(BlockId block, int offset) {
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
  boolean prefetch(List<BlockSlice> needed) {
    List<BlockSlice> missing = new ArrayList<>();
    for (BlockSlice slice : needed) {
      int from = claimPresent(slice);
      if (from < slice.end()) {
        missing.add(new BlockSlice(slice.block(), from, slice.end() - from));
      }
    }
    return begin(SpanPlanner.plan(missing));
  }

  /**
   * Begins to fetch whole files once half of their bytes are missing, so that they share requests.
   */
  void prefetchFiles(List<FileMap> files) {
    List<BlockSlice> all = files.stream().flatMap(SpanPlanner::slices).toList();
    List<BlockSlice> missing =
        all.stream().filter(slice -> isMissing(slice.block().block(), slice.offset())).toList();
    if (2 * missing.stream().mapToLong(BlockSlice::length).sum()
        >= all.stream().mapToLong(BlockSlice::length).sum()) {
      boolean _ = begin(SpanPlanner.planTogether(missing));
    }
  }

  private boolean begin(List<List<SpanPlanner.Range>> spans) {
    for (List<SpanPlanner.Range> ranges : spans) {
      SpansAhead.Begun begun = ahead.begin(ranges, Scheduler.current().nanos());
      if (begun == null) {
        return false;
      }
      background.execute(() -> fetchAhead(begun.span(), begun.displaced()));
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

  private void release(SpanAhead.Part part, boolean toCache) {
    try (BlockRange range = part.take()) {
      if (range != null && (toCache || part.hasSpareFrames())) {
        keep(part.slice().block(), range);
      }
    }
  }

  private void keep(BlockInfo block, BlockRange range) {
    cache.put(block.block(), block.logicalLength(), range.offset(), range.payload().views());
  }

  private void fetchAhead(SpanAhead span, @Nullable SpanAhead displaced) {
    try {
      if (displaced != null) {
        displaced.parts().forEach(part -> release(part, displaced.isCacheable()));
      }
    } finally { // readers wait for the span
      long began = Scheduler.current().nanos();
      if (fetch(span, patience.get())) {
        long now = Scheduler.current().nanos();
        long bytes = span.parts().stream().mapToLong(part -> part.slice().length()).sum();
        ahead.fetched(bytes, Duration.ofNanos(now - began), now);
      } else if (span.isEmpty()) {
        ahead.remove(span);
      }
    }
  }

  /**
   * Returns whether all parts arrived. A reader that needs another one retries and gets the error.
   */
  private boolean fetch(SpanAhead span, Duration limit) {
    List<@Nullable BlockRange> fetched = new ArrayList<>();
    BlockSlice first = span.parts().getFirst().slice();
    try {
      if (span.parts().size() == 1) {
        fetched.add(client.read(first.block(), first.offset(), first.length(), limit));
      } else {
        fetched = client.tryRead(span.parts().stream().map(SpanAhead.Part::slice).toList(), limit);
      }
      return !fetched.contains(null);
    } catch (FsException e) {
      LOG.debug("fetching block {} failed: {}", first.block().block(), e.getMessage());
      return false;
    } finally {
      span.settle(fetched, Scheduler.current().nanos());
    }
  }

  private int copyAhead(BlockInfo block, int at, ByteBuffer destination) {
    SpanAhead.Part part = ahead.find(block.block(), at);
    if (part == null) {
      return 0;
    }
    SpanAhead span = part.span();
    if (!span.settled().isDone()) {
      if (cache.has(block.block(), at)) {
        return 0;
      }
      CallTrace.expect(WaitReason.BLOCK_READ);
      Waiting.until(span.settled());
    }
    int copied = part.copy(at, destination);
    if (part.isConsumed()) {
      release(part, false);
      if (span.isEmpty()) {
        ahead.remove(span);
      }
    }
    return copied;
  }

  /** A reader that has waited for a failed prefetch does not wait for a whole deadline again. */
  private Duration patienceAfter(Duration spent) {
    Duration left = patience.get().minus(spent);
    return left.compareTo(PATIENCE_MIN) > 0 ? left : PATIENCE_MIN;
  }

  private ReadBudget budget(BlockInfo block) {
    return block.location() instanceof Location.Stored ? fromStores : fromServers;
  }

  private int readMissing(Target target, int at, boolean sequential, Duration spent) {
    BlockInfo block = target.block;
    ByteBuffer destination = target.destination;
    int spanEnd = Math.min(target.usefulEnd, (at / SPAN_BYTES + 1) * SPAN_BYTES);
    int want = sequential ? spanEnd - at : Math.min(spanEnd - at, destination.remaining());
    try (BlockRange range =
        budget(block)
            .run(
                want,
                stalled -> client.read(block, at, want, patienceAfter(spent.plus(stalled))),
                _ -> true)) {
      boolean more = range.payload().bytes() > destination.remaining();
      int copied = range.copy(at, destination);
      if (more || !sequential) {
        keep(block, range);
      }
      return copied;
    }
  }
}
