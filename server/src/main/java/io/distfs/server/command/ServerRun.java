package io.distfs.server.command;

import io.distfs.server.ServerAssembly;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.assembly.SupervisedServer;
import io.distfs.shared.ClassArchive;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.http.Route;
import io.distfs.shared.systemd.ServiceManager;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server as a process of its own: runs until a signal or a fault ends it. Used once. */
final class ServerRun {
  private static final Logger LOG = LoggerFactory.getLogger(ServerRun.class);

  /** Less than systemd's and the tests' patience. */
  private static final Duration STOP_MAX = Duration.ofSeconds(15);

  private final ServerSettings settings;
  private final ServiceManager manager = ServiceManager.ofEnvironment();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  /** Whether the process ends by itself, so that the shutdown hook has nothing to do. */
  private final AtomicBoolean ending = new AtomicBoolean();

  ServerRun(ServerSettings settings) {
    this.settings = settings;
  }

  /** Runs; comes back only when the server has failed, with an exit code. */
  int untilStopped(Consumer<Supplier<Map<String, Route>>> onStarted) {
    SupervisedServer server =
        SupervisedServer.start(settings, ServerParts.USUAL, failure::complete);
    onStarted.accept(server::routes);
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().name("distfs-stop").unstarted(() -> stop(server)));
    ServerAssembly started = server.running();
    if (started != null) {
      LOG.info(
          "server {} answers on {}, data in {}",
          started.self().id(),
          settings.address(),
          settings.data());
    }
    var _ = // what is started after this one wants its files
        server
            .ready()
            .thenAccept(
                ready ->
                    manager.ready(
                        "server " + ready.self().id() + " answers on " + settings.address()));
    Throwable cause = failure.join();
    ending.set(true);
    ServerAssembly last = server.running();
    if (last != null
        && last.blocksOpened().isCompletedExceptionally()
        && cause instanceof FsException unusable) {
      server.close(); // so that another one leads
      throw unusable; // as whatever else keeps a server from starting
    }
    return ended(cause);
  }

  /** What nobody did wrong in the program needs no stack. */
  static int ended(Throwable cause) {
    if (cause instanceof FsException known && known.errno() == Errno.ESTALE) {
      LOG.error("this server is retired: {}", known.detail());
      return ExitCodes.ENDED;
    }
    LOG.error("the server cannot continue", cause);
    return ExitCodes.INTERNAL;
  }

  /** A signal: ends in order, and with success, which is what whoever sent it asked for. */
  private void stop(SupervisedServer server) {
    if (ending.get()) {
      return;
    }
    LOG.info("stopping");
    manager.stopping();
    Thread limit =
        Thread.ofPlatform().daemon().name("distfs-stop-limit").start(ServerRun::haltWhenTooSlow);
    try (server) {
      ServerAssembly running = server.running();
      if (running != null) {
        running.awaitLastChanges();
      }
    } catch (FsException e) {
      LOG.warn("cannot confirm that mounts have flushed: {}", e.getMessage());
    }
    limit.interrupt(); // the JVM may yet write its class archive: slow on a busy machine, not wrong
    LOG.info("stopped");
    ClassArchive.keep();
    // The JVM's own exit code after SIGTERM would be 143.
    Runtime.getRuntime().halt(ExitCodes.OK);
  }

  private static void haltWhenTooSlow() {
    try {
      Thread.sleep(STOP_MAX);
    } catch (InterruptedException e) {
      return; // it has stopped
    }
    LOG.error("could not stop within {}; exiting anyway", STOP_MAX);
    Runtime.getRuntime().halt(ExitCodes.STOP_TOO_SLOW);
  }
}
