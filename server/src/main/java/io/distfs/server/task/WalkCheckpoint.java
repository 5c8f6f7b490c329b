package io.distfs.server.task;

import io.distfs.rules.row.WalkRecord;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Walk;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the position of a leader's walk now and then, so that the next leader continues the pass.
 * A pass shorter than {@link #PERIOD} commits nothing. No method waits for the log: a lost command
 * only makes the next leader repeat some work. Confined to one thread and one term.
 */
public final class WalkCheckpoint {
  /** The most work that a change of leader repeats. */
  public static final Duration PERIOD = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(WalkCheckpoint.class);

  private final Walk walk;
  private final Function<Mutation, CompletableFuture<?>> log;
  private final LongSupplier nanoClock;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
  private boolean isPositionStored;
  private long savedNanos;

  /**
   * The checkpoint of one pass, which begins or continues now.
   *
   * @param stored the walk's row at this time
   * @param log proposes a command
   */
  public WalkCheckpoint(
      Walk walk,
      WalkRecord stored,
      Function<Mutation, CompletableFuture<?>> log,
      LongSupplier nanoClock) {
    this.walk = walk;
    this.log = log;
    this.nanoClock = nanoClock;
    isPositionStored = stored.isUnfinished();
    savedNanos = nanoClock.getAsLong();
  }

  /**
   * Reports progress, after each page.
   *
   * @param position all that is needed to continue, such as the next key and the sums so far
   */
  public void advance(Supplier<ByteString> position) {
    long now = nanoClock.getAsLong();
    if (now - savedNanos >= PERIOD.toNanos() && inFlight.isDone()) {
      savedNanos = now;
      isPositionStored = true;
      save(false, position.get());
    }
  }

  /** Ends the pass. If it has a stored position, the result and the time replace that. */
  public void complete(Supplier<ByteString> result) {
    if (isPositionStored) {
      isPositionStored = false;
      save(true, result.get());
    }
  }

  private void save(boolean isComplete, ByteString value) {
    inFlight =
        log.apply(new Mutation.SaveWalk(walk, isComplete, value))
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    LOG.debug("position of the walk {} not saved: {}", walk, failure.getMessage());
                  }
                });
  }
}
