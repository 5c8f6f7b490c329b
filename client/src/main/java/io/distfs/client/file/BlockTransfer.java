package io.distfs.client.file;

import io.distfs.client.block.BlockRange;
import io.distfs.client.block.BlockSlice;
import io.distfs.client.call.Waiting;
import io.distfs.client.file.CachedBlocks.Target;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Fills the targets of one read from {@link CachedBlocks}, one fetch at a time. No step blocks, so
 * the next one can be taken by the reader or by the thread that receives a response. One thread at
 * a time uses it.
 */
final class BlockTransfer {
  private final CachedBlocks cached;
  private final Queue<Target> targets;
  private final boolean isSequential;

  /** The small targets that were missing at first, and the spans that fetch them together. */
  private Map<BlockId, List<Target>> small = Map.of();

  private final Queue<List<SpanPlanner.Range>> together = new ArrayDeque<>();

  /** How long it may go without progress. Given once, because finding that out may block. */
  private Duration patience;

  private long progressNanos = Scheduler.current().nanos();
  private @Nullable Fetch inFlight;
  private @Nullable RuntimeException failure;

  /** The end of a fetch, and what then copies its bytes or throws its error. */
  private record Fetch(CompletableFuture<Void> over, Runnable use) {
    static Fetch of(CompletableFuture<?> response, Runnable use) {
      return new Fetch(response.handle((_, _) -> null), use);
    }
  }

  BlockTransfer(
      CachedBlocks cached, List<Target> targets, boolean isSequential, Duration patience) {
    this.cached = cached;
    this.targets = new ArrayDeque<>(targets);
    this.isSequential = isSequential;
    this.patience = patience;
    List<Target> missing =
        targets.size() > 1 ? targets.stream().filter(this::isSmallMiss).toList() : List.of();
    if (missing.size() > 1) {
      small = missing.stream().collect(Collectors.groupingBy(target -> target.block().block()));
      together.addAll(SpanPlanner.plan(missing.stream().map(Target::slice).toList()));
    }
  }

  private boolean isSmallMiss(Target target) {
    return target.destination().remaining() < SpanPlanner.LARGE_BYTES
        && cached.isMissing(target.block().block(), target.offset());
  }

  /** As {@link PendingRead#poll}. */
  @Nullable CompletableFuture<Void> poll() {
    try {
      while (failure == null && !targets.isEmpty()) {
        Fetch fetch = inFlight;
        if (fetch == null) {
          inFlight = together.isEmpty() ? advance(targets.element()) : fetchTogether();
        } else if (fetch.over.isDone()) {
          inFlight = null;
          fetch.use.run();
        } else {
          return fetch.over;
        }
      }
    } catch (RuntimeException | Error e) { // this may be an event loop; the reader gets it
      failure = Futures.unchecked(e);
    }
    return null;
  }

  boolean isComplete() {
    return targets.isEmpty();
  }

  /** Returns when all targets are filled. Errors as {@link CachedBlocks#fetch}. */
  void await() {
    for (CompletableFuture<Void> next = poll(); next != null; next = poll()) {
      Waiting.until(next);
    }
    if (failure != null) {
      throw failure;
    }
  }

  /** Null if it has made progress without a fetch. */
  private @Nullable Fetch advance(Target target) {
    if (!target.destination().hasRemaining()) {
      targets.remove();
      return null;
    }
    if (cached.copyPresent(target)) {
      progressNanos = Scheduler.current().nanos();
      return null;
    }
    CallTrace.expect(WaitReason.BLOCK_READ);
    CompletableFuture<Void> prefetch = cached.prefetchOf(target.slice());
    return prefetch == null ? fetchAlone(target) : new Fetch(prefetch, () -> {});
  }

  private Fetch fetchAlone(Target target) {
    BlockSlice wanted = target.slice();
    int at = wanted.offset();
    int spanEnd = (at / CachedBlocks.SPAN_BYTES + 1) * CachedBlocks.SPAN_BYTES;
    int end = Math.min(spanEnd, isSequential ? target.usefulEnd() : wanted.end());
    CompletableFuture<BlockRange> response =
        cached.fetch(new BlockSlice(wanted.block(), at, end - at), patience.minus(sinceProgress()));
    return Fetch.of(
        response,
        () -> {
          try (BlockRange range = Waiting.onTransfer(response)) {
            int _ = range.copy(at, target.destination());
            if (range.payload().bytes() > wanted.length() || !isSequential) {
              cached.keep(wanted.block(), range);
            }
          }
          progressNanos = Scheduler.current().nanos();
        });
  }

  /** Fills each target wholly or not at all. After a failure the rest is fetched one by one. */
  private Fetch fetchTogether() {
    CallTrace.expect(WaitReason.BLOCK_READ);
    SpanAhead span = new SpanAhead(together.remove());
    CompletableFuture<Boolean> isComplete = cached.fetch(span, patience);
    return Fetch.of(
        isComplete,
        () -> {
          span.parts().forEach(this::distribute);
          if (!Waiting.onTransfer(isComplete)) {
            together.clear();
            patience = patience.minus(sinceProgress());
          }
          progressNanos = Scheduler.current().nanos();
        });
  }

  private void distribute(SpanAhead.Part part) {
    for (Target target : small.getOrDefault(part.slice().block().block(), List.of())) {
      if (part.has(target.offset()) && target.slice().end() <= part.slice().end()) {
        int _ = part.copy(target.offset(), target.destination());
      }
    }
    cached.release(part, !isSequential && part.span().isCacheable());
  }

  private Duration sinceProgress() {
    return Duration.ofNanos(Scheduler.current().nanos() - progressNanos);
  }
}
