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
 * Repeats an idempotent request while the leader responds with EAGAIN, as it does just after an
 * election.
 */
final class LeaderRetry {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(300);

  private LeaderRetry() {}

  static <T> T get(Supplier<T> request) throws InterruptedException {
    return retry(Set.of(Errno.EAGAIN), request);
  }

  /** Also repeats it while no leader responds, for a command that has reached one before. */
  static <T> T acrossFailover(Supplier<T> request) throws InterruptedException {
    return retry(Set.of(Errno.EAGAIN, Errno.EHOSTDOWN, Errno.ETIMEDOUT), request);
  }

  private static <T> T retry(Set<Errno> retried, Supplier<T> request) throws InterruptedException {
    long began = System.nanoTime();
    while (true) {
      try {
        return request.get();
      } catch (FsException e) {
        if (!retried.contains(e.errno()) || System.nanoTime() - began > LIMIT.toNanos()) {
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
