package io.distfs.mount.monitor;

import io.distfs.client.trace.ClientProbe;
import io.distfs.shared.error.FsException;
import io.distfs.shared.http.Endpoints;
import io.distfs.shared.http.HttpSettings;
import io.distfs.shared.http.Route;
import io.distfs.shared.http.WebServer;
import io.distfs.shared.inspect.WriteMode;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.mount.LocalMount;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything by which one mount is observed: metrics, reports, control socket and HTTP.
 * Thread-safe.
 */
public final class MountMonitoring implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MountMonitoring.class);

  private final ClientProbe client;
  private final WriteMode mode;
  private final Metrics metrics;
  private final CallMonitor calls;
  private final MountReporter reporter;
  private final Map<String, Route> routes;
  private volatile @Nullable WebServer web;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("distfs-monitor").factory());
  private volatile @Nullable ControlSocket control;

  /**
   * Starts serving HTTP, if that is configured.
   *
   * @param serverRoutes those of an embedded server, whose metrics the given ones then are
   * @throws FsException if the HTTP settings are unsafe or unusable
   */
  public MountMonitoring(
      ClientProbe client,
      WriteMode mode,
      Metrics metrics,
      @Nullable HttpSettings http,
      Map<String, Route> serverRoutes) {
    this.client = client;
    this.mode = mode;
    this.metrics = metrics;
    this.calls = new CallMonitor(metrics);
    this.reporter = new MountReporter(client, calls, mode);
    client.exportTo(metrics);
    this.routes = new HashMap<>(serverRoutes);
    routes.putAll(Endpoints.of(metrics, reporter::notReady));
    this.web = WebServer.start(http, routes);
  }

  /** Starts serving HTTP once the port is free: a killed predecessor may still have it. */
  public void serveWhenFree(HttpSettings http) {
    serveWhenFree(http, true);
  }

  private void serveWhenFree(HttpSettings http, boolean isFirst) {
    try {
      web = WebServer.start(http, routes);
    } catch (FsException e) {
      if (isFirst) {
        LOG.warn("{}; trying again each second", e.detail());
      }
      var _ = timer.schedule(() -> serveWhenFree(http, false), 1, TimeUnit.SECONDS);
    }
  }

  /** For the FUSE adapter. */
  public CallMonitor calls() {
    return calls;
  }

  /** The filesystem is mounted, as the device {@code major:minor} if that is known. */
  public void mounted(@Nullable String device) {
    LOG.info("write-behind is {}", mode.text());
    var _ =
        timer.scheduleWithFixedDelay(
            reporter, 0, MountReporter.TICK.toMillis(), TimeUnit.MILLISECONDS);
    if (device != null) {
      try {
        control =
            new ControlSocket(
                LocalMount.controlSocket(device, Accounts.own()), calls, metrics, mode);
      } catch (IOException | FsException e) {
        LOG.info(
            "no control socket, so distfs why and top cannot see this mount: {}", e.toString());
      }
    }
  }

  /** Whether the mount has neither a leader nor anything to send. */
  public boolean isCleanAndOffline() {
    return !client.knowsLeader() && client.isClean();
  }

  /** Runs a task periodically while {@link #isCleanAndOffline}. */
  public void whileCleanAndOffline(Runnable task) {
    Runnable check =
        () -> {
          if (isCleanAndOffline()) {
            task.run();
          }
        };
    var _ =
        timer.scheduleWithFixedDelay(
            check, 0, MountReporter.TICK.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Periodically reports how many calls are stalled, of the kinds that the kernel may send in the
   * background.
   */
  public void watchStalledTransfers(IntConsumer listener) {
    var _ =
        timer.scheduleWithFixedDelay(
            () -> listener.accept(calls.stalledTransfers()),
            0,
            MountReporter.TICK.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  /** Applies reloaded settings; throws EINVAL, and changes nothing, if they are unusable. */
  public void reload(Duration slowCall, @Nullable HttpSettings http) {
    if (web != null) {
      web.reload(http);
    }
    calls.setSlowCall(slowCall);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    ControlSocket socket = control;
    if (socket != null) {
      socket.close();
    }
    if (web != null) {
      web.close();
    }
  }
}
