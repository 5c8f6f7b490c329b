package io.distfs.mount.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.pagecache.ShortReads.Origin;
import io.distfs.shared.libc.RawFile;
import org.junit.jupiter.api.Test;

/** Which reads may have replaced the pages of a write. */
class PageFillsTest {
  private static final int PAGE = RawFile.pageBytes();
  private static final Origin WRITER = new Origin(1, 0);
  private static final Origin OTHER = new Origin(2, 0);

  private final PageFills fills = new PageFills();

  private void readFirstPage(Origin reader) {
    fills.begin(reader, 0, PAGE).close();
  }

  @Test
  void anotherThreadsReadCountsForTheNextWriteOnly() {
    readFirstPage(OTHER);

    assertThat(fills.stored(WRITER, 10, 20)).isTrue();
    assertThat(fills.stored(WRITER, 10, 20)).isFalse();
  }

  @Test
  void theWritersReadDoesNotHideAnotherThreads() {
    readFirstPage(OTHER);
    readFirstPage(WRITER);

    assertThat(fills.stored(WRITER, 10, 20)).isTrue();
  }

  @Test
  void threadsOfAnotherPidNamespaceCountAsDifferent() {
    Origin unknown = new Origin(0, 0);
    readFirstPage(unknown);

    assertThat(fills.stored(unknown, 10, 20)).isTrue();
  }

  @Test
  void ownOldAndDistantReadsDoNotCount() {
    readFirstPage(WRITER);
    assertThat(fills.stored(WRITER, 10, 20)).isFalse();
    readFirstPage(OTHER);
    assertThat(fills.stored(new Origin(1, 2_000_000_000), 10, 20)).isFalse();
    readFirstPage(OTHER);
    assertThat(fills.stored(WRITER, PAGE, PAGE + 1)).isFalse();
  }

  @Test
  void aReadInFlightFetchesItsBytesAgainAfterAnOverlappingWrite() {
    try (PageFills.Fill overlapping = fills.begin(OTHER, 0, PAGE);
        PageFills.Fill next = fills.begin(OTHER, PAGE, 2L * PAGE)) {
      assertThat(fills.stored(WRITER, 10, PAGE)).isTrue();

      assertThat(overlapping.isOverwritten()).isTrue();
      assertThat(next.isOverwritten()).isFalse();
      overlapping.restart();
      assertThat(overlapping.isOverwritten()).isFalse();
      assertThat(fills.isFilling(0)).isTrue();
    }
    assertThat(fills.isFilling(0)).isFalse();
  }
}
