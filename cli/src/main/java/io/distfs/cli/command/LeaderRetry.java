package io.distfs.cli.command;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.ServerRequest;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Repeats an idempotent request through an election. A cluster that does not respond at all is an
 * error at once, but after EAGAIN the command waits, and the leader may fail meanwhile.
 */
final class LeaderRetry {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(300);
  private static final Set<Errno> TRANSIENT =
      Set.of(Errno.EAGAIN, Errno.EHOSTDOWN, Errno.ETIMEDOUT);

  private LeaderRetry() {}

  static <T> T get(Supplier<T> request) throws InterruptedException {
    return retry(false, request);
  }

  /** For a command that waits already, having reached a leader before. */
  static <T> T acrossFailover(Supplier<T> request) throws InterruptedException {
    return retry(true, request);
  }

  /** Whether a request may fail like this merely because the leader changes. */
  static boolean isTransient(FsException failure) {
    return TRANSIENT.contains(failure.errno());
  }

  private static <T> T retry(boolean wasWaiting, Supplier<T> request) throws InterruptedException {
    long began = System.nanoTime();
    for (boolean isWaiting = wasWaiting; ; isWaiting = true) {
      try {
        return request.get();
      } catch (FsException e) {
        boolean mayPass = isWaiting ? isTransient(e) : e.errno() == Errno.EAGAIN;
        if (!mayPass || System.nanoTime() - began > LIMIT.toNanos()) {
          throw e;
        }
      }
      Thread.sleep(PAUSE);
    }
  }

  static void send(AdminClient client, ServerRequest request) throws InterruptedException {
    ServerRequest _ =
        get(
            () -> {
              new MaintenanceClient(client).change(request);
              return request;
            });
  }
}
