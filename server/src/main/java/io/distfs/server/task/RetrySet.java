package io.distfs.server.task;

import io.distfs.shared.error.FsException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The items that a task skips, so that they hold up no others. The task finds its work in passes
 * over the state, and so finds these again; an item that a whole pass does not meet is gone.
 * Confined to the task's lane.
 *
 * @param <K> identifies an item, and prints as its number
 */
public final class RetrySet<K> {
  /** Further items are not remembered, so each pass tries them. */
  static final int ITEMS_MAX = 1_024;

  /** For one batch, since a refusal may take seconds. One item among 256 takes nine. */
  static final int REFUSALS_MAX = 24;

  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final String noun;
  private final LongSupplier nanoClock;

  /** The oldest first. */
  private final LinkedHashMap<K, Entry> entries = new LinkedHashMap<>();

  private int refusalsLeft;

  private static final class Entry {
    private final long sinceNanos;
    private String cause = "";
    private boolean isMet;
    private long refusedNanos;

    /** 0 unless it was refused. */
    private long pauseNanos;

    Entry(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  /** For items that messages call by this noun. */
  public RetrySet(String noun, LongSupplier nanoClock) {
    this.noun = noun;
    this.nanoClock = nanoClock;
  }

  /** Records an item that the task has skipped by itself, and will look at in its next pass. */
  public void note(K item, String cause) {
    Entry _ = meet(item, cause);
  }

  /** Records an item that has failed, and is to rest. Returns false if the set is full. */
  public boolean refuse(K item, String cause) {
    Entry entry = meet(item, cause);
    if (entry != null) {
      entry.refusedNanos = nanoClock.getAsLong();
      entry.pauseNanos = Math.clamp(2 * entry.pauseNanos, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
    }
    return entry != null;
  }

  private @Nullable Entry meet(K item, String cause) {
    Entry entry =
        entries.size() < ITEMS_MAX
            ? entries.computeIfAbsent(item, _ -> new Entry(nanoClock.getAsLong()))
            : entries.get(item);
    if (entry != null) {
      entry.cause = cause;
      entry.isMet = true;
    }
    return entry;
  }

  /** Whether an item is to be skipped, because its last refusal is too recent. */
  public boolean skips(K item) {
    return skips(item, false);
  }

  private boolean skips(K item, boolean evenIfDue) {
    Entry entry = entries.get(item);
    if (entry == null || entry.pauseNanos == 0) {
      return false;
    }
    boolean skips = evenIfDue || nanoClock.getAsLong() - entry.refusedNanos < entry.pauseNanos;
    entry.isMet |= skips;
    return skips;
  }

  /**
   * Commits a batch in its order. A refused batch is halved until the item is isolated, and an item
   * that was refused before is tried alone.
   *
   * @param commit refuses with an FsException, and must then have had no effect
   * @return whether all items are committed
   * @throws FsException one that {@link Failures#isExpected}, since no item is to blame for it
   */
  public <T> boolean commit(List<T> batch, Function<T, K> key, Consumer<List<T>> commit) {
    refusalsLeft = REFUSALS_MAX;
    return commitPart(batch, key, commit);
  }

  private <T> boolean commitPart(List<T> part, Function<T, K> key, Consumer<List<T>> commit) {
    List<T> due = part.stream().filter(item -> !skips(key.apply(item), refusalsLeft <= 0)).toList();
    boolean isWhole = due.size() == part.size();
    if (due.isEmpty()) {
      return isWhole;
    }
    if (due.size() == 1 || due.stream().map(key).noneMatch(this::wasRefused)) {
      if (attempt(due, key, commit)) {
        return isWhole;
      }
      if (due.size() == 1 || refusalsLeft <= 0) {
        return false;
      }
    }
    boolean first = commitPart(due.subList(0, due.size() / 2), key, commit);
    boolean second = commitPart(due.subList(due.size() / 2, due.size()), key, commit);
    return isWhole && first && second;
  }

  private boolean wasRefused(K item) {
    Entry entry = entries.get(item);
    return entry != null && entry.pauseNanos > 0;
  }

  private <T> boolean attempt(List<T> items, Function<T, K> key, Consumer<List<T>> commit) {
    try {
      commit.accept(items);
      items.forEach(item -> entries.remove(key.apply(item)));
      return true;
    } catch (FsException e) {
      if (Failures.isExpected(e)) {
        throw e;
      }
      refusalsLeft--;
      if (items.size() == 1) {
        refuse(key.apply(items.getFirst()), e.detail());
      }
      return false;
    }
  }

  /** Removes the items that were not noted, refused or skipped since the last call. */
  public void endPass() {
    if (!entries.isEmpty()) {
      entries.values().removeIf(entry -> !entry.isMet);
      entries.values().forEach(entry -> entry.isMet = false);
    }
  }

  /** Removes all items. */
  public void clear() {
    entries.clear();
  }

  /** For {@link Task#blocked}; null if the set is empty. */
  public @Nullable Blocked oldest() {
    Map.Entry<K, Entry> first = entries.firstEntry();
    return first == null
        ? null
        : new Blocked(
            noun + " " + first.getKey(),
            first.getValue().cause,
            first.getValue().sinceNanos,
            entries.size());
  }
}
