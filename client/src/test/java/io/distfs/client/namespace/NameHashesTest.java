package io.distfs.client.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.cache.Validity;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NameHashesTest {
  private static final InodeId DIRECTORY = new InodeId(2);
  private static final FileName NEW = FileName.of("new");
  private static final int PAGE = 1000;

  private long leasedNanos;
  private final NameHashes hashes =
      new NameHashes(
          new Validity() {
            @Override
            public boolean holds(InodeId inode, long sentNanos) {
              return sentNanos >= leasedNanos;
            }

            @Override
            public boolean isByLease() {
              return true;
            }
          },
          64 << 10);

  @Test
  void onlyAFinishedScanProvesAbsence() {
    fill(next(), false);
    assertThat(hashes.isAbsent(DIRECTORY, NEW)).isFalse();
    fill(next(), true);
    for (int i = 1; i <= 4 * PAGE; i++) {
      assertThat(hashes.isAbsent(DIRECTORY, FileName.of("f" + i))).isEqualTo(i > 2 * PAGE);
    }
  }

  @Test
  void entryCreatedWhileAPageIsInFlightIsNotAbsent() {
    NameHashes.Position inFlight = next();
    hashes.added(DIRECTORY, NEW);
    fill(inFlight, true);
    assertThat(hashes.isAbsent(DIRECTORY, NEW)).isFalse();
  }

  @Test
  void pageOfAnEarlierLeaseDoesNotCount() {
    NameHashes.Position inFlight = next();
    leasedNanos++;
    NameHashes.Position again = next();
    fill(inFlight, true);
    assertThat(hashes.isAbsent(DIRECTORY, NEW)).isFalse();
    fill(again, true);
    assertThat(hashes.isAbsent(DIRECTORY, NEW)).isTrue();
    leasedNanos++;
    assertThat(hashes.isAbsent(DIRECTORY, NEW)).isFalse();
  }

  @Test
  void directoryBeyondTheLimitIsGivenUp() {
    for (int page = 1; page <= 13; page++) {
      fill(next(), page == 13);
    }
    assertThat(hashes.isAbsent(DIRECTORY, FileName.of("f1"))).isFalse();
    assertThat(missFourTimes()).isEmpty();
  }

  private NameHashes.Position next() {
    List<NameHashes.Position> pages = missFourTimes();
    assertThat(pages).hasSize(1);
    return pages.getFirst();
  }

  private List<NameHashes.Position> missFourTimes() {
    return IntStream.range(0, 4)
        .boxed()
        .flatMap(_ -> Stream.ofNullable(hashes.missed(DIRECTORY, true, leasedNanos)))
        .toList();
  }

  private void fill(NameHashes.Position position, boolean isLast) {
    Timestamp at = Timestamp.EPOCH;
    Attributes directory =
        new Attributes(
            DIRECTORY,
            040755,
            2,
            0,
            0,
            0,
            0,
            Attributes.Content.NONE,
            new Attributes.Times(at, at, at, at),
            1);
    List<DirectoryEntry> entries =
        LongStream.rangeClosed(position.cookie() + 1, position.cookie() + PAGE)
            .mapToObj(
                i ->
                    new DirectoryEntry(
                        FileName.of("f" + i), i, new InodeId(i), FileType.REGULAR, null))
            .toList();
    hashes.fill(position, new Answer.Listing(directory, InodeId.ROOT, entries, isLast));
  }
}
