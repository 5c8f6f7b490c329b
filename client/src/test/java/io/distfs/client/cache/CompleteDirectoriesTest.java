package io.distfs.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.cache.CompleteDirectories.Absence;
import io.distfs.client.fake.FakeClock;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CompleteDirectoriesTest {
  private static final InodeId DIRECTORY = new InodeId(7);
  private static final FileName NAME = FileName.of("x");
  private static final int NAMES_TOTAL_MAX = 1 << 18;
  private static final long BYTES_MAX = NAMES_TOTAL_MAX * (CompleteDirectories.ENTRY_BYTES + 6L);
  private final FakeClock clock = new FakeClock();
  private final CompleteDirectories directories =
      new CompleteDirectories(Validity.ofNanos(clock, 1_000_000_000L), BYTES_MAX);

  @BeforeEach
  void make() {
    directories.made(version(1), InodeId.ROOT, clock.nanos());
  }

  @Test
  void ownChangesProveThatNobodyElseWasThere() {
    for (int i = 2; i < 100; i++) {
      FileName name = FileName.of("f" + i);
      assertThat(directories.absence(DIRECTORY, name)).isEqualTo(Absence.CERTAIN);
      directories.added(DIRECTORY, name, new InodeId(8), FileType.REGULAR, false);
      directories.changed(version(i), clock.nanos());
      assertThat(directories.absence(DIRECTORY, name)).isEqualTo(Absence.UNKNOWN);
      clock.advance(Duration.ofMillis(900));
    }
  }

  @Test
  void knowledgeEndsAfterASecondWithoutProof() {
    clock.advance(Duration.ofMillis(1001));
    assertThat(directories.absence(DIRECTORY, NAME)).isEqualTo(Absence.OUTDATED);
  }

  @Test
  void anotherClientsChangeIsAGapThatProvesNothing() {
    clock.advance(Duration.ofMillis(600));
    directories.changed(version(3), clock.nanos());
    clock.advance(Duration.ofMillis(600));
    assertThat(directories.absence(DIRECTORY, NAME)).isEqualTo(Absence.OUTDATED);
  }

  @Test
  void outcomesMayOvertakeEachOther() {
    clock.advance(Duration.ofMillis(600));
    directories.changed(version(3), clock.nanos());
    directories.changed(version(2), clock.nanos());
    clock.advance(Duration.ofMillis(600));
    assertThat(directories.absence(DIRECTORY, NAME)).isEqualTo(Absence.CERTAIN);
  }

  @Test
  void theVersionTellsWhetherOldKnowledgeStillHolds() {
    clock.advance(Duration.ofMillis(1001));
    assertThat(directories.isStillAbsent(version(1), NAME, clock.nanos())).isTrue();
    assertThat(directories.absence(DIRECTORY, NAME)).isEqualTo(Absence.CERTAIN);
    clock.advance(Duration.ofMillis(1001));
    assertThat(directories.isStillAbsent(version(2), NAME, clock.nanos())).isFalse();
    assertThat(directories.absence(DIRECTORY, NAME)).isEqualTo(Absence.UNKNOWN);
  }

  @Test
  void namesOfAllDirectoriesTogetherAreBounded() {
    int each = CompleteDirectories.NAMES_MAX - 1;
    int kept = NAMES_TOTAL_MAX / each;
    for (int i = 1; i <= 2 * kept; i++) {
      fill(new InodeId(100 + i), each);
    }
    for (int i = 1; i <= 2 * kept; i++) {
      assertThat(directories.absence(new InodeId(100 + i), NAME))
          .as("directory %s", i)
          .isEqualTo(i <= kept ? Absence.UNKNOWN : Absence.CERTAIN);
    }
  }

  @Test
  void namesOfForgottenDirectoriesDoNotCount() {
    int each = CompleteDirectories.NAMES_MAX - 1;
    for (int i = 0; i < 2 * NAMES_TOTAL_MAX / each; i++) {
      fill(new InodeId(100), each);
      directories.forget(new InodeId(100));
    }
    assertThat(directories.absence(DIRECTORY, NAME)).isEqualTo(Absence.CERTAIN);
  }

  private void fill(InodeId directory, int names) {
    directories.made(attributes(directory, 1), InodeId.ROOT, clock.nanos());
    for (int i = 0; i < names; i++) {
      directories.added(directory, FileName.of("f" + i), new InodeId(8), FileType.REGULAR, false);
    }
  }

  private static Attributes version(long version) {
    return attributes(DIRECTORY, version);
  }

  private static Attributes attributes(InodeId directory, long version) {
    Timestamp at = Timestamp.EPOCH;
    return new Attributes(
        directory,
        0040755,
        2,
        0,
        0,
        0,
        0,
        Attributes.Content.NONE,
        new Attributes.Times(at, at, at, at),
        version);
  }
}
