package io.distfs.client.namespace;

import io.distfs.client.clock.ClientClock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether listings carry the attributes of files, which cost a lease each. The kernel does
 * not report which of them it uses, so they are withheld now and then to see whether lookups
 * follow. Thread-safe; a race costs a request.
 *
 * <pre>
 *   files listed since the last lookup:  0 ... fetch, pass on ... fetch, withhold ... names only
 *                                                              ^ after a pause
 * </pre>
 */
public final class ListingPolicy {
  private static final int PASSED_MAX = 2048;

  /** Above what ls(1) reads before its first stat, and below a page. */
  private static final int WITHHELD_MAX = 1023;

  /** After this pause the next listing is probably that of another program. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ClientClock clock;
  private final AtomicLong listedSinceLookup = new AtomicLong(PASSED_MAX);
  private volatile long lastNanos;

  ListingPolicy(ClientClock clock) {
    this.clock = clock;
    this.lastNanos = clock.nanos();
  }

  /** A caller has needed the attributes of a file. */
  public void used() {
    listedSinceLookup.set(0);
    lastNanos = clock.nanos();
  }

  /** A caller has taken the entry of a file. */
  public void listed() {
    listedSinceLookup.incrementAndGet();
    lastNanos = clock.nanos();
  }

  boolean fetchesAttributes() {
    return count() <= PASSED_MAX + WITHHELD_MAX;
  }

  /** Whether callers that accept bare names get cached attributes too. */
  public boolean passesAttributes() {
    return count() < PASSED_MAX;
  }

  private long count() {
    if (clock.nanos() - lastNanos > IDLE_NANOS) {
      listedSinceLookup.set(PASSED_MAX);
    }
    return listedSinceLookup.get();
  }
}
