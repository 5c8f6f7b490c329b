package io.distfs.mount.monitor;

import io.distfs.client.trace.ClientProbe;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.inspect.WriteMode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports to the leader, and finds out what holds up the mount as a whole. Runs on one thread. */
final class MountReporter implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(MountReporter.class);
  static final Duration TICK = Duration.ofMillis(500);

  private final ClientProbe client;
  private final CallMonitor calls;
  private final WriteMode mode;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private long dueNanos = System.nanoTime();
  private boolean knewLeader = true;
  private volatile boolean leaderless;

  MountReporter(ClientProbe client, CallMonitor calls, WriteMode mode) {
    this.mode = mode;
    this.client = client;
    this.calls = calls;
  }

  @Override
  public void run() {
    try {
      tick(System.nanoTime());
    } catch (RuntimeException e) { // would cancel the schedule
      LOG.error("monitoring the mount failed", e);
    }
  }

  /** Why the mount cannot serve calls, or null. */
  @Nullable String notReady() {
    if (!client.hasSession()) {
      return "no session";
    }
    return leaderless ? "no leader" : null;
  }

  private void tick(long now) {
    // The client briefly forgets its leader after any timeout, so one observation proves nothing.
    boolean knowsLeader = client.knowsLeader();
    leaderless = !knowsLeader && !knewLeader;
    knewLeader = knowsLeader;
    if (leaderless) {
      calls.inspect(new CallMonitor.Cause(WaitReason.LEADER, null, now));
    } else {
      calls.inspect(
          client.waitsForSpace() ? new CallMonitor.Cause(WaitReason.SPACE, null, now) : null);
    }
    boolean isDue = now - dueNanos >= 0 || calls.waitsForServers();
    if (isDue && !inFlight.get()) {
      dueNanos = now + MountReport.PERIOD.toNanos();
      CompletableFuture<Optional<Holder>> response = client.report(calls.totals(), mode);
      inFlight.set(true);
      var _ = response.thenAccept(this::blame).whenComplete((_, failure) -> ended(failure));
    }
  }

  private void blame(Optional<Holder> blocker) {
    blocker.ifPresent(
        holder ->
            calls.inspect(new CallMonitor.Cause(WaitReason.LEASE, holder, System.nanoTime())));
  }

  private void ended(@Nullable Throwable failure) {
    if (failure != null) {
      LOG.debug("the leader did not take a report: {}", failure.toString());
    }
    inFlight.set(false);
  }
}
