package io.distfs.server;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/**
 * Makes and writes files until it is closed, which tells whether every change succeeded. For a
 * test's thread.
 */
final class FileWriter implements AutoCloseable {
  private static final int FILES_MAX = 900;

  /** Leaves the processors to the servers. */
  private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

  private final TestClient client;
  private final CompletableFuture<Integer> end = new CompletableFuture<>();
  private volatile boolean stopped;
  private volatile int changes;

  FileWriter(List<HostPort> servers, String prefix) {
    client = new TestClient(servers);
    client.open();
    Thread _ = Thread.ofPlatform().daemon().name("writer " + prefix).start(() -> run(prefix));
  }

  private void run(String prefix) {
    try {
      InodeId last = client.create(prefix);
      int count = 1;
      while (!stopped) {
        if (count < FILES_MAX) {
          last = client.create(prefix + count);
        }
        client.writeInline(last, "content " + count);
        count++;
        changes = count;
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      end.complete(count);
    } catch (RuntimeException | Error e) { // the top of the thread
      end.completeExceptionally(e);
    }
  }

  /** Waits until some more changes have succeeded. */
  void awaitMore() {
    int before = changes;
    Awaitility.await()
        .atMost(TestClient.LIMIT)
        .until(() -> changes > before + 5 || end.isCompletedExceptionally());
  }

  @Override
  public void close() {
    stopped = true;
    try {
      int _ = end.orTimeout(2 * TestClient.LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    } finally {
      client.close();
    }
  }
}
