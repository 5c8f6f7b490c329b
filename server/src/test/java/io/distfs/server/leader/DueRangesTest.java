package io.distfs.server.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.FileRange;
import io.distfs.shared.id.InodeId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class DueRangesTest {
  private final DueRanges ranges = new DueRanges();

  @Test
  void touchingRangesMergeWithTheEarlierTime() {
    InodeId file = new InodeId(7);
    ranges.add(FileRange.of(file, 0, 10), 5);
    ranges.add(FileRange.of(file, 20, 30), 3);
    ranges.add(FileRange.of(file, 40, 50), 9);
    ranges.add(FileRange.of(file, 10, 20), 8);

    assertThat(ranges.take(3)).containsExactly(FileRange.of(file, 0, 30));
    assertThat(ranges.delay(3)).hasValue(6);
  }

  @Test
  void overflowMergesNeighboursAndDelaysNothing() {
    int count = 3 * DueRanges.RANGES_MAX;
    ranges.add(FileRange.of(new InodeId(1L << 40)), 0);
    for (int inode = 0; inode < count; inode++) {
      ranges.add(FileRange.of(new InodeId(inode)), inode % 2);
    }

    List<FileRange> due = ranges.take(0);
    assertThat(due.size() + ranges.takeAll().size()).isLessThanOrEqualTo(DueRanges.RANGES_MAX);
    assertThat(due.getLast().isOneFile()).isTrue();
    assertThat(
            due.stream()
                .flatMapToLong(
                    range -> LongStream.rangeClosed(range.from().inode(), range.to().inode()))
                .filter(inode -> inode % 2 == 0)
                .count())
        .isEqualTo(count / 2 + 1);
  }
}
