package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code distfs doctor} and {@code distfs bench} on a real server and mount. */
@Tag("alone") // doctor calls statfs on every mount of the machine, which flushes it
final class DoctorAndBenchIT {

  @TempDir Path folder;

  private static Shell.Output distfs(Object... words) {
    return Shell.run(
        Shell.LIMIT,
        Stream.concat(Stream.of(Checkout.bin("distfs")), Stream.of(words))
            .map(Object::toString)
            .toList());
  }

  @Test
  void commandsDescribeAWorkingAndABrokenMachine() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = TestMount.of(cluster, folder)) {
      ServerProcess server = cluster.servers().getFirst();
      Shell.Output bench =
          distfs("bench", mount.point(), "--size=1MiB", "--files=20", "--threads=2", "--json");
      assertThat(bench.text()).contains("\"results\"", "\"sequential_read\"", "\"MiB/s\"");
      assertThat(bench.status()).isZero();
      stopBenchHalfway(mount.point());
      assertThat(mount.point()).isEmptyDirectory();

      checkBundle(server, mount);

      ProcessHandle daemon = ProcessHandle.of(mount.pid()).orElseThrow();
      assertThat(daemon.destroyForcibly()).isTrue();
      daemon.onExit().join();
      server.kill();
      Path typo = Files.writeString(folder.resolve("other.yaml"), "data: /srv\ncapacty: 1GiB\n");
      Shell.Output broken =
          distfs("doctor", "--config", typo, "--servers", server.address(), "--json");
      mount.kill(); // detaches it
      assertThat(broken.text())
          .contains(
              "did you mean 'capacity'",
              "the daemon of " + mount.point() + " has exited",
              "SERVER_UNREACHABLE");
      assertThat(broken.status()).isOne();
    }
  }

  private static void stopBenchHalfway(Path directory) throws Exception {
    Process bench =
        new ProcessBuilder(Checkout.bin("distfs"), "bench", directory.toString(), "--size=1MiB")
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = bench.inputReader(StandardCharsets.UTF_8)) {
      assertThat(output.readLine()).startsWith("sequential_write");
      assertThat(bench.toHandle().destroy()).isTrue();
      assertThat(bench.waitFor()).isNotZero();
    } finally {
      bench.destroyForcibly().waitFor();
    }
  }

  // The machine may have findings of its own, so the exit status says nothing here.
  private void checkBundle(ServerProcess server, TestMount mount) throws IOException {
    Files.writeString(server.config(), "\n# password: hunter2\n", StandardOpenOption.APPEND);
    Path bundle = folder.resolve("bundle.zip");
    assertThat(
            distfs(
                    "doctor",
                    "--config",
                    server.config(),
                    "--servers",
                    server.address(),
                    "--bundle",
                    bundle)
                .text())
        .contains(
            "passed   FUSE",
            "passed   configuration",
            "passed   mapping limit",
            "passed   mount " + mount.point(),
            "passed   server " + server.address() + ": clock");
    try (FileSystem zip = FileSystems.newFileSystem(bundle)) {
      assertThat(zip.getPath("config/server.yaml"))
          .content()
          .contains("data: ")
          .doesNotContain("hunter2");
      for (String process :
          List.of("mounts" + mount.point(), "servers/" + server.address().replace(':', '_'))) {
        assertThat(zip.getPath(process, "metrics.txt")).content().contains("distfs_build_info");
        assertThat(zip.getPath(process, "threads.txt")).content().contains("\tat ");
      }
    }
  }
}
