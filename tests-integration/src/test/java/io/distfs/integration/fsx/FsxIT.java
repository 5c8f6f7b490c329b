package io.distfs.integration.fsx;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three real mounts beside a local file. docs/internals/testing.md lists the system properties that
 * repeat a seed.
 */
final class FsxIT {
  private static final long SEEDS = 5;
  private static final Duration LONG_RUN =
      Duration.ofSeconds(Long.getLong("distfs.fsx.seconds", 600));

  @TempDir private static Path directory;
  private static TestCluster cluster;

  @BeforeAll
  static void startServer() {
    cluster = TestCluster.start(directory, 1);
  }

  @AfterAll
  static void stopServer() {
    cluster.close();
  }

  static List<String> adapters() {
    return List.of(System.getProperty("distfs.fsx.adapters", "direct,jnr").split(","));
  }

  @ParameterizedTest
  @MethodSource("adapters")
  void fixedSeedsAgreeWithALocalFile(String adapter) throws IOException {
    assertAgreement(adapter, LongStream.rangeClosed(1, SEEDS));
  }

  @ParameterizedTest
  @MethodSource("adapters")
  @Tag("full")
  void furtherSeedsAgreeWithALocalFile(String adapter) throws IOException {
    long first = Long.getLong("distfs.fsx.seed", SEEDS + 1);
    long end = System.nanoTime() + LONG_RUN.toNanos();
    assertAgreement(
        adapter,
        LongStream.iterate(
            first, seed -> seed == first || System.nanoTime() - end < 0, seed -> seed + 1));
  }

  private static void assertAgreement(String adapter, LongStream seeds) throws IOException {
    try (TestMount first = mount(adapter);
        TestMount second = mount(adapter);
        TestMount third = mount(adapter)) {
      String name = FsxMain.makeDirectoryWithQuota(first);
      List<Path> seen = List.of(first.path(name), second.path(name), third.path(name));
      if (Boolean.getBoolean("distfs.fsx.oneMount")) {
        seen = List.of(first.path(name));
      }

      Series series = Series.play(seeds, seen, directory);

      assertThat(series.failures())
          .withFailMessage(() -> adapter + " adapter:\n" + String.join("\n", series.failures()))
          .isEmpty();
      assertThat(series.omitted()).as("operations that never took effect").isEmpty();
    }
  }

  private static TestMount mount(String adapter) throws IOException {
    List<String> options = new ArrayList<>(List.of("--adapter", adapter));
    String more = System.getProperty("distfs.fsx.options");
    if (more != null) {
      options.addAll(List.of("-o", more));
    }
    return TestMount.of(
        cluster, Files.createTempDirectory(directory, adapter), options.toArray(String[]::new));
  }
}
