package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminClient;
import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small files whose callers do not wait for the servers. */
final class WriteBehindIT {
  private static final int FILES = 400;

  @TempDir private static Path folder;
  private static TestCluster cluster;

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(folder, 1);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String text(int number) {
    return "file " + number + '\n';
  }

  private static void make(Path directory, int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      Files.writeString(directory.resolve("f" + i), text(i));
    }
  }

  private static List<Integer> numbers(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> Integer.parseInt(file.getFileName().toString().substring(1)))
          .sorted()
          .toList();
    }
  }

  private static void assertWhole(Path directory, int count) throws IOException {
    assertThat(numbers(directory)).hasSize(count);
    for (int i = 0; i < count; i++) {
      assertThat(directory.resolve("f" + i)).hasContent(text(i));
    }
  }

  @Test
  void createsAreBatchedUnderFlagsXattrsAndDefaultAcls() throws IOException {
    HostPort server = HostPort.parse(cluster.addresses());
    try (TestMount mount = TestMount.of(cluster, folder.resolve("batched"));
        AdminClient admin = new AdminClient(List.of(server))) {
      for (String command :
          List.of("test -d", "chattr +d", "setfattr -n user.a -v b", "setfacl -d -m u:7:rwx")) {
        Path directory = Files.createTempDirectory(mount.point(), "batched");
        Shell.bash(command + " " + directory);
        long before = admin.verify(server).appliedIndex();

        make(directory, 0, FILES);
        Shell.bash("sync " + directory);

        long entries = admin.verify(server).appliedIndex() - before;
        System.out.printf("%s: %d creates took %d log entries%n", command, FILES, entries);
        assertThat(entries).as(command).isBetween(1L, FILES / 4L);
        assertWhole(directory, FILES);
      }
    }
  }

  @Test
  void anotherMountSeesEachFileAtOnce() throws IOException {
    try (TestMount one = TestMount.of(cluster, folder.resolve("seen1"));
        TestMount two = TestMount.of(cluster, folder.resolve("seen2"))) {
      Path made = Files.createDirectory(one.path("seen"));
      for (int i = 0; i < FILES / 8; i++) {
        make(made, i, i + 1);
        assertThat(two.path("seen/f" + i)).hasContent(text(i));
      }
      make(made, FILES / 8, FILES);
      assertWhole(two.path("seen"), FILES);
    }
  }

  @Test
  void statusNamesAMountThatOthersWouldWaitFor() throws IOException {
    try (TestMount mount = TestMount.of(cluster, folder.resolve("stopped"))) {
      make(Files.createDirectory(mount.path("stopped")), 0, 1);
      Shell.bash("kill -STOP " + mount.pid());
      try {
        await()
            .atMost(Duration.ofSeconds(15))
            .untilAsserted(() -> assertThat(status()).contains(mount.point() + " (session "));
      } finally {
        Shell.bash("kill -CONT " + mount.pid());
      }
      await()
          .untilAsserted(() -> assertThat(status()).contains("leader").doesNotContain("awaited"));
    }
  }

  /** Whether all is well or not: the server may have been started again a moment ago. */
  private static String status() {
    return Cli.run(List.of("status", "--servers", cluster.addresses())).text();
  }

  @Test
  void nothingIsLostWhileTheServerIsAway() throws Exception {
    try (TestMount mount = TestMount.of(cluster, folder.resolve("away"))) {
      Path made = Files.createDirectory(mount.path("away"));
      make(made, 0, FILES / 2);
      cluster.killAll();
      CompletableFuture<Void> rest =
          CompletableFuture.runAsync(
              () -> {
                try {
                  make(made, FILES / 2, FILES);
                } catch (IOException e) {
                  throw new AssertionError(e);
                }
              });
      cluster.startAll();
      Void _ = rest.get(2, TimeUnit.MINUTES);
      mount.unmount();
    }
    try (TestMount again = TestMount.of(cluster, folder.resolve("away2"))) {
      assertWhole(again.path("away"), FILES);
    }
  }
}
