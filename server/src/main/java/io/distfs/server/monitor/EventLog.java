package io.distfs.server.monitor;

import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.ClusterEvent.Kind;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.wire.EventCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The newest events of the cluster. Servers merge each other's logs as sets, so all come to hold
 * the same one, with or without a quorum. Thread-safe.
 */
final class EventLog {
  private static final Comparator<ClusterEvent> ORDER =
      Comparator.comparingLong(ClusterEvent::millis).thenComparing(ClusterEvent::toString);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private volatile List<ClusterEvent> events = List.of();
  private volatile long digest = digestOf(List.of());

  /** Oldest first. */
  List<ClusterEvent> events() {
    return events;
  }

  /** Equal on servers that hold the same events. */
  long digest() {
    return digest;
  }

  void merge(List<ClusterEvent> more) {
    lock.lock();
    try {
      if (more.isEmpty()) {
        return;
      }
      Set<String> seen = new HashSet<>();
      List<ClusterEvent> all = new ArrayList<>();
      for (ClusterEvent event :
          Stream.concat(events.stream(), more.stream()).sorted(ORDER).toList()) {
        if (seen.add(identity(event))) {
          all.add(event);
        }
      }
      events =
          List.copyOf(all.subList(Math.max(0, all.size() - ClusterEvent.EVENTS_MAX), all.size()));
      digest = digestOf(events);
    } finally {
      lock.unlock();
    }
  }

  /** Several servers notice what happens only once; the first counts. */
  private static String identity(ClusterEvent event) {
    return event.kind()
        + " "
        + event.subject()
        + (event.is(Kind.ELECTED, Kind.LEADERLESS, Kind.JOINED, Kind.REMOVED)
            ? ""
            : " " + event.millis());
  }

  private static long digestOf(List<ClusterEvent> events) {
    CRC32C checksum = new CRC32C();
    checksum.update(EventCodec.EVENTS.encode(events));
    return checksum.getValue();
  }
}
