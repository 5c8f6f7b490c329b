package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who frees the users of a mount that was killed. */
final class KilledMountIT {
  @TempDir private Path folder;

  /** Whether or not this machine has mounted the kernel's files about FUSE connections. */
  @Test
  void theWatchBesideAMountCanEndItsConnection() throws IOException {
    try (TestMount mount = TestMount.embedded(folder)) {
      Files.writeString(mount.path("before"), "text");
      Path abort =
          await()
              .atMost(Duration.ofSeconds(30))
              .ignoreExceptions()
              .until(() -> heldByTheWatch(mount), Files::exists);

      Files.writeString(abort, "1");

      await().untilAsserted(() -> assertThat(mount.path("before").toFile().exists()).isFalse());
    }
  }

  private static Path heldByTheWatch(TestMount mount) {
    ProcessHandle watch =
        ProcessHandle.of(mount.pid())
            .orElseThrow()
            .children()
            .filter(child -> child.info().commandLine().orElse("").endsWith("-s " + mount.pid()))
            .findAny()
            .orElseThrow();
    return Path.of("/proc/" + watch.pid() + "/fd/6");
  }
}
