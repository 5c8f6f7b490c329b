package io.distfs.integration.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.vfs.Vfs;
import io.distfs.integration.harness.EmbeddedSystem;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.kernel.VfsKernel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client and a server alone, without FUSE, beside ext4, by random system calls. */
class VfsFuzzIT {
  private static final int MEBIBYTES = 512;
  private static final int SEQUENCES = 24;
  private static final int LONG_RUN_SEQUENCES = 2000;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void fixedAndFreshSeedsAgreeWithExt4(boolean writesBehind) throws InterruptedException {
    assertThat(agrees(writesBehind, SEQUENCES, Counts.Minimum.SHORT_RUN))
        .as("calls made too seldom")
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("full")
  void manyMoreSeedsAgreeWithExt4(boolean writesBehind) throws InterruptedException {
    assertThat(agrees(writesBehind, LONG_RUN_SEQUENCES, Counts.Minimum.LONG_RUN))
        .as("calls made too seldom")
        .isEmpty();
  }

  private List<String> agrees(boolean writesBehind, int sequences, Counts.Minimum minimum)
      throws InterruptedException {
    try (LoopDevice ext4 = LoopDevice.ext4(folder.resolve("ext4"), MEBIBYTES);
        EmbeddedSystem system = EmbeddedSystem.start(folder)) {
      // A time of access is coarser on ext4 than the other times, which relatime compares it with.
      ext4.remountWith("noatime");
      Vfs vfs =
          writesBehind
              ? system.connectLikeAMount(AccessTimePolicy.NONE)
              : system.connect(AccessTimePolicy.NONE);
      try {
        return OwnThread.run(() -> compare(ext4.mountPoint(), vfs, sequences, minimum));
      } finally {
        EmbeddedSystem.end(vfs);
      }
    }
  }

  private static List<String> compare(Path judge, Vfs vfs, int sequences, Counts.Minimum minimum) {
    Differential.Subject subject = new Differential.Subject("", new VfsKernel(vfs).newProcess());
    Choice choice = Choice.all().withoutLocks().withoutPages();
    return new Differential(judge, subject, choice).run(sequences, minimum);
  }
}
