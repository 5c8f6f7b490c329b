package io.distfs.server.raft;

import io.distfs.shared.metrics.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tells whether the disk under the log hangs: whether one write has been under way for too long.
 *
 * <p>A leader needs no disk to seem alive, and a majority of others is enough to commit; but its
 * own log's queue fills up meanwhile, and then nobody can write. So it keeps silent where its disk
 * hangs, as if it were cut off, and the others elect another. One thread writes, any asks.
 */
final class LogDisk {
  /**
   * Busy disks take several seconds now and then, and an election would only add to that. Mounts
   * give an operation up after 30 s, and an election and the search for the new leader take up to
   * ten of those.
   */
  static final long HANGING_NANOS = TimeUnit.SECONDS.toNanos(8);

  /** With fewer servers there is no majority without this one, so silence would help nobody. */
  private static final int SERVERS_MIN = 3;

  private static final long IDLE = Long.MIN_VALUE;

  private final Timer writes = new Timer();
  private long timedNanos;
  private volatile int servers;
  private final LongSupplier nanoClock;
  private volatile long beganNanos = IDLE;
  private volatile long durableIndex;

  /**
   * @param servers how many vote
   */
  LogDisk(int servers, LongSupplier nanoClock) {
    this.servers = servers;
    this.nanoClock = nanoClock;
  }

  /** So many vote from now on. */
  void follow(int voters) {
    servers = voters;
  }

  Timer writes() {
    return writes;
  }

  long durableIndex() {
    return durableIndex;
  }

  void setDurableIndex(long index) {
    durableIndex = index;
  }

  void writeBegan() {
    timedNanos = writes.begin();
    beganNanos = nanoClock.getAsLong();
  }

  void writeEnded() {
    writes.end(timedNanos);
    beganNanos = IDLE;
  }

  /** Whether this server should leave everything to the others until its disk answers. */
  boolean hangs() {
    long began = beganNanos;
    return servers >= SERVERS_MIN && began != IDLE && nanoClock.getAsLong() - began > HANGING_NANOS;
  }
}
