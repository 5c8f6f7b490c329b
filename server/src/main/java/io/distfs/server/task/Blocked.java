package io.distfs.server.task;

import org.jspecify.annotations.Nullable;

/**
 * The item that a task has been skipping for the longest time. Immutable.
 *
 * @param item such as {@code inode 17}
 * @param cause with the remedy, if there is one
 * @param sinceNanos by the runner's clock
 * @param items how many are blocked in all
 */
public record Blocked(String item, String cause, long sinceNanos, int items) {
  /** The older of two, with the items of both. */
  public static @Nullable Blocked merge(@Nullable Blocked one, @Nullable Blocked other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    Blocked older = one.sinceNanos - other.sinceNanos <= 0 ? one : other;
    return new Blocked(older.item, older.cause, older.sinceNanos, one.items + other.items);
  }
}
