package io.distfs.cli.command;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.runtime.RetryPolicy;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Repeats an idempotent request through an election. A cluster that does not respond at all is an
 * error at once, but after EAGAIN the command waits, and the leader may fail meanwhile.
 */
final class LeaderRetry {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(300);
  private static final RetryPolicy POLICY = new RetryPolicy(RetryPolicy.FAILOVER, PAUSE, LIMIT);

  private LeaderRetry() {}

  static <T> T get(Supplier<T> request) throws InterruptedException {
    return POLICY.call(
        request, (failure, attempt) -> attempt > 1 || failure.errno() == Errno.EAGAIN);
  }

  /** For a command that waits already, having reached a leader before. */
  static <T> T acrossFailover(Supplier<T> request) throws InterruptedException {
    return POLICY.call(request);
  }

  /** Whether a request may fail like this merely because the leader changes. */
  static boolean isTransient(FsException failure) {
    return RetryPolicy.FAILOVER.contains(failure.errno());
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
