package io.distfs.client.uplink;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.LinkMonitor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Measures uploads, to size the {@link UploadWindow} and to tell slow from stuck. Thread-safe. */
public final class Uplink {
  /** After this long without an upload the machine may be on another network. */
  static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Two rounds of eight blocks. Beyond it, moving bytes are only retries that fail again. */
  static final int FAILURES_MAX = 16;

  /** Smaller uploads measure latency, not throughput. */
  private static final int SAMPLE_BYTES_MIN = 16 << 10;

  private final UploadDemand demand = new UploadDemand();
  private final LinkMonitor link;
  private final LongSupplier nanoClock;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final UploadWindow window = new UploadWindow();

  @GuardedBy("lock")
  private long deliveredBytes;

  @GuardedBy("lock")
  private long deliveredNanos;

  @GuardedBy("lock")
  private int inFlight;

  @GuardedBy("lock")
  private int failuresInRow;

  /** Nothing is measured yet. */
  public Uplink(LinkMonitor link) {
    this(link, Scheduler.current()::nanos);
  }

  Uplink(LinkMonitor link, LongSupplier nanoClock) {
    this.link = link;
    this.nanoClock = nanoClock;
    this.deliveredNanos = nanoClock.getAsLong() - IDLE_NANOS;
  }

  /** Internal: who waits for the uploads. */
  public UploadDemand demand() {
    return demand;
  }

  /** Whether a server is known to be on this machine, so that uploads to it use no link. */
  public boolean isLocal(HostPort server) {
    return link.isLocal(server);
  }

  /** As {@link #windowBytes}, while the link is down. */
  public long outageWindowBytes() {
    lock.lock();
    try {
      return window.outageBytes();
    } finally {
      lock.unlock();
    }
  }

  /** Whether an upload has made progress in the recent past. */
  public boolean hasMovedWithin(Duration past) {
    return nanoClock.getAsLong() - progressNanos() < past.toNanos();
  }

  /** How many acknowledged bytes may be undelivered now. */
  public long windowBytes() {
    lock.lock();
    try {
      restartIfIdle();
      return window.bytes();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void restartIfIdle() {
    if (inFlight == 0 && nanoClock.getAsLong() - deliveredNanos >= IDLE_NANOS) {
      window.restart(link.isRemote());
    }
  }

  private record Upload(int bytes, long beganNanos, long deliveredBefore) {}

  /**
   * Measures an upload that has just been submitted.
   *
   * @param isDelivered whether a response means that the bytes need not be sent again
   * @return completes like the call, once the measurement is taken
   */
  public <T> CompletableFuture<T> measure(
      int bytes, CompletableFuture<T> call, Predicate<T> isDelivered) {
    if (bytes < SAMPLE_BYTES_MIN) {
      return call;
    }
    Upload upload = begin(bytes);
    return call.whenComplete(
        (response, thrown) -> end(upload, thrown == null && isDelivered.test(response)));
  }

  private Upload begin(int bytes) {
    lock.lock();
    try {
      restartIfIdle();
      inFlight++;
      return new Upload(bytes, nanoClock.getAsLong(), deliveredBytes);
    } finally {
      lock.unlock();
    }
  }

  private void end(Upload upload, boolean delivered) {
    lock.lock();
    try {
      inFlight--;
      failuresInRow = delivered ? 0 : Math.min(FAILURES_MAX, failuresInRow + 1);
      if (delivered) {
        deliveredBytes += upload.bytes;
        deliveredNanos = nanoClock.getAsLong();
        window.sample(
            deliveredBytes - upload.deliveredBefore,
            deliveredNanos - upload.beganNanos,
            link.backlogNanos() - upload.beganNanos > 0);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Repeats a wait that times out, until uploads have made no progress for the whole timeout.
   *
   * @param wait waits at most the given time, then throws ETIMEDOUT
   */
  public <T extends @Nullable Object> T awaitWhileMoving(
      Duration timeout, Function<Duration, T> wait) {
    Duration left = timeout;
    while (true) {
      long began = nanoClock.getAsLong();
      try {
        return wait.apply(left);
      } catch (FsException e) {
        long progress = progressNanos();
        left = timeout.minusNanos(nanoClock.getAsLong() - progress);
        if (e.errno() != Errno.ETIMEDOUT || progress - began <= 0 || !left.isPositive()) {
          throw e;
        }
      }
    }
  }

  private long progressNanos() {
    lock.lock();
    try {
      long moved = link.backlogNanos();
      return failuresInRow < FAILURES_MAX && moved - deliveredNanos > 0 ? moved : deliveredNanos;
    } finally {
      lock.unlock();
    }
  }
}
