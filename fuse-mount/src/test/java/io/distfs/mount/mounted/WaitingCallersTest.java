package io.distfs.mount.mounted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.mount.adapter.AdapterKind;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** More callers wait than the direct adapter has workers. */
@Timeout(180)
@Tag("root")
class WaitingCallersTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(60);
  private static final int WRITERS = 200;

  private static final String WRITE_AND_COMPARE =
      """
      import concurrent.futures, os, sys
      def write(number):
          name, data = f"{os.getpid()}-{number}", os.urandom(1 + 200 * number)
          with open(name, "wb") as file: file.write(data)
          with open(name, "rb") as file:
              os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
              assert file.read() == data
      count = int(sys.argv[1])
      list(concurrent.futures.ThreadPoolExecutor(count).map(write, range(count)))
      """;

  private static Process stalledWriters(MountedMemory mounted, int count) throws IOException {
    int expected = mounted.vfs.faults.stalledWrites() + count;
    Process process =
        new ProcessBuilder("python3", "-Ic", WRITE_AND_COMPARE, Integer.toString(count))
            .directory(mounted.root.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    await().atMost(WAIT_MAX).until(() -> mounted.vfs.faults.stalledWrites() == expected);
    return process;
  }

  @Test
  void otherCallsAreServedAndTheWaitingOnesKeepTheirData() throws Exception {
    try (MountedMemory mounted = new MountedMemory(AdapterKind.DIRECT)) {
      Shell.run(mounted.root, "echo text >f");
      CountDownLatch server = new CountDownLatch(1);
      mounted.vfs.faults.stallWrites(server);
      Process writers;
      try {
        writers = stalledWriters(mounted, WRITERS);
        assertThat(Shell.run(mounted.root, "flock f cat f")).isEqualTo("text\n");
        assertThat(stalledWriters(mounted, 1).destroyForcibly().waitFor(WAIT_MAX)).isTrue();
      } finally {
        server.countDown();
      }
      assertThat(writers.waitFor()).isZero();
    }
  }
}
