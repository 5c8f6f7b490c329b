package io.distfs.integration.harness;

import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.wire.MaintenanceCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/** Runs one maintenance job after the other, through all faults, until it is closed. */
public final class ConstantMaintenance implements AutoCloseable {
  private static final long POLL_NANOS = 300_000_000;

  private final CompletableFuture<Void> thread;
  private final Map<String, Long> totals = new ConcurrentHashMap<>();
  private volatile boolean closed;
  private volatile long succeededFromNanos = System.nanoTime();

  /** Begins, over the admin sockets in these data directories. */
  public ConstantMaintenance(Operation operation, List<Path> data) {
    thread =
        CompletableFuture.runAsync(
            () -> run(operation, data), task -> Thread.ofPlatform().daemon().start(task));
  }

  /** Begins to compact a cluster. */
  public static ConstantMaintenance compact(TestCluster cluster) {
    return new ConstantMaintenance(
        Operation.COMPACT, cluster.servers().stream().map(ServerProcess::data).toList());
  }

  /** The sum of a JSON field over the jobs that have ended. */
  public long total(String field) {
    return totals.getOrDefault(field, 0L);
  }

  /** Returns when a job that began after this call has succeeded. */
  public void awaitSuccess() {
    long now = System.nanoTime();
    Awaitility.await("a maintenance job that succeeds")
        .atMost(Duration.ofMinutes(2))
        .until(() -> succeededFromNanos - now > 0);
  }

  private void run(Operation operation, List<Path> data) {
    long id = System.nanoTime();
    int server = 0;
    while (!closed) {
      try {
        JobProgress progress =
            MaintenanceCodec.PROGRESS.decode(
                AdminCall.ask(
                    data.get(server).resolve("admin"),
                    MessageKind.MAINTAIN,
                    MaintenanceCodec.JOB_REQUEST.encode(new JobRequest(operation, id, 0)),
                    Duration.ofSeconds(3)));
        if (progress.state() != JobProgress.State.RUNNING) {
          progress.counts().forEach((field, count) -> totals.merge(field, count, Long::sum));
          if (progress.state() == JobProgress.State.DONE) {
            succeededFromNanos = id;
          }
          id = System.nanoTime();
        }
      } catch (FsException | NotLeaderException e) {
        server = (server + 1) % data.size();
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public void close() {
    closed = true;
    thread.join();
  }
}
