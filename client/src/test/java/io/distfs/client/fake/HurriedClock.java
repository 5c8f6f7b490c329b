package io.distfs.client.fake;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.fs.Timestamp;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/** The machine's clock, made to run faster while somebody waits for a deadline. Thread-safe. */
public final class HurriedClock implements ClientClock {
  private final ClientClock machine = ClientClock.system();
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private long sinceNanos = machine.nanos();

  /** What this clock showed then. */
  @GuardedBy("lock")
  private long shownNanos = sinceNanos;

  @GuardedBy("lock")
  private int speed = 1;

  private static final ScopedValue<Duration> STALL = ScopedValue.newInstance();

  /** Runs a call whose thread loses the CPU for so long before each reading of the clock. */
  public static void stalling(Duration each, Runnable call) {
    ScopedValue.where(STALL, each).run(call);
  }

  /** From now on so many of its seconds pass in one. */
  public void run(int faster) {
    lock.lock();
    try {
      shownNanos = nanos();
      sinceNanos = machine.nanos();
      speed = faster;
    } finally {
      lock.unlock();
    }
  }

  /** Jumps ahead. */
  public void advance(Duration time) {
    lock.lock();
    try {
      shownNanos += time.toNanos();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long nanos() {
    if (STALL.isBound()) {
      Waiting.pause(STALL.get());
    }
    lock.lock();
    try {
      return shownNanos + speed * (machine.nanos() - sinceNanos);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Timestamp now() {
    return machine.now();
  }
}
