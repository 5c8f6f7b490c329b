package io.distfs.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a disk records of the metadata, and which histories cover that. */
final class ProgressMarkTest {
  private static final UUID SERVER = new UUID(1, 2);
  private static final String GOLDEN =
      "444953544653504d01000000010000000000000002000000000000000300000000000000"
          + "040000000000000005000000000000000600000000000000070000000000000088c950dd";

  private static ProgressMark mark(RunHistory history, long index) {
    return new ProgressMark(SERVER, history.runs().getLast().id(), index, 0, 0);
  }

  @Test
  void goldenSampleIsReadAndAnyDamageVoidsIt() {
    byte[] bytes = HexFormat.of().parseHex(GOLDEN);
    ProgressMark mark = new ProgressMark(SERVER, new RunHistory.RunId(3, 4), 5, 6, 7);
    assertThat(ProgressMark.decode(bytes)).isEqualTo(mark);
    assertThat(mark.encode()).isEqualTo(bytes);
    for (int i = 0; i < bytes.length; i++) {
      byte[] damaged = bytes.clone();
      damaged[i] ^= 1;
      assertThat(ProgressMark.decode(damaged)).isNull();
      assertThat(ProgressMark.decode(Arrays.copyOf(bytes, i))).isNull();
    }
  }

  @Test
  void imageOfARunningServerNeverCoversTheRestOfThatRun() {
    RunHistory image = RunHistory.EMPTY.begin(1, 0);
    assertThat(image.covers(mark(image, 10), 10)).isTrue();
    assertThat(image.covers(mark(image, 11), 10)).isFalse();
    assertThat(image.begin(2, 10).begin(3, 500).covers(mark(image, 11), 500)).isFalse();
  }

  @Test
  void acceptingCoversAbsentDisksButNoLaterRun() {
    RunHistory image = RunHistory.EMPTY.begin(1, 0);
    RunHistory accepted = image.accepting(List.of());
    assertThat(accepted.covers(mark(image.begin(2, 5).begin(3, 9), 20), 0)).isTrue();
    assertThat(accepted.covers(mark(accepted.begin(4, 0), 1), 20)).isFalse();
  }

  @Test
  void historyIsBoundedAndStillCoversItsOldestRun() {
    RunHistory first = RunHistory.EMPTY.begin(0, 0);
    RunHistory history = first;
    for (int i = 1; i < 2 * RunHistory.RUNS_MAX; i++) {
      history = history.begin(i, 10);
      assertThat(history.covers(mark(first, 10), 10)).isTrue();
    }
    assertThat(history.runs()).hasSize(RunHistory.RUNS_MAX);
  }

  @Test
  void diskOfALostRunThatIsMountedLateIsNotUsed(@TempDir Path folder) throws IOException {
    Path disk = folder.resolve("disk");
    try (TestDisks disks = new TestDisks(folder.resolve("data"))) {
      disks.configure(disk);
      Path away = Files.move(disk, folder.resolve("away"));
      disks.awaitState(disk, "missing");
      new ProgressMark(disks.server, new RunHistory.RunId(7, 7), 0, 0, 0)
          .write(away.resolve("blocks"));

      Files.move(away, disk);
      disks.tickUntil(() -> disks.status(disk).orElseThrow().detail().contains("rolled back"));
      assertThat(disks.array.disks().open()).isEmpty();
    }
  }

  @Test
  void grantIsRecordedBeforeItsFirstBlockIsStored(@TempDir Path folder) throws IOException {
    try (TestDisks disks = new TestDisks(folder.resolve("data"))) {
      for (int block = 1; block < 40; block += 10) {
        disks.nextBlock = block + 10L;
        disks.write(block, block);
        assertThat(ProgressMark.read(disks.data.resolve("blocks")))
            .extracting(ProgressMark::nextBlock)
            .isEqualTo(block + 10L);
      }
    }
  }
}
