package io.distfs.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation")
class FollowedDirectoriesTest {
  private static final InodeId DIRECTORY = new InodeId(7);

  /** The lease counts for what was asked from then on. */
  private long leasedNanos;

  private final FollowedDirectories directories =
      new FollowedDirectories((_, askedNanos) -> askedNanos >= leasedNanos);

  @BeforeEach
  void follow() {
    miss(10);
  }

  private void miss(int names) {
    for (int i = 0; i < names; i++) {
      directories.missed(DIRECTORY);
    }
  }

  private FollowedDirectories.Place next() {
    return Objects.requireNonNull(directories.next(DIRECTORY));
  }

  private void list(FollowedDirectories.Place from, boolean isLast, String... names) {
    List<DirectoryEntry> entries = new ArrayList<>();
    for (String name : names) {
      long cookie = from.cookie() + entries.size() + 1;
      entries.add(
          new DirectoryEntry(FileName.of(name), cookie, new InodeId(9), FileType.REGULAR, null));
    }
    Timestamp at = Timestamp.EPOCH;
    Attributes.Times times = new Attributes.Times(at, at, at, at);
    Attributes own =
        new Attributes(DIRECTORY, 0040755, 2, 0, 0, 0, 0, Attributes.Content.NONE, times, 1);
    directories.listed(from, new Answer.Listing(own, InodeId.ROOT, entries, isLast), leasedNanos);
  }

  private boolean isAbsent(String name) {
    return directories.isAbsent(DIRECTORY, FileName.of(name));
  }

  @Test
  void nothingIsFreeBeforeTheLastPage() {
    assertThat(isAbsent("c")).isFalse();
    list(next(), false, "a");
    assertThat(isAbsent("c")).isFalse();
    list(next(), true, "b");
    assertThat(List.of("a", "b", "c")).filteredOn(this::isAbsent).containsExactly("c");
  }

  @Test
  void aNewLeaseTakesTheNamesThatHaveComeSince() {
    list(next(), true, "a", "b");
    leasedNanos++;
    assertThat(isAbsent("d")).isFalse();
    FollowedDirectories.Place behind = next();
    assertThat(behind.cookie()).isEqualTo(2);
    list(behind, true, "c");
    assertThat(List.of("a", "b", "c", "d")).filteredOn(this::isAbsent).containsExactly("d");
  }

  @Test
  void theNextNamesAreAskedForAheadOnlyWhileTwoTakeTurns() {
    for (int round = 0; round < 4; round++) {
      assertThat(directories.nextIfTakingTurns(DIRECTORY)).isNull();
      list(next(), true, "own" + round, "other" + round);
    }
    assertThat(Objects.requireNonNull(directories.nextIfTakingTurns(DIRECTORY)).cookie())
        .isEqualTo(8);
    miss(10);
    list(next(), true, "own", "other", "third");
    assertThat(directories.nextIfTakingTurns(DIRECTORY)).isNull();
  }

  @Test
  void anOwnNameCountsThatOvertakesAnAnswer() {
    FollowedDirectories.Place from = next();
    directories.added(DIRECTORY, FileName.of("own"));
    list(from, true, "a");
    assertThat(isAbsent("own")).isFalse();
  }

  @Test
  void aLateAnswerIsNothingToWhatWasBegunAnew() {
    list(next(), true, "a");
    FollowedDirectories.Place late = next();
    directories.forget(DIRECTORY);
    miss(10);
    assertThat(next().cookie()).isZero();
    list(late, true, "b");
    assertThat(isAbsent("a")).isFalse();
  }

  @Test
  void whoOnlyLooksAtTheDirectoryAsksForNoNamesForLong() {
    assertThat(IntStream.range(0, 100).filter(_ -> directories.next(DIRECTORY) != null))
        .hasSizeLessThan(10);
  }

  @Test
  void whereNoNameStaysNoneIsAskedForForAWhile() {
    for (int page = 0; page < 3; page++) {
      list(next(), true);
    }
    miss(200);
    assertThat(directories.next(DIRECTORY)).isNull();
    miss(100);
    assertThat(directories.next(DIRECTORY)).isNotNull();
  }

  @Test
  void directoriesAreBounded() {
    for (int i = 0; i < FollowedDirectories.DIRECTORIES_MAX; i++) {
      directories.missed(new InodeId(100 + i));
    }
    assertThat(directories.next(DIRECTORY)).isNull();
  }

  @Test
  void aDirectoryOfTooManyNamesIsBegunAnew() {
    IntStream numbers = IntStream.rangeClosed(0, FollowedDirectories.NAMES_MAX);
    list(next(), true, numbers.mapToObj(Integer::toString).toArray(String[]::new));
    miss(10);
    assertThat(next().cookie()).isZero();
  }
}
