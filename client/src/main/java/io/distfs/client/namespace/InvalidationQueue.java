package io.distfs.client.namespace;

import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Invalidates, in the client and in the kernel, what a mutation with an unknown or late outcome may
 * have changed. One thread at a time drains the queue, because the kernel may block on a directory
 * lock. Thread-safe.
 */
public final class InvalidationQueue {
  private static final Logger LOG = LoggerFactory.getLogger(InvalidationQueue.class);

  private final MetadataCache cache;
  private final Queue<Mutation> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicInteger rounds = new AtomicInteger();

  public InvalidationQueue(MetadataCache cache) {
    this.cache = cache;
  }

  /** Forgets what a change may have made untrue. Blocks whoever comes first. */
  public void add(Mutation mutation) {
    waiting.add(mutation);
    if (rounds.getAndIncrement() != 0) {
      return;
    }
    int seen = 1;
    do {
      for (Mutation next = waiting.poll(); next != null; next = waiting.poll()) {
        try {
          cache.invalidateEverywhere(Footprint.of(next));
        } catch (RuntimeException | Error e) { // those behind it are to be forgotten too
          LOG.warn("cached entries or attributes may be stale after {}: {}", next, e.toString());
        }
      }
      seen = rounds.addAndGet(-seen);
    } while (seen != 0);
  }
}
