package io.distfs.mount.assembly;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.FuseAdapter;
import io.distfs.mount.direct.DirectMount;
import io.distfs.mount.monitor.MountMonitoring;
import io.distfs.mount.point.BackgroundLimit;
import io.distfs.mount.point.ExitReport;
import io.distfs.mount.point.MountPoint;
import io.distfs.mount.point.Unmounter;
import io.distfs.mount.takeover.TakeOverService;
import io.distfs.mount.takeover.Tenure;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mount from the moment it answers to its end. Thread-safe.
 *
 * <p>It ends in this order, whoever begins: unmounted (so that nothing new is written), flushed,
 * the session closed, the embedded server stopped.
 */
public final class RunningMount {
  private static final Logger LOG = LoggerFactory.getLogger(RunningMount.class);

  /** After a detach, how long files may stay open before they get ENOTCONN. */
  private static final Duration IN_USE_MAX = Duration.ofSeconds(2);

  private final Path point;
  private final @Nullable String device;
  private final Parts parts;
  private volatile @Nullable TakeOverService takeOvers;
  private final @Nullable ExitReport report;
  private final ReentrantLock ending = new ReentrantLock();

  @GuardedBy("ending")
  private @Nullable List<String> unsaved;

  /**
   * What is running.
   *
   * @param flushTimeout how long the last flush may go on without anything being saved
   * @param server stops the embedded server, if there is one
   * @param confirm tells the predecessor, if there is one, that this daemon is complete
   */
  record Parts(
      FuseAdapter fuse,
      Vfs vfs,
      Duration flushTimeout,
      Runnable server,
      MountMonitoring monitoring,
      Tenure tenure,
      Runnable confirm) {}

  RunningMount(Path point, @Nullable String device, Parts parts) {
    this.point = point;
    this.device = device;
    this.parts = parts;

    this.report = device == null ? null : ExitReport.create(device);
    parts.monitoring().mounted(device);
    if (report != null) {
      parts.monitoring().whileCleanAndOffline(report::markClean);
    }
    BackgroundLimit limit =
        device != null && parts.fuse() instanceof DirectMount ? BackgroundLimit.of(device) : null;
    if (limit != null) {
      parts.monitoring().watchStalledTransfers(limit::adjust);
    }
  }

  /**
   * The start is complete. From now on another daemon may take over, after which this one runs
   * {@code exit}.
   */
  public void acceptSuccessors(Runnable exit) {
    try {
      if (device != null) {
        takeOvers = new TakeOverService(device, parts.tenure(), parts.monitoring()::close, exit);
      }
    } catch (IOException | FsException e) {
      LOG.info("no take-over socket, so an upgrade needs a remount: {}", e.toString());
    }
    parts.confirm().run();
  }

  /**
   * On SIGTERM: whether the mount goes on without this process. If not, no take-over can begin any
   * more.
   */
  public boolean leave() {
    return parts.tenure().leave(parts.flushTimeout()) || !parts.tenure().end();
  }

  /** See {@link Tenure#isKeptBySystemd}. */
  public boolean isKeptBySystemd() {
    return parts.tenure().isKeptBySystemd();
  }

  /** Unmounts an idle mount, and has {@link #leave} pass on a busy one. */
  public void prepareRestart() {
    expectOwnUnmount();
    if (isThere() && !Unmounter.of(point).unmountIfIdle()) {
      parts.tenure().expectRestart();
    }
  }

  /** See {@link DirectMount#hasNegotiatedTimeout}; libfuse 2 cannot negotiate one. */
  public boolean hasNegotiatedTimeout() {
    return parts.fuse() instanceof DirectMount direct && direct.hasNegotiatedTimeout();
  }

  /** How it is observed. */
  public MountMonitoring monitoring() {
    return parts.monitoring();
  }

  /**
   * Waits until somebody unmounts, and ends.
   *
   * @return what could not be saved, a line each
   */
  public List<String> awaitEnd() throws InterruptedException {
    Duration disconnected = Duration.ZERO;
    while (!parts.fuse().awaitEnd(IN_USE_MAX)) {
      if (isDisconnected()) {
        disconnected = disconnected.plus(IN_USE_MAX);
        // Requests without a caller would wait out their deadline, or the outage if they were sent.
        if (parts.monitoring().isCleanAndOffline()
            || disconnected.compareTo(parts.flushTimeout()) > 0) {
          return end(false);
        }
      }
    }
    return end(true);
  }

  /**
   * Unmounts and ends; where files are still open on the mount they lose it.
   *
   * @return what could not be saved, a line each
   */
  public List<String> unmount() throws InterruptedException {
    if (!parts.fuse().awaitEnd(Duration.ZERO) && isThere()) {
      try {
        expectOwnUnmount();
        Unmounter.of(point).unmount();
      } catch (RuntimeException | Error e) { // no thread for umount: what is written is saved still
        LOG.error("{} cannot be unmounted", point, e);
      }
    }
    boolean quiet = parts.fuse().awaitEnd(IN_USE_MAX);
    if (!quiet) {
      LOG.warn("files on {} are still open; further calls on them fail", point);
    }
    return end(quiet);
  }

  private void expectOwnUnmount() {
    if (parts.fuse() instanceof DirectMount direct) {
      direct.expectOwnUnmount();
    }
  }

  private boolean isDisconnected() {
    return parts.fuse().hasStopped() && !hasFailed();
  }

  /** Not where it was detached: another mount may have the path since. */
  public boolean isThere() {
    return device != null && device.equals(Unmounter.of(point).device());
  }

  /** After the end: whether it came without an unmount, by a failure that the log names. */
  public boolean hasFailed() {
    return parts.fuse().hasFailed();
  }

  /** Once; who comes second waits for the first. */
  private List<String> end(boolean quiet) {
    ending.lock();
    try {
      if (unsaved == null) {
        unsaved = close(quiet);
      }
      return unsaved;
    } finally {
      ending.unlock();
    }
  }

  private List<String> close(boolean quiet) {
    if (!parts.tenure().end()) {
      return List.of(); // the successor finds it unmounted
    }
    TakeOverService service = takeOvers;
    if (service != null) {
      service.close();
    }
    parts.vfs().close(parts.flushTimeout());
    parts.tenure().release();
    if (quiet || isDisconnected()) {
      parts
          .tenure()
          .dismissWatchdog(); // first: another mount may get the number of this one's device
    }
    if (quiet) {
      parts.fuse().close(); // else a worker may still use it; the process is about to end
    }
    List<String> lost = parts.vfs().unsavedFiles();
    for (String line : lost) {
      LOG.error("not saved: {}", line);
    }
    parts.monitoring().close();
    parts.server().run();
    if (hasFailed()) {
      LOG.error(
          "the daemon of {} stopped without an unmount; calls fail until it is" + " unmounted",
          point);
    } else {
      MountPoint.removeDead(point); // by umount -f the process ends, and a mount in use stays
      LOG.info("{} is unmounted", point);
    }
    if (report != null) {
      report.finish(lost);
    }
    return lost;
  }
}
