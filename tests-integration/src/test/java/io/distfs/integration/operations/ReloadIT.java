package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SIGHUP, as {@code systemctl reload} and logrotate send it, ends nothing. */
class ReloadIT {
  private static final Duration START_MAX = Duration.ofMinutes(2);

  @TempDir Path folder;

  @Test
  void serverReloadsItsLogAndRefusesAWrongConfiguration() throws Exception {
    Path config = folder.resolve("server.yaml");
    Path log = folder.resolve("server.log");
    String yaml =
        "data: %s\nlisten: 127.0.0.1:%d\ncapacity: 256MiB\nlog-file: %s\n"
            .formatted(folder.resolve("data"), Ports.free(1).getFirst(), log);
    Files.writeString(config, yaml);
    String server = Checkout.bin("distfs-server");
    Shell.ok(List.of(server, "format", "--config", config.toString()));
    Process process = new ProcessBuilder(server, "--config", config.toString()).inheritIO().start();
    try {
      await().atMost(START_MAX).until(() -> holds(log, "answers on"));

      Files.move(log, folder.resolve("server.log.1"));
      Files.writeString(config, yaml + "session-timeout: 45s\nlog-level: loud\n");
      hangUp(process.pid());
      await().until(() -> holds(log, "not reloaded"));
      assertThat(log).content().contains("line 6: log-level: have 'loud'");

      Files.writeString(config, yaml + "session-timeout: 45s\nlog-level: debug\n");
      hangUp(process.pid());
      await().until(() -> holds(log, "these changes need a restart: [session-timeout]"));
    } finally {
      process.destroy();
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(process.exitValue()).isZero();
    assertThat(log).content().contains("stopped").doesNotContain("WARN");
  }

  @Test
  void mountReloadsAndStaysMounted() throws Exception {
    Path config = Files.writeString(folder.resolve("mount.yaml"), "log-level: error\n");
    try (TestMount mount = TestMount.embedded(folder, "--config", config.toString())) {
      Files.writeString(config, "log-level: info\n");
      hangUp(mount.pid());
      await().until(() -> String.join("\n", mount.log()).contains("reloaded"));
      assertThat(Files.writeString(mount.path("file"), "text")).exists();
    }
  }

  private static void hangUp(long pid) {
    Shell.ok(List.of("kill", "-HUP", Long.toString(pid)));
  }

  private static boolean holds(Path log, String words) throws IOException {
    return Files.exists(log) && Files.readString(log).contains(words);
  }
}
