package io.distfs.integration.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mount by each adapter beside ext4, by random system calls. */
class MountFuzzIT {
  private static final int MEBIBYTES = 512;
  private static final int SEQUENCES = 24;
  private static final int LONG_RUN_SEQUENCES = 2000;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  void fixedAndFreshSeedsAgreeWithExt4(String adapter) throws InterruptedException {
    assertThat(agrees(adapter, SEQUENCES, Counts.Minimum.SHORT_RUN))
        .as("calls made too seldom")
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  @Tag("full")
  void manyMoreSeedsAgreeWithExt4(String adapter) throws InterruptedException {
    assertThat(agrees(adapter, LONG_RUN_SEQUENCES, Counts.Minimum.LONG_RUN))
        .as("calls made too seldom")
        .isEmpty();
  }

  private List<String> agrees(String adapter, int sequences, Counts.Minimum minimum)
      throws InterruptedException {
    try (LoopDevice ext4 = LoopDevice.ext4(folder.resolve("ext4"), MEBIBYTES);
        TestMount mount = TestMount.embedded(folder, "--adapter", adapter, "-o", "noatime")) {
      // What the page cache answers moves no time of access on DistFS
      // (docs/reference/posix.md#attributes).
      ext4.remountWith("noatime");
      return OwnThread.run(
          () ->
              new Differential(
                      ext4.mountPoint(),
                      Differential.Subject.mounted(mount.point()),
                      Choice.of(adapter))
                  .run(sequences, minimum));
    }
  }
}
