package io.distfs.server.leader;

import io.distfs.rules.row.WalkRecord;
import io.distfs.server.task.WalkCheckpoint;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Walk;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * When and from where a task walks over all files to find what its events have missed. Events are
 * kept in memory, so each term has a pass, and so has each day with changes. Between passes it
 * rests 50 times as long as it has read, also across a change of leader. Confined to one thread,
 * but for {@link #request} and {@link #noteChange}.
 *
 * <pre>
 *  stored: version u8 = 1 | reading time i64 in ns | the task's position, empty in a result
 * </pre>
 */
public final class WalkSchedule {
  private static final byte VERSION = 1;
  private static final int HEAD_BYTES = 1 + Long.BYTES;
  private static final int REST_FACTOR = 50;
  private static final long REST_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long DAY_NANOS = TimeUnit.DAYS.toNanos(1);

  private final LeaderContext context;
  private final Walk walk;
  private final Scheduler clock;
  private volatile boolean isRequested;
  private volatile boolean hasChanges;
  private boolean isUrgent;
  private boolean isLoaded;
  private ByteString position = ByteString.EMPTY;
  private long scanNanos;
  private long endedNanos;
  private long restNanos;

  /** Null between two passes. */
  private @Nullable WalkCheckpoint checkpoint;

  public WalkSchedule(LeaderContext context, Walk walk, Scheduler clock) {
    this.context = context;
    this.walk = walk;
    this.clock = clock;
  }

  /** Has a whole pass begin after the rest. */
  public void request() {
    isRequested = true;
  }

  /** Has a whole pass begin after the shortest rest. */
  public void requestSoon() {
    isRequested = true;
    isUrgent = true;
  }

  /** Whether a pass is requested or has begun. */
  public boolean isPending() {
    return isRequested || checkpoint != null;
  }

  /** Has a whole pass begin a day after the last. */
  public void noteChange() {
    hasChanges = true;
  }

  /** A new term begins. */
  public void reset() {
    isLoaded = false;
    checkpoint = null;
  }

  /** Drops the current and the requested pass, which could find nothing. */
  public void cancel() {
    isLoaded = true;
    isRequested = false;
    isUrgent = false;
    checkpoint = null;
    endedNanos = clock.nanos();
    restNanos = 0;
  }

  /** Where the walk goes on, which is empty at its start; null if it has nothing to do now. */
  public @Nullable ByteString position() {
    if (!isLoaded) {
      load();
    }
    long rested = clock.nanos() - endedNanos;
    if (checkpoint == null
        && rested >= (isUrgent ? Math.min(restNanos, REST_NANOS_MIN) : restNanos)
        && (isRequested || (hasChanges && rested >= DAY_NANOS))) {
      isRequested = false;
      isUrgent = false;
      hasChanges = false;
      begin(ByteString.EMPTY, 0);
    }
    return checkpoint == null ? null : position;
  }

  private void load() {
    WalkRecord stored = context.progress(walk);
    isLoaded = true;
    isRequested = true;
    endedNanos = clock.nanos();
    restNanos = 0;
    if (isReadable(stored.position())) {
      begin(
          stored.position().slice(HEAD_BYTES, stored.position().length()),
          scanNanos(stored.position()));
    } else if (isReadable(stored.result())) {
      long seconds = Math.abs(clock.now().getEpochSecond() - stored.completedSeconds());
      restNanos = restAfter(scanNanos(stored.result())) - TimeUnit.SECONDS.toNanos(seconds);
    }
  }

  private void begin(ByteString start, long nanos) {
    position = start;
    scanNanos = nanos;
    checkpoint =
        new WalkCheckpoint(walk, context.progress(walk), context.commands()::propose, clock::nanos);
  }

  /** The walk has got to a position, by reading for so much longer. */
  public void advance(ByteString next, long nanos) {
    position = next;
    scanNanos += nanos;
    Objects.requireNonNull(checkpoint).advance(() -> encode(next));
  }

  /** The walk has got to its end, by reading for so much longer. */
  public void complete(long nanos) {
    scanNanos += nanos;
    Objects.requireNonNull(checkpoint).complete(() -> encode(ByteString.EMPTY));
    checkpoint = null;
    endedNanos = clock.nanos();
    restNanos = restAfter(scanNanos);
  }

  private static long restAfter(long nanos) {
    return Math.clamp(REST_FACTOR * nanos, REST_NANOS_MIN, DAY_NANOS);
  }

  private ByteString encode(ByteString next) {
    return ByteString.wrap(
        ByteBuffer.allocate(HEAD_BYTES + next.length())
            .put(VERSION)
            .putLong(scanNanos)
            .put(next.asBuffer())
            .array());
  }

  private static boolean isReadable(ByteString stored) {
    return stored.length() >= HEAD_BYTES && stored.toByteArray()[0] == VERSION;
  }

  private static long scanNanos(ByteString stored) {
    return ByteBuffer.wrap(stored.toByteArray()).getLong(1);
  }
}
