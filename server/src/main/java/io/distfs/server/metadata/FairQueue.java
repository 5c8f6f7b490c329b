package io.distfs.server.metadata;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue that serves its senders equally, and each sender's items in their order (weighted
 * fair queueing). A virtual clock counts the cost that each waiting sender is owed so far. An item
 * is due when that covers it and its sender's earlier items, and the one that is due first leaves
 * first. Not thread-safe.
 *
 * <p>Its first half admits any item. The third quarter admits those of senders that hold less than
 * an equal share of that half. The last one is a reserve for senders that hold next to nothing.
 */
final class FairQueue<T> {
  /** The reserve suffices for so many senders. */
  private static final int LIGHT_SENDERS = 256;

  private final long capacity;
  private final Map<Object, Lane> lanes = new HashMap<>();
  private final PriorityQueue<Entry<T>> entries = new PriorityQueue<>();
  private long used;
  private long arrivals;
  private double clock;
  private double latestDue;

  /** What one sender has queued. */
  private static final class Lane {
    final Object sender;
    long used;
    double lastDue;

    Lane(Object sender) {
      this.sender = sender;
    }
  }

  private record Entry<T>(T item, Lane lane, int cost, int size, double due, long arrival)
      implements Comparable<Entry<T>> {
    @Override
    public int compareTo(Entry<T> other) {
      return due == other.due
          ? Long.compare(arrival, other.arrival)
          : Double.compare(due, other.due);
    }
  }

  /** A queue for items whose sizes add up to this capacity. */
  FairQueue(long capacity) {
    this.capacity = capacity;
  }

  /** As {@link #offer(Object, Object, int, int)}, where all items are alike. */
  boolean offer(Object sender, T item) {
    return offer(sender, item, 1, 1);
  }

  /**
   * Adds an item; false if its sender has used up its share.
   *
   * @param cost of serving it, positive
   * @param size what it takes of the capacity, positive
   */
  boolean offer(Object sender, T item, int cost, int size) {
    Lane lane = lanes.get(sender);
    if (!admits(lane == null ? 0 : lane.used, size)) {
      return false;
    }
    if (lane == null) {
      lane = new Lane(sender);
      lanes.put(sender, lane);
    }
    lane.lastDue = Math.max(lane.lastDue, clock) + cost;
    lane.used += size;
    used += size;
    latestDue = Math.max(latestDue, lane.lastDue);
    entries.add(new Entry<>(item, lane, cost, size, lane.lastDue, arrivals++));
    return true;
  }

  /** Only the reserve goes by the item's size. Otherwise small items would keep large ones out. */
  private boolean admits(long held, int size) {
    long quarter = capacity / 4;
    return used + size <= capacity
        && (used < 2 * quarter
            || (used < 3 * quarter && held * lanes.size() < 2 * quarter)
            || held + size <= quarter / LIGHT_SENDERS);
  }

  /** No item that is added from now on overtakes one that is queued. */
  void fence() {
    clock = Math.max(clock, latestDue);
  }

  /** The next item; null if there is none. */
  @Nullable T peek() {
    Entry<T> next = entries.peek();
    return next == null ? null : next.item;
  }

  /** Takes the next item; null if there is none. */
  @Nullable T poll() {
    Entry<T> next = entries.poll();
    if (next == null) {
      return null;
    }
    // Even cheap items advance the clock, or a stream of them would starve an expensive one.
    double advanced = clock + (double) next.cost / lanes.size();
    clock = Math.max(clock, Math.clamp(advanced, next.due - next.cost, next.due));
    used -= next.size;
    next.lane.used -= next.size;
    if (next.lane.used == 0) {
      lanes.remove(next.lane.sender);
    }
    if (entries.isEmpty()) { // keeps the clock small, and so precise
      clock = 0;
      latestDue = 0;
    }
    return next.item;
  }

  /** Takes all items, in their order. */
  List<T> drain() {
    List<T> items = new ArrayList<>(entries.size());
    for (T item = poll(); item != null; item = poll()) {
      items.add(item);
    }
    return items;
  }

  int count() {
    return entries.size();
  }
}
