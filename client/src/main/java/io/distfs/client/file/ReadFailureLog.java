package io.distfs.client.file;

import io.distfs.client.clock.ClientClock;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why a read has failed with EIO. A program gets only that number, and may report something
 * else: SQLite calls its database malformed. Thread-safe.
 */
final class ReadFailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(ReadFailureLog.class);

  /** A lost file fails once for each page. */
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final ClientClock clock;
  private final AtomicLong nextNanos;

  ReadFailureLog(ClientClock clock) {
    this.clock = clock;
    this.nextNanos = new AtomicLong(clock.nanos());
  }

  void add(FsException failure) {
    long now = clock.nanos();
    long next = nextNanos.get();
    if (now - next >= 0 && nextNanos.compareAndSet(next, now + INTERVAL.toNanos())) {
      Throwable cause = failure.getCause();
      LOG.warn(
          "a read has failed (logged once a minute): {}{}",
          failure.getMessage(),
          cause == null ? "" : ": " + cause.getMessage());
    }
  }
}
