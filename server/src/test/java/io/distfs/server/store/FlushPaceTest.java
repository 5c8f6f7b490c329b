package io.distfs.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** When memtables of 128 MiB are written out before they are full. */
class FlushPaceTest {
  private final FlushPace pace = new FlushPace(128 << 20);

  private List<Boolean> dueAt(long... mebibytes) {
    return LongStream.of(mebibytes).mapToObj(each -> pace.isDue(each << 20)).toList();
  }

  @Test
  void notDuringABurstButInThePauseAfterIt() {
    assertThat(dueAt(10, 20, 30, 30)).containsExactly(false, false, false, true);
  }

  @Test
  void notForLittle() {
    assertThat(dueAt(15, 15, 15)).containsOnly(false);
  }

  @Test
  void aFlushThatHasEndedIsNoPause() {
    assertThat(dueAt(120, 20, 30)).containsOnly(false);
  }
}
