package io.distfs.mount.monitor;

import io.distfs.shared.dump.ProcessDump;
import io.distfs.shared.inspect.WriteMode;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.AdminSocket;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.RequestHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix socket on which a mount answers {@code distfs why}, {@code top} and {@code metrics}. It
 * reads memory only, so it responds while every call on the mount hangs. Thread-safe.
 */
final class ControlSocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlSocket.class);

  private final AdminSocket socket;
  private final Path path;
  private final Object identity;

  /**
   * Binds under a private name first. Closing removes that name, whereas the public one may by then
   * belong to a new mount with the same device number.
   */
  ControlSocket(Path path, CallMonitor calls, Metrics metrics, WriteMode mode) throws IOException {
    Files.createDirectories(
        path.getParent(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    this.path = path;
    Path bound = Path.of(path + "." + ProcessHandle.current().pid());
    this.socket = AdminSocket.bind(bound, Identity.client(), handlers(calls, metrics, mode));
    try {
      this.identity = Files.getAttribute(bound, "fileKey");
      Files.move(bound, path, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static Map<MessageKind, RequestHandler> handlers(
      CallMonitor calls, Metrics metrics, WriteMode mode) {
    Routes routes = new Routes();
    ProcessDump.register(routes, metrics);
    routes.serve(InspectRpcs.MOUNT_CALLS, _ -> calls.calls());
    routes.serve(InspectRpcs.MOUNT_MODE, _ -> mode);
    routes.handle(
        InspectRpcs.MOUNT_LOAD,
        (interval, call) -> call.replyLater(calls.watchUntil(after(interval))));
    return routes.socketHandlers();
  }

  private static CompletableFuture<Void> after(Duration interval) {
    return new CompletableFuture<Void>()
        .completeOnTimeout(null, interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    try {
      if (identity.equals(Files.getAttribute(path, "fileKey"))) {
        Files.delete(path);
      }
    } catch (IOException e) {
      LOG.debug("{} was not removed", path, e);
    }
    socket.close();
  }
}
