package io.distfs.client.lease;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.AwaitRecall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the leader recall the leases that this client has evicted, one batch at a time. A recall is
 * already ordered against new grants and reaches the kernel's caches, which a plain release would
 * have to repeat. Called by one thread at a time; does not block.
 */
final class EvictionReporter {
  private static final Logger LOG = LoggerFactory.getLogger(EvictionReporter.class);

  private static final long RETRY_NANOS = 1_000_000_000L;

  private final HeldLeases held;
  private final WriteLeases writes;
  private final Predicate<InodeId> isOpen;
  private final ClientClock clock;

  private volatile boolean isInFlight;
  private volatile long nextNanos;

  EvictionReporter(
      HeldLeases held, WriteLeases writes, Predicate<InodeId> isOpen, ClientClock clock) {
    this.held = held;
    this.writes = writes;
    this.isOpen = isOpen;
    this.clock = clock;
    this.nextNanos = clock.nanos();
  }

  /** Sends the next batch, if one is due. */
  void report(Function<List<InodeId>, CompletableFuture<Void>> send) {
    if (isInFlight || clock.nanos() - nextNanos < 0) {
      return;
    }
    List<InodeId> unused = takeUnused();
    if (unused.isEmpty()) {
      return;
    }
    CompletableFuture<Void> sent = send.apply(unused);
    isInFlight = true;
    var _ =
        sent.whenComplete(
            (_, thrown) -> {
              if (thrown != null) {
                failed(unused, Waiting.failure(thrown));
              }
              isInFlight = false;
            });
  }

  /** A recall would interrupt write-behind, and cost an open file its cached pages. */
  private List<InodeId> takeUnused() {
    List<InodeId> unused = new ArrayList<>();
    for (InodeId inode : held.takeEvicted(AwaitRecall.RECALLS_MAX)) {
      if (writes.has(inode)) {
        held.queueEvicted(inode);
      } else if (!isOpen.test(inode)) {
        unused.add(inode);
      }
    }
    return unused;
  }

  private void failed(List<InodeId> inodes, RuntimeException failure) {
    LOG.debug("evicted leases were not reported: {}", failure.getMessage());
    nextNanos = clock.nanos() + RETRY_NANOS;
    inodes.forEach(held::queueEvicted);
  }
}
