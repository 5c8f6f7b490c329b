package io.distfs.server.assembly;

import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a server does again and again on one thread. A round that fails is logged, and the next one
 * comes all the same.
 */
final class Chores implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Chores.class);

  private final ScheduledExecutorService thread;
  private final CompletableFuture<Void> begin;

  /** Chores that begin at once. */
  Chores(String name) {
    this(name, CompletableFuture.completedFuture(null));
  }

  /** Chores that begin when something is there; never if it does not come. */
  Chores(String name, CompletableFuture<Void> begin) {
    this.begin = begin;
    thread = Scheduler.current().newTimer(ThreadKind.PLATFORM, name);
  }

  /** Runs a chore now and then again so long after each round has ended. */
  void every(Duration pause, String name, Runnable chore) {
    var _ = begin.thenRun(() -> begin(pause, name, chore));
  }

  /** Runs a chore once, as soon as the thread is free. */
  void soon(String name, Runnable chore) {
    try {
      thread.execute(() -> round(name, chore));
    } catch (RejectedExecutionException e) {
      LOG.debug("{} is not run: the server is stopping", name);
    }
  }

  private void begin(Duration pause, String name, Runnable chore) {
    try {
      var _ =
          thread.scheduleWithFixedDelay(
              () -> round(name, chore), 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("{} does not begin any more", name);
    }
  }

  private static void round(String name, Runnable chore) {
    try {
      chore.run();
    } catch (FsException e) {
      LOG.warn("{} failed, will try again: {}", name, e.detail());
    } catch (RuntimeException | Error e) { // going further would end all later rounds in silence
      LOG.error("{} failed unexpectedly, will try again", name, e);
    }
  }

  @Override
  public void close() {
    Pools.stop(thread);
  }
}
