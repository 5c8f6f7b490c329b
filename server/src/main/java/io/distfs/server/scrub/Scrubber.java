package io.distfs.server.scrub;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.BlockStorage;
import io.distfs.server.block.BlockStore;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.replication.ReplicaReader;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import io.distfs.shared.maintenance.TimeToGo;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a server's scrub: spread over the period by itself, at full speed on request. {@link #run}
 * is for one thread; {@link #poll} is thread-safe.
 */
public final class Scrubber {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
  private static final long SAVE_MILLIS = TimeUnit.MINUTES.toMillis(1);
  private static final long SLICE_MILLIS = 200;
  private static final int REQUESTS_MAX = 32;

  private final Parts parts;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final LruMap<ScrubRequest, ScrubReport> requests =
      new LruMap<>(REQUESTS_MAX, LruMap.Use.INSERTION);

  private volatile ScrubReport current = ScrubReport.IDLE;
  private volatile boolean isOverdue;
  private final LongAdder bytesRead = new LongAdder();
  private ScrubPass pass;
  private @Nullable ScrubPosition saved;
  private long savedMillis;

  /** The requests that the pass under way serves; none for a periodic one. */
  private List<ScrubRequest> serving = List.of();

  private TimeToGo timeToGo = new TimeToGo();

  /**
   * What a scrub works with.
   *
   * @param assemble see {@link ReplicaReader#assemble}
   * @param metadata reads this server's metadata, and returns the damage in it
   * @param period zero to scrub on request only
   * @param isBusy whether clients are using this server's disk
   * @param clock Unix time in milliseconds
   * @param file keeps the position
   */
  public record Parts(
      BlockStorage store,
      ListedReplicas listed,
      Function<BlockInfo, ByteBuffer> assemble,
      Supplier<@Nullable MetadataDamage> metadata,
      Supplier<Duration> period,
      BooleanSupplier isBusy,
      LongSupplier clock,
      Path file) {}

  /** A scrubber that goes on where the file says. */
  public Scrubber(Parts parts) {
    this.parts = parts;
    this.pass = new ScrubPass(parts, ScrubPosition.load(parts.file(), now()));
    this.savedMillis = now();
  }

  /** The progress of a pass that begins after the first call with this request. */
  public ScrubReport poll(ScrubRequest request) {
    if (request.equals(ScrubRequest.CURRENT)) {
      return current;
    }
    lock.lock();
    try {
      ScrubReport report = requests.getOrDefault(request, ScrubReport.QUEUED);
      requests.putLast(request, report);
      return report;
    } finally {
      lock.unlock();
    }
  }

  /** Works for a moment if anything is due; returns whether more is due at once. */
  public boolean run() {
    Duration period = parts.period().get();
    if (serving.isEmpty()) {
      serving = queuedRequests();
      if (!serving.isEmpty()
          || (period.isPositive() && pass.position().hasExpired(period, now()))) {
        pass = new ScrubPass(parts, ScrubPosition.start(now()));
        timeToGo = new TimeToGo();
      }
    }
    isOverdue =
        period.isPositive()
            && !pass.isFinished()
            && now() - pass.position().beganMillis() > period.toMillis();
    if (pass.isFinished() || (serving.isEmpty() && period.isZero())) {
      current = ScrubReport.IDLE;
      return false;
    }
    long used = parts.store().usage().usedBytes();
    long began = now();
    while (isDue(period, used) && Math.abs(now() - began) < SLICE_MILLIS) {
      long before = pass.position().bytesRead();
      pass.step();
      bytesRead.add(pass.position().bytesRead() - before);
    }
    publish(period, used);
    if (pass.isFinished() || Math.abs(now() - savedMillis) >= SAVE_MILLIS) {
      save();
    }
    return isDue(period, used);
  }

  /** Whether the pass under way has taken longer than the period. Thread-safe. */
  public boolean isOverdue() {
    return isOverdue;
  }

  /** Bytes read since this server started. Thread-safe. */
  public long bytesRead() {
    return bytesRead.sum();
  }

  /** Stores the position, if it has changed. Not while {@link #run} is running. */
  public void save() {
    if (!pass.position().equals(saved)) {
      saved = pass.position();
      saved.save(parts.file());
    }
    savedMillis = now();
  }

  private boolean isDue(Duration period, long usedBytes) {
    if (pass.isFinished() || !serving.isEmpty()) {
      return !pass.isFinished();
    }
    double share = pass.position().shareDue(period, now(), parts.isBusy().getAsBoolean());
    return share >= 1
        || pass.position().bytesRead() + BlockStore.BLOCK_BYTES_MAX <= share * usedBytes;
  }

  private void publish(Duration period, long usedBytes) {
    long left = pass.isFinished() ? 0 : Math.max(0, usedBytes - pass.position().bytesRead());
    long seconds =
        serving.isEmpty()
            ? pass.position().secondsLeft(period, now())
            : timeToGo.seconds(left, TimeUnit.MILLISECONDS.toNanos(now()));
    ScrubReport report = pass.report(left, seconds);
    current = report;
    lock.lock();
    try {
      for (ScrubRequest request : serving) {
        requests.replace(request, report);
      }
    } finally {
      lock.unlock();
    }
    if (report.finished()) {
      serving = List.of();
      LOG.info(
          "scrub complete: {} read, {} replicas damaged, {} restored",
          ByteSize.about(report.bytesRead()),
          report.damaged(),
          report.repaired());
    }
  }

  private List<ScrubRequest> queuedRequests() {
    lock.lock();
    try {
      return requests.entrySet().stream()
          .filter(
              request ->
                  !request.getValue().finished()
                      && request.getKey().appliedIndex() <= parts.listed().appliedIndex())
          .map(Map.Entry::getKey)
          .toList();
    } finally {
      lock.unlock();
    }
  }

  private long now() {
    return parts.clock().getAsLong();
  }
}
