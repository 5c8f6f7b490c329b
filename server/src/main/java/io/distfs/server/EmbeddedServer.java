package io.distfs.server;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.http.Route;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A one-server cluster inside another process: made on first use, found again later. Thread-safe.
 */
public final class EmbeddedServer implements AutoCloseable {
  /**
   * How long {@link #start} waits for the server to lead. It reads its log first: 5 s where 20,000
   * entries are read in a second, and longer on slow disks. Less than systemd gives a mount's
   * start.
   */
  private static final Duration READY_MAX = Duration.ofSeconds(110);

  private static final long POLL_MILLIS = 5;
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedServer.class);

  private final ServerAssembly server;
  private final AtomicReference<@Nullable Throwable> failure;

  private EmbeddedServer(ServerAssembly server, AtomicReference<@Nullable Throwable> failure) {
    this.server = server;
    this.failure = failure;
  }

  /**
   * Starts a server on a folder, formatting it if it is empty or absent, but for the folder it lies
   * in; returns when the server leads and answers.
   *
   * @param onFailure told, on some thread, when the server has stopped for good by itself
   * @throws FsException as {@link ServerAssembly#start}; ETIMEDOUT if it does not get ready
   */
  public static EmbeddedServer start(
      Path data, HostPort listen, Consumer<? super Throwable> onFailure) {
    return start(ServerSettings.of(data, listen), onFailure);
  }

  /** As {@link #start(Path, HostPort, Consumer)} with settings of the caller's. */
  public static EmbeddedServer start(
      ServerSettings settings, Consumer<? super Throwable> onFailure) {
    if (!isThere(settings.data())) {
      requireFolderAbove(settings.data());
      Formatter.requireReachable(settings.listen());
      requireFree(settings.listen()); // what is formatted goes on with its address
      LOG.warn("{} holds no filesystem: creating a new, empty one there", settings.data());
      ClusterMap map =
          Formatter.newCluster(List.of(settings.listen()), 1, Scheduler.current().now());
      Formatter.format(settings.data(), map, new ServerId(1));
    }
    requireAlone(settings.data());
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    ServerAssembly server =
        ServerAssembly.start(
            settings,
            cause -> {
              failure.set(cause);
              onFailure.accept(cause);
            });
    EmbeddedServer embedded = new EmbeddedServer(server, failure);
    try {
      embedded.awaitReady();
    } catch (FsException e) {
      embedded.close();
      throw e;
    }
    return embedded;
  }

  /** Whether there is a filesystem in the folder, which {@link #start} would make if not. */
  public static boolean isThere(Path data) {
    return DataFolder.isFormatted(data);
  }

  private static void requireFree(HostPort address) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(address.host(), address.port()));
    } catch (IOException e) {
      throw new FsException(
          Errno.ENXIO,
          "cannot listen on " + address + ": " + Reasons.of(e) + "; choose another port (--listen)",
          e);
    }
  }

  /** One of several servers would wait for the others without an end. */
  private static void requireAlone(Path data) {
    int servers = DataFolder.serverCount(data);
    if (servers > 1) {
      throw new FsException(
          Errno.EINVAL,
          String.format(
              "%s belongs to a cluster of %d servers: start them with distfs-server, and"
                  + " mount with --servers",
              data, servers));
    }
  }

  private static void requireFolderAbove(Path data) {
    Path above = data.toAbsolutePath().getParent();
    if (above != null && !Files.isDirectory(above)) {
      throw new FsException(
          Errno.ENOENT,
          String.format(
              "%s does not exist, so there is no filesystem in %s; mount its disk, or"
                  + " create the directory for a new one",
              above, data));
    }
  }

  private void awaitReady() {
    awaitBlocks();
    long deadline = Scheduler.current().nanos() + READY_MAX.toNanos();
    while (!server.isReady()) {
      Throwable cause = failure.get();
      if (cause != null) {
        throw new FsException(Errno.EIO, "the server stopped while starting: " + cause, cause);
      }
      if (Scheduler.current().nanos() > deadline) {
        throw new FsException(
            Errno.ETIMEDOUT,
            "the server at "
                + address()
                + " has not read its log after "
                + READY_MAX.toSeconds()
                + " s; its data is intact: try again when the disk is less busy");
      }
      try {
        Scheduler.current().sleep(Duration.ofMillis(POLL_MILLIS));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new FsException(Errno.EINTR, "interrupted while the server started", e);
      }
    }
  }

  /** As long as it takes: minutes after a crash, on large disks. */
  private void awaitBlocks() {
    Futures.join(
        server.blocksOpened(),
        cause -> Futures.asFsException(cause, Errno.EIO, "opening the blocks: " + cause));
  }

  /** Where it listens. */
  public HostPort address() {
    return server.self().address();
  }

  /** The registry that the mount in this process shares. */
  public Metrics metrics() {
    return server.metrics();
  }

  /** What to serve over HTTP. */
  public Map<String, Route> routes() {
    return server.routes();
  }

  /** Stops the server; everything acknowledged is on disk. */
  @Override
  public void close() {
    server.close();
  }
}
