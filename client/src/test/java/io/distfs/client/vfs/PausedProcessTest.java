package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Query;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Calls in flight survive a pause of their process that is longer than their deadline. */
class PausedProcessTest {
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  @Test
  void callsInFlightSucceedAfterThePause() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process child =
        new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                PausedProcessTest.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(child.waitFor()).as(output).isZero();
  }

  /** Pauses itself while a mutation and a query get no response, and until one has been retried. */
  public static void main(String[] arguments) throws Exception {
    FakeCluster cluster = new FakeCluster(1);
    try (TestClient client = TestClient.alone(cluster, DEADLINE)) {
      client.create("first");
      Semaphore commands = new Semaphore(0);
      Semaphore queries = new Semaphore(0);
      cluster.faults =
          message -> {
            if (!(message instanceof Command || message instanceof Query)) {
              return FakeCluster.Fault.NONE;
            }
            (message instanceof Command ? commands : queries).release();
            return FakeCluster.Fault.LOSE_REQUEST;
          };
      var calls =
          CompletableFuture.allOf(
              CompletableFuture.runAsync(() -> client.create("second"), Thread::startVirtualThread),
              CompletableFuture.runAsync(
                  () -> client.vfs.statistics(), Thread::startVirtualThread));
      assertThat(
              commands.tryAcquire(1, TimeUnit.MINUTES) && queries.tryAcquire(1, TimeUnit.MINUTES))
          .isTrue();
      String pause =
          "kill -STOP %1$d; sleep %2$d; kill -CONT %1$d"
              .formatted(ProcessHandle.current().pid(), DEADLINE.toSeconds() + 1);
      assertThat(new ProcessBuilder("sh", "-c", pause).start().waitFor()).isZero();
      queries.drainPermits();
      assertThat(queries.tryAcquire(2, DEADLINE.toSeconds(), TimeUnit.SECONDS))
          .as("retried")
          .isTrue();
      cluster.faults = _ -> FakeCluster.Fault.NONE;
      calls.get(1, TimeUnit.MINUTES);
    }
  }
}
