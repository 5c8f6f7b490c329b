package io.distfs.mount.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.mount.point.KillWatch;
import io.distfs.mount.state.ProcessIdentity;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This daemon's hold on its mount, which ends in one of three ways: with the mount, by a take-over,
 * or by leaving it to a keeper. Thread-safe.
 */
public final class Tenure {
  private static final Logger LOG = LoggerFactory.getLogger(Tenure.class);
  private static final Duration KEEPER_POLL_INTERVAL = Duration.ofMillis(100);

  /** Null if the mount cannot pass to another process. */
  private final @Nullable TransferableMount mount;

  private final Supervision supervision;
  private final @Nullable DescriptorStore store;
  private final KillWatch watch;

  /** Held throughout a take-over, so that a signal waits for its outcome. */
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private Phase phase = Phase.SERVING;

  private volatile boolean isSignalled;
  private volatile boolean isRestarting;

  private enum Phase {
    SERVING,
    ENDING,
    LEFT
  }

  /** Starts the watchdog, and gives the descriptors to the keeper. */
  public Tenure(
      @Nullable String device, @Nullable TransferableMount mount, Supervision supervision) {
    this.mount = mount;
    this.supervision = supervision;
    this.store = mount == null ? null : supervision.store();
    this.watch =
        KillWatch.of(
            device,
            mount == null ? KillWatch.Plan.ABORT : supervision.watchPlan(mount.descriptors()));
    if (mount != null && store != null) {
      store.keep(mount.descriptors());
    }
  }

  Supervision supervision() {
    return supervision;
  }

  TransferableMount transferable() {
    if (mount == null) {
      throw new FsException(
          Errno.EOPNOTSUPP,
          "a daemon with --embedded or --adapter jnr, or without a mount state, cannot be replaced; unmount, and mount again");
    }
    return mount;
  }

  /** Quiesces, lets a prepared successor read the state, and commits; or throws, and serves on. */
  void handOver(
      MessageChannel successor, ProcessIdentity identity, Deadline deadline, Runnable onCommit) {
    TransferableMount parts = transferable();
    lock.lock();
    try {
      if (phase != Phase.SERVING) {
        throw new FsException(Errno.EBUSY, "the daemon is stopping");
      }
      try {
        parts.quiesce(deadline, true);
        long changes = parts.state().records().changes();
        successor.send(new Message(Message.Kind.QUIESCED));
        var _ = successor.expect(Message.Kind.READY, MessageChannel.STEP_MAX);
        if (!identity.isAlive()) {
          throw new FsException(Errno.EHOSTDOWN, "the successor has exited");
        }
        if (isSignalled) {
          throw new FsException(Errno.EBUSY, "the daemon is stopping");
        }
        // The commit: from here on the successor is the daemon.
        if (!parts.state().handTo(identity, changes)) {
          throw new FsException(Errno.EBUSY, "the mount's state changed meanwhile; try again");
        }
        phase = Phase.LEFT;
        onCommit.run();
      } finally {
        if (phase == Phase.SERVING) {
          parts.resume();
        }
      }
      if (store != null) {
        store.leave();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether systemd holds the descriptors, and passes them on after a restart of the service. */
  public boolean isKeptBySystemd() {
    return store instanceof SystemdStore;
  }

  /** Has {@link #leave} leave the mount to systemd. */
  public void expectRestart() {
    isRestarting = true;
  }

  /** On SIGTERM: returns whether the mount goes on without this process, which is then to exit. */
  public boolean leave(Duration limit) {
    boolean leaves = isRestarting || supervision.leavesOnSignal();
    isSignalled = !leaves;
    lock.lock();
    try {
      if (phase == Phase.SERVING
          && mount != null
          && leaves
          && mount.descriptors().isConnected()
          && leaveToKeeper(mount, Deadline.in(ClientClock.system(), limit))) {
        phase = Phase.LEFT;
      }
      return phase == Phase.LEFT;
    } finally {
      lock.unlock();
    }
  }

  private boolean leaveToKeeper(TransferableMount parts, Deadline deadline) {
    while (store != null && !store.isHolding()) {
      if (deadline.passed()) {
        LOG.warn("no keeper holds the mount; unmounting");
        return false;
      }
      Waiting.pause(KEEPER_POLL_INTERVAL);
    }
    try {
      parts.quiesce(deadline, false);
      // If a record has changed, the successor waits for this process to exit instead.
      boolean _ = parts.state().handTo(ProcessIdentity.NONE, parts.state().records().changes());
      LOG.info("leaving the mount to its keeper");
    } catch (FsException e) {
      if (isRestarting) { // an unmount flushes for as long as that makes progress
        LOG.warn("unmounting for the restart: {}", e.detail());
        return false;
      }
      LOG.error("leaving the mount to its keeper as after a crash: {}", e.detail());
      parts.client().rescueUnsent(MessageChannel.STEP_MAX);
    }
    return true;
  }

  /** The mount is about to end. Returns false if it is another daemon's by now. */
  public boolean end() {
    lock.lock();
    try {
      if (phase == Phase.SERVING) {
        phase = Phase.ENDING;
        if (mount != null) {
          mount.state().end();
        }
        if (store != null) {
          store.leave(); // a new mount may take this one's place there
        }
      }
      return phase == Phase.ENDING;
    } finally {
      lock.unlock();
    }
  }

  /** After the last flush. Until then, the keeper has a successor finish it if this one dies. */
  public void release() {
    if (store != null) {
      store.drop(transferable().descriptors());
    }
    watch.release();
  }

  /** The connection is over, or is watched by a successor's watchdog. */
  public void dismissWatchdog() {
    watch.close();
  }
}
