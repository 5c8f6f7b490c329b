package io.distfs.server.leader;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Decides whether a job repeats a failed pass. Confined to the job's thread. */
public final class JobRetry {
  /** A new leader hears from all servers, and a restarted server returns, within this time. */
  private static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LeaderContext context;
  private final Set<Errno> fatal;
  private final Consumer<String> phase;
  private long progressedNanos = Scheduler.current().nanos();

  /**
   * Starts the time limit.
   *
   * @param fatal the failures that are never retried
   * @param phase receives what the job shows while it pauses
   */
  public JobRetry(LeaderContext context, Set<Errno> fatal, Consumer<String> phase) {
    this.context = context;
    this.fatal = fatal;
    this.phase = phase;
  }

  /** Restarts the time limit, after a pass that achieved something. */
  public void progressed() {
    progressedNanos = Scheduler.current().nanos();
  }

  /**
   * Pauses before the next pass. Throws the failure if it is fatal, or the time limit has passed.
   */
  public void pauseOrThrow(FsException failure) {
    if (fatal.contains(failure.errno())
        || Scheduler.current().nanos() - progressedNanos > STALL_NANOS_MAX) {
      throw failure;
    }
    phase.accept("retrying: " + failure.detail());
    context.rest(PAUSE_NANOS);
  }
}
