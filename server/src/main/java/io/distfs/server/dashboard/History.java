package io.distfs.server.dashboard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** The last hour of the dashboard's charts, in the leader's memory. Thread-safe. */
public final class History {

  /** The interval between samples. */
  public static final Duration PERIOD = Duration.ofSeconds(5);

  static final int SAMPLES_MAX = (int) Duration.ofHours(1).dividedBy(PERIOD);

  /** One point in time; a negative size is unknown. */
  record Sample(
      long seconds, Traffic perSecond, long usedBytes, long repairBytes, Latency latency) {
    Sample with(Latency known) {
      return new Sample(seconds, perSecond, usedBytes, repairBytes, known);
    }
  }

  /** The leader's mean times since the sample before; negative if it was idle. */
  record Latency(long commitMicros, long logFsyncMicros) {
    static final Latency UNKNOWN = new Latency(-1, -1);
  }

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Deque<Sample> samples = new ArrayDeque<>();

  @GuardedBy("lock")
  private Map<SessionId, Traffic> lastTotals = Map.of();

  /**
   * Adds a sample. Rates come from the growth of each session's totals, so short bursts are not
   * missed.
   */
  void add(
      long seconds,
      Map<SessionId, Traffic> totals,
      long usedBytes,
      long repairBytes,
      Latency latency) {
    lock.lock();
    try {
      samples.removeIf(sample -> sample.seconds() >= seconds); // the clock was set back
      long elapsed = samples.isEmpty() ? PERIOD.toSeconds() : seconds - samples.getLast().seconds();
      Traffic rates = Traffic.NONE;
      for (Map.Entry<SessionId, Traffic> total : totals.entrySet()) {
        // A session's first totals may span days under another leader.
        Traffic before = lastTotals.getOrDefault(total.getKey(), total.getValue());
        rates =
            rates.plus(total.getValue().perSecondSince(before, TimeUnit.SECONDS.toNanos(elapsed)));
      }
      lastTotals = Map.copyOf(totals);
      samples.addLast(new Sample(seconds, rates, usedBytes, repairBytes, latency));
      if (samples.size() > SAMPLES_MAX) {
        samples.removeFirst();
      }
    } finally {
      lock.unlock();
    }
  }

  void clear() {
    lock.lock();
    try {
      samples.clear();
      lastTotals = Map.of();
    } finally {
      lock.unlock();
    }
  }

  List<Sample> samples() {
    lock.lock();
    try {
      return List.copyOf(samples);
    } finally {
      lock.unlock();
    }
  }
}
