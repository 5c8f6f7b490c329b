package io.distfs.client.clock;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.runtime.Scheduler;
import java.time.Instant;

/**
 * The time as the client sees it. Thread-safe.
 *
 * <p>Deadlines use {@link #runningNanos}, so that a call in flight has time left after a suspend or
 * a pause. Leases use {@link #bootNanos}, because the leader keeps counting.
 */
public interface ClientClock {
  /** Nanoseconds since some fixed point; compare by difference only. */
  long nanos();

  /** Like {@link #nanos}, but includes the time during which the machine was suspended. */
  default long bootNanos() {
    return nanos();
  }

  /** Like {@link #nanos}, but without the time during which this process was paused. */
  default long runningNanos() {
    return nanos();
  }

  /** Wall-clock time, for the mtime of data. */
  Timestamp now();

  /** The clocks of the machine. */
  static ClientClock system() {
    return new ClientClock() {
      @Override
      public long nanos() {
        return Scheduler.current().nanos();
      }

      @Override
      public long bootNanos() {
        return Scheduler.current().bootNanos();
      }

      @Override
      public long runningNanos() {
        return Scheduler.current().runningNanos();
      }

      @Override
      public Timestamp now() {
        Instant now = Scheduler.current().now();
        return new Timestamp(now.getEpochSecond(), now.getNano());
      }
    };
  }
}
