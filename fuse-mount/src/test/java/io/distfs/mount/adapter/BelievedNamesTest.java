package io.distfs.mount.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.FileType;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BelievedNamesTest {
  private static final Duration TIMEOUT = Duration.ofMillis(10);

  @Test
  void onlyFoldersAreBelievedOnceLocksAreUsed() {
    BelievedNames names = new BelievedNames(TIMEOUT);
    assertThat(names.isAbsenceBelieved()).isTrue();
    assertThat(names.isBelieved(FileType.REGULAR)).isTrue();
    names.lockWanted();
    assertThat(names.isAbsenceBelieved()).isFalse();
    assertThat(names.isBelieved(FileType.REGULAR)).isFalse();
    assertThat(names.isBelieved(FileType.DIRECTORY)).isTrue();
  }

  @Test
  void theFirstLockWaitsUntilTheKernelHasForgottenTheRest() {
    long begun = System.nanoTime();
    BelievedNames names = new BelievedNames(TIMEOUT);
    names.lockWanted();
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(TIMEOUT);
  }

  @Test
  void aMountThatIsAloneBelievesOn() {
    BelievedNames alone = new BelievedNames(Duration.ofHours(1));
    alone.lockWanted();
    assertThat(alone.isBelieved(FileType.REGULAR)).isTrue();
  }
}
