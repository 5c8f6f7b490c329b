package io.distfs.client.block;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * This client's own view of which servers answer, and how much it asks of each. A server that
 * failed is suspect for a while and then until a probe succeeds. Thread-safe.
 */
final class ServerHealth {
  private static final Duration UNFORCED_TIME_FIRST = Duration.ofSeconds(3);
  private static final Duration UNFORCED_TIME_MAX = Duration.ofMinutes(1);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final ClientClock clock;
  private final ReadTimes readTimes;
  private final ReplicaOrder order = new ReplicaOrder(this);

  @GuardedBy("lock")
  private final Map<ServerId, Long> suspectUntil = new HashMap<>();

  /** For how long servers were suspect last that have forced no block since. */
  @GuardedBy("lock")
  private final Map<ServerId, Duration> unforced = new HashMap<>();

  @GuardedBy("lock")
  private final Map<ServerId, Long> fullUntil = new HashMap<>();

  @GuardedBy("lock")
  private final Map<ServerId, Integer> inFlight = new HashMap<>();

  ServerHealth(ClientClock clock) {
    this.clock = clock;
    this.readTimes = new ReadTimes(clock);
  }

  /** Where readers record how long they waited. */
  ReadTimes readTimes() {
    return readTimes;
  }

  /** As {@link ReplicaOrder#of}. */
  List<ServerId> inReadOrder(List<ServerId> replicas, int readBytes) {
    return order.of(replicas, readBytes);
  }

  /** Whether another of a block's replicas that is live should be read instead. */
  boolean isSlow(ServerId server, List<ServerId> replicas) {
    return readTimes.isSlow(server, replicas, this::live);
  }

  /** Whether nothing speaks against the server. */
  boolean live(ServerId server) {
    lock.lock();
    try {
      return !suspectUntil.containsKey(server);
    } finally {
      lock.unlock();
    }
  }

  /** Whether nothing speaks against sending the server a block. */
  boolean takesBlocks(ServerId server) {
    lock.lock();
    try {
      Long until = fullUntil.get(server);
      return !suspectUntil.containsKey(server) && (until == null || clock.nanos() - until >= 0);
    } finally {
      lock.unlock();
    }
  }

  /** The server has no room even for little; it is asked again after that time. */
  void full(ServerId server, Duration time) {
    lock.lock();
    try {
      fullUntil.put(server, clock.nanos() + time.toNanos());
    } finally {
      lock.unlock();
    }
  }

  /** The server failed: not to be used for at least so long. */
  void suspect(ServerId server, Duration time) {
    lock.lock();
    try {
      suspectUntil.merge(server, clock.nanos() + time.toNanos(), Math::max);
    } finally {
      lock.unlock();
    }
  }

  /**
   * The server has not forced a block. It is suspect for twice as long each time it fails again
   * after a probe: one with a sick disk, or cut off from another server only, answers those.
   */
  void unforced(ServerId server) {
    lock.lock();
    try {
      Duration last = unforced.get(server);
      Duration time = last == null ? UNFORCED_TIME_FIRST : last;
      if (last != null && !suspectUntil.containsKey(server)) {
        time = last.multipliedBy(2);
        time = time.compareTo(UNFORCED_TIME_MAX) > 0 ? UNFORCED_TIME_MAX : time;
      }
      unforced.put(server, time);
      suspect(server, time);
    } finally {
      lock.unlock();
    }
  }

  /** Whether the server has not forced a block when it was last to. */
  boolean isUnproven(ServerId server) {
    lock.lock();
    try {
      return unforced.containsKey(server);
    } finally {
      lock.unlock();
    }
  }

  /** The server has forced a block. */
  void forced(ServerId server) {
    lock.lock();
    try {
      unforced.remove(server);
    } finally {
      lock.unlock();
    }
  }

  /** The server answers. */
  void clear(ServerId server) {
    lock.lock();
    try {
      suspectUntil.remove(server);
    } finally {
      lock.unlock();
    }
  }

  /** Suspects whose time is over; each is put off by this interval, until probed again. */
  List<ServerId> dueForProbe(Duration interval) {
    long now = clock.nanos();
    List<ServerId> due = new ArrayList<>();
    lock.lock();
    try {
      for (Map.Entry<ServerId, Long> entry : suspectUntil.entrySet()) {
        if (now - entry.getValue() >= 0) {
          due.add(entry.getKey());
          entry.setValue(now + interval.toNanos());
        }
      }
      return due;
    } finally {
      lock.unlock();
    }
  }

  /** Counts a request to the server, with its weight. */
  void begin(ServerId server, int load) {
    count(server, load);
  }

  /** The request is over. */
  void end(ServerId server, int load) {
    count(server, -load);
  }

  /** The weight of the requests to the server now. */
  int load(ServerId server) {
    lock.lock();
    try {
      return inFlight.getOrDefault(server, 0);
    } finally {
      lock.unlock();
    }
  }

  private void count(ServerId server, int change) {
    lock.lock();
    try {
      inFlight.merge(server, change, Integer::sum);
    } finally {
      lock.unlock();
    }
  }
}
