package io.distfs.server.tier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.apply.DataEvent;
import io.distfs.rules.plan.EventRanges;
import io.distfs.rules.query.StoragePolicies;
import io.distfs.rules.row.FileRange;
import io.distfs.server.leader.DueRanges;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.leader.WalkSchedule;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Turns {@link DataEvent}s into the ranges of files that {@link Migrator} has to look at, and keeps
 * young data until it is cold. Confined to that task's lane, but for {@link #note}.
 */
final class MigrationQueue {
  /** About 6 MiB of the heap. Beyond it a walk finds the work. */
  private static final int EVENTS_MAX = 65_536;

  private final LeaderContext cluster;
  private final WalkSchedule walk;
  private final DueRanges ranges = new DueRanges();
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** Those that take reading to resolve, which the apply thread must not do. */
  @GuardedBy("lock")
  private final Set<DataEvent> events = new LinkedHashSet<>();

  private volatile boolean hasPolicies;
  private volatile boolean mustReadPolicies = true;

  MigrationQueue(LeaderContext cluster, WalkSchedule walk) {
    this.cluster = cluster;
    this.walk = walk;
  }

  /** Returns whether the event may give work. */
  boolean note(DataEvent event) {
    if (!hasPolicies && !(event instanceof DataEvent.PolicyChanged)) {
      return false;
    }
    switch (event) {
      case DataEvent.ExtentStored(InodeId file, Extent extent) ->
          ranges.add(FileRange.of(file, extent));
      case DataEvent.SegmentStored(InodeId file, long lastByte) ->
          ranges.add(FileRange.of(file, lastByte, lastByte + 1));
      case DataEvent.OwnersChanged _, DataEvent.Moved _, DataEvent.PolicyChanged _ -> keep(event);
    }
    return true;
  }

  private void keep(DataEvent event) {
    lock.lock();
    try {
      if (event instanceof DataEvent.PolicyChanged) {
        mustReadPolicies = true;
      }
      if (events.size() < EVENTS_MAX) {
        events.add(event);
      } else {
        walk.request();
      }
    } finally {
      lock.unlock();
    }
  }

  private List<DataEvent> takeEvents() {
    lock.lock();
    try {
      List<DataEvent> taken = List.copyOf(events);
      events.clear();
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /** A new term begins. A walk has to find what has happened before, and any moves that fail. */
  void reset() {
    List<DataEvent> _ = takeEvents();
    List<FileRange> _ = ranges.takeAll();
    mustReadPolicies = true;
    walk.requestSoon();
  }

  /** Whether any data may have to be packed or moved. Until then events are dropped. */
  boolean hasPolicies() {
    if (mustReadPolicies) {
      mustReadPolicies = false;
      hasPolicies = true; // also if the reading fails
      hasPolicies = cluster.read(StoragePolicies::exist);
    }
    return hasPolicies;
  }

  /** Has a range looked at from this Unix time on. */
  void postpone(FileRange range, long seconds) {
    ranges.add(range, seconds);
  }

  /** Empty if nothing is queued. */
  OptionalLong delaySeconds(long nowSeconds) {
    return ranges.delay(nowSeconds);
  }

  /** Removes what is due; null if no policy exists. */
  @Nullable List<FileRange> take(long nowSeconds) {
    List<DataEvent> taken = takeEvents();
    if (!hasPolicies()) {
      List<FileRange> _ = ranges.takeAll();
      return null;
    }
    if (!cluster.read(
        reader -> new EventRanges(reader, ranges::add, cluster::requireActive).resolve(taken))) {
      walk.requestSoon();
    }
    return ranges.take(nowSeconds);
  }
}
