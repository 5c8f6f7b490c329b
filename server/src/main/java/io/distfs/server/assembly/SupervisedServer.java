package io.distfs.server.assembly;

import io.distfs.server.ServerAssembly;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.rebuild.DamageWatch;
import io.distfs.server.rebuild.MetadataRebuild;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.http.Endpoints;
import io.distfs.shared.http.Route;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server that rebuilds damaged or outdated metadata from a peer and then starts again, within its
 * process. Thread-safe.
 *
 * <pre>
 *  running ── damage ──► hands over leadership, downloads ──► stopped ──► installs ──► running
 *     └────── damage that stops it, or prevents its start ──────┘ └─ downloads first
 * </pre>
 */
public final class SupervisedServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SupervisedServer.class);
  private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(15);

  private final ServerSettings settings;
  private final ServerParts parts;
  private final Consumer<Throwable> onFailure;
  private final CompletableFuture<ServerAssembly> ready = new CompletableFuture<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread supervisor =
      Scheduler.current().newThread(ThreadKind.DAEMON, "distfs-supervisor", this::supervise);
  private final Map<String, Route> rebuildRoutes =
      Endpoints.of(new Metrics(), () -> "rebuilding the metadata");

  private volatile Run run;
  private volatile @Nullable MetadataRebuild rebuild;

  /** Confined to the supervisor. */
  private Duration pause = PAUSE_MIN;

  /** One start of the server. */
  private static final class Run {
    final DamageWatch watch;
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    /** Null if it has not started, or is closed. */
    volatile @Nullable ServerAssembly server;

    Run(DamageWatch watch) {
      this.watch = watch;
    }
  }

  private SupervisedServer(
      ServerSettings settings, ServerParts parts, Consumer<Throwable> onFailure) {
    this.settings = settings;
    this.parts = parts;
    this.onFailure = onFailure;
    this.run = launch(new DamageWatch(0));
  }

  /** As {@link ServerAssembly#start}, except that damage which a peer can cure is no failure. */
  public static SupervisedServer start(
      ServerSettings settings, ServerParts parts, Consumer<Throwable> onFailure) {
    SupervisedServer started = new SupervisedServer(settings, parts, onFailure);
    Run first = started.run;
    if (first.server == null && !started.isCurable(first.failure.join())) {
      throw withRemedy(first.failure.join()) instanceof RuntimeException known
          ? known
          : new IllegalStateException("the server does not start", first.failure.join());
    }
    started.supervisor.start();
    return started;
  }

  private Run launch(DamageWatch watch) {
    Run next = new Run(watch);
    try {
      ServerAssembly server = ServerAssembly.start(settings, parts, watch, next.failure::complete);
      next.server = server;
      var _ = server.blocksOpened().thenRun(() -> ready.complete(server));
    } catch (RuntimeException e) {
      if (MetadataDamage.in(next.failure.getNow(e)) == null) { // else e is only its consequence
        next.failure.obtrudeValue(e);
      }
      next.failure.complete(e);
    }
    return next;
  }

  private boolean isCurable(Throwable failure) {
    return MetadataDamage.in(failure) != null && !peers().isEmpty();
  }

  private Set<HostPort> peers() {
    return MetadataRebuild.peers(settings.data(), run.watch);
  }

  private static Throwable withRemedy(Throwable failure) {
    MetadataDamage damage = MetadataDamage.in(failure);
    return damage == null || damage.isOutdated() // which has its own
        ? failure
        : new FsException(
            failure instanceof FsException known ? known.errno() : Errno.EIO,
            Reasons.of(failure) + "; " + MetadataRebuild.ALONE,
            failure);
  }

  private void supervise() {
    try {
      while (awaitDamage()) {
        try (MetadataRebuild attempt =
            new MetadataRebuild(
                settings.data(),
                settings.live().get().disks(),
                peers(),
                parts.platform()::connect,
                parts.platform().installer(new FolderLayout(settings.data())))) {
          rebuild = attempt;
          cure(attempt);
        }
      }
      if (!isClosed()) {
        onFailure.accept(withRemedy(run.failure.join()));
      }
    } catch (RuntimeException | Error e) { // the top of this thread
      onFailure.accept(e);
    }
  }

  /** False once the server is closed, or has failed for good. */
  private boolean awaitDamage() {
    Run now = run;
    if (isClosed()) { // it may have missed this run
      return false;
    }
    Object _ =
        CompletableFuture.anyOf(now.failure, now.watch.whenFound().toCompletableFuture()).join();
    while (!now.failure.isDone() && peers().isEmpty() && !isClosed()) {
      await(PAUSE_MIN); // alone, it serves what it can still read
    }
    return !isClosed() && (!now.failure.isDone() || isCurable(now.failure.join()));
  }

  private void cure(MetadataRebuild attempt) {
    Run damaged = run;
    ServerAssembly server = damaged.server;
    boolean isPrepared = false;
    while (server != null && !isPrepared && !damaged.failure.isDone()) {
      isPrepared = succeeds(() -> attempt.prepare(server::canRestartWith, server::handOver));
    }
    MetadataDamage damage =
        damaged.failure.isDone()
            ? MetadataDamage.in(damaged.failure.join())
            : damaged.watch.damage();
    if (damage == null || isClosed()) {
      return; // another failure has come first
    }
    damaged.watch.setPeers(peers());
    FsException _ = damaged.watch.found(damage);
    LOG.info("stopping to replace the metadata");
    stop(damaged);
    boolean isCured;
    do {
      isCured = succeeds(() -> attempt.complete(damage));
    } while (!isCured && !isClosed() && !attempt.hasIntactLog(damage));
    if (!isClosed()) {
      // Uncured, it still helps the others to a quorum, and the fault may have been a passing one.
      run = launch(new DamageWatch(damaged.watch.errors()));
      if (!isCured) {
        FsException _ = run.watch.found(damage);
      }
    }
  }

  /** Pauses after a failure. */
  private boolean succeeds(Runnable step) {
    try {
      step.run();
      pause = PAUSE_MIN;
      return true;
    } catch (FsException e) {
      if (e.errno() == Errno.ESTALE) {
        throw e;
      }
      if (!isClosed()) {
        LOG.warn(
            "the metadata cannot be rebuilt yet: {}. If this lasts, see docs/operations/recovery.md",
            e.detail());
      }
      await(pause);
      pause = Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX));
      return false;
    }
  }

  private static void stop(Run stopped) {
    ServerAssembly server = stopped.server;
    stopped.server = null;
    if (server != null) {
      server.close();
    }
  }

  private void await(Duration time) {
    try {
      boolean _ = Scheduler.current().await(closed, time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FsException(Errno.EINTR, "interrupted while rebuilding the metadata", e);
    }
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  /** Completes when the server first serves its blocks. */
  public CompletableFuture<ServerAssembly> ready() {
    return ready;
  }

  /** The server; null while it is stopped for a rebuild. */
  public @Nullable ServerAssembly running() {
    return run.server;
  }

  /** What to serve over HTTP now. */
  public Map<String, Route> routes() {
    ServerAssembly server = running();
    return server == null ? rebuildRoutes : server.routes();
  }

  /** Cancels a rebuild, and stops the server as {@link ServerAssembly#close} does. */
  @Override
  public void close() {
    closed.countDown();
    MetadataRebuild attempt = rebuild;
    if (attempt != null) {
      attempt.close();
    }
    run.failure.complete(new CancellationException("the server is closed"));
    try {
      supervisor.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    stop(run);
  }
}
