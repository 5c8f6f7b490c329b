package io.distfs.client.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.distfs.shared.id.InodeId;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which removals count as one command's. */
class RemovalRunsTest {
  private static final InodeId DIRECTORY = new InodeId(7);
  private static final int PROCESS = 100;

  private long nanos;
  private final RemovalRuns runs = new RemovalRuns(new SplittableRandom(1), () -> nanos);

  private long remove(int count) {
    return LongStream.range(0, count)
        .map(_ -> runs.removing(DIRECTORY, PROCESS))
        .max()
        .orElseThrow();
  }

  private void list() {
    runs.listed(DIRECTORY, () -> PROCESS);
  }

  @Test
  void listingSeparatesATreeFromEarlierRemovalsOfTheSameProcess() {
    long journals = remove(5_000);
    list();
    long tree = remove(3);

    assertThat(tree).isNotEqualTo(journals).isEqualTo(runs.emptying(DIRECTORY, PROCESS));
  }

  @Test
  void otherProcessesNeitherJoinNorEndARun() {
    long first = remove(1);
    runs.listed(DIRECTORY, () -> PROCESS + 1);

    assertThat(runs.removing(DIRECTORY, PROCESS + 1)).isNotEqualTo(first);
    assertThat(runs.emptying(DIRECTORY, PROCESS + 2)).isNotEqualTo(first);
    assertThat(remove(1)).isEqualTo(first);
  }

  @Test
  void runOutlastsAListingAfterABatchAndACheckForEmptiness() {
    long run = remove(1_024);
    list();
    assertThat(remove(10)).isEqualTo(run);
    list();

    assertThat(runs.emptying(DIRECTORY, PROCESS)).isEqualTo(run);
  }

  @Test
  void laterRemovalOfTheEmptyDirectoryIsAnotherCommand() {
    long run = remove(1);
    nanos += TimeUnit.MINUTES.toNanos(1);
    list();

    assertThat(runs.emptying(DIRECTORY, PROCESS)).isNotEqualTo(run);
  }

  @Test
  void listingWithoutRemovalsDoesNotLookTheProcessUp() {
    runs.listed(DIRECTORY, () -> fail("reads /proc"));
  }

  @Test
  void aThousandJournalsAreNoBatch() {
    long journals = remove(500);
    runs.added(DIRECTORY);
    assertThat(remove(501)).isEqualTo(journals);

    list();

    assertThat(remove(1)).isNotEqualTo(journals);
  }
}
