package io.distfs.backup.schedule;

import static io.distfs.shared.store.BackupNote.Fact.DAMAGED;
import static io.distfs.shared.store.BackupNote.Fact.FINISHED;
import static io.distfs.shared.store.BackupNote.Fact.PARTIAL;
import static io.distfs.shared.store.BackupNote.Fact.SCHEDULED;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.setting.SnapshotSchedule;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackupRetentionTest {
  private static final Instant START = Instant.parse("2030-03-04T00:00:10Z");
  private static final SnapshotSchedule TWO_DAYS =
      new SnapshotSchedule(0).with(SnapshotSchedule.Period.DAILY, 2);

  private final List<BackupNote> notes = new ArrayList<>();

  private BackupId add(int hours, BackupNote.Fact... facts) {
    notes.add(new BackupNote(new BackupId(at(hours).getEpochSecond(), 0), Set.of(facts), 0, 0));
    return notes.getLast().id();
  }

  private BackupId complete(int hours) {
    return add(hours, SCHEDULED, FINISHED);
  }

  private static Instant at(int hours) {
    return START.plus(Duration.ofHours(hours));
  }

  private BackupRetention now(int hours) {
    return new BackupRetention(TWO_DAYS, notes, at(hours));
  }

  @Test
  void aManualBackupNeitherExpiresNorTakesAPlace() {
    add(0, FINISHED);
    BackupId oldest = complete(24);
    complete(48);
    complete(72);
    add(96, FINISHED);

    assertThat(now(97).expired()).containsExactly(oldest);
    assertThat(now(97).isDue()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"PARTIAL", "DAMAGED"})
  void anIncompleteBackupExpiresNoOlderOneAndStaysAsLongAsAnyOther(BackupNote.Fact flaw) {
    BackupId first = complete(0);
    BackupId second = add(24, SCHEDULED, FINISHED, flaw);
    add(48, SCHEDULED, FINISHED, flaw);
    BackupId fourth = add(72, SCHEDULED, FINISHED, flaw);
    assertThat(now(73).expired()).isEmpty();
    assertThat(now(73).lastComplete()).contains(at(0));

    complete(74);
    assertThat(now(75).expired()).isEmpty();
    complete(96);
    assertThat(now(97).expired()).contains(first, second).doesNotContain(fourth);
  }

  @Test
  void aDamagedBackupIsReplacedOnceInItsPeriod() {
    add(0, SCHEDULED, FINISHED, DAMAGED);
    assertThat(now(1).isDue()).isTrue();

    add(1, SCHEDULED, FINISHED, DAMAGED);
    assertThat(now(2).isDue()).isFalse();
  }

  @Test
  void theLastCompleteBackupStaysWhateverTheClockSays() {
    Random random = new Random(1);
    for (int step = 0; step < 2000; step++) {
      int hours = random.nextInt(-2000, 2000);
      if (now(hours).isDue()) {
        add(
            hours,
            random.nextBoolean()
                ? new BackupNote.Fact[] {SCHEDULED, FINISHED}
                : new BackupNote.Fact[] {SCHEDULED, FINISHED, PARTIAL});
      }
      Optional<Instant> last = now(hours).lastComplete();
      List<BackupId> expired = now(hours).expired();
      notes.removeIf(note -> expired.contains(note.id()));

      assertThat(now(hours).lastComplete()).isEqualTo(last);
      assertThat(expired).allMatch(id -> id.seconds() < last.orElseThrow().getEpochSecond());
    }
  }
}
