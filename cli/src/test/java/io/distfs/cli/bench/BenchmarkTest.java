package io.distfs.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.workload.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BenchmarkTest {

  private static final Benchmark SMALL = new Benchmark(2, 7, 3, Duration.ofMillis(20));

  @TempDir Path directory;

  @Test
  void reportsEveryWorkloadAndRemovesOnlyItsOwnFiles() throws Exception {
    Path kept = Files.writeString(directory.resolve("large"), "kept");
    Map<String, Double> figures = new HashMap<>();
    SMALL.run(directory, (name, value, _) -> figures.put(name, value));
    assertThat(figures)
        .containsKeys(
            "sequential_write",
            "sequential_read",
            "random_read_4k",
            "random_write_4k",
            "create",
            "stat",
            "delete",
            "fsync_p99");
    assertThat(figures.values()).allMatch(value -> value > 0 && Double.isFinite(value));
    assertThat(directory.toFile().list()).containsExactly("large");
    assertThat(kept).hasContent("kept");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sequential_write", "random_read_4k", "create", "delete"})
  void interruptedRunLeavesNothing(String after) {
    Report interrupting =
        (name, _, _) -> {
          if (name.equals(after)) {
            Thread.currentThread().interrupt();
          }
        };
    try {
      assertThatThrownBy(() -> SMALL.run(directory, interrupting))
          .isInstanceOfAny(IOException.class, InterruptedException.class);
    } finally {
      boolean _ = Thread.interrupted();
    }
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void runThatWouldFillTheFilesystemIsRefused() {
    Benchmark huge = new Benchmark(Integer.MAX_VALUE, 1, 1, Duration.ZERO);
    assertThatThrownBy(() -> huge.run(directory, (_, _, _) -> {}))
        .hasMessageContaining("lower --size");
    assertThat(directory).isEmptyDirectory();
  }
}
