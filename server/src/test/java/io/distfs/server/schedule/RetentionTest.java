package io.distfs.server.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.setting.SnapshotSchedule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which scheduled snapshots are taken and kept. */
class RetentionTest {
  private static final SnapshotSchedule HOURLY =
      new SnapshotSchedule(0).with(SnapshotSchedule.Period.HOURLY, 2);

  private final List<FileName> names = new ArrayList<>(List.of(FileName.of("manual")));

  private void round(SnapshotSchedule schedule, Instant now) {
    if (new Retention(schedule, names, now).isDue()) {
      names.add(Retention.nameAt(now));
    }
    names.removeAll(new Retention(schedule, names, now).expired());
  }

  private void rounds(String... times) {
    Stream.of(times).map(Instant::parse).forEach(now -> round(HOURLY, now));
  }

  @Test
  void firstSnapshotOfEachRecentPeriodIsKept() {
    SnapshotSchedule all =
        HOURLY
            .with(SnapshotSchedule.Period.DAILY, 2)
            .with(SnapshotSchedule.Period.WEEKLY, 2)
            .with(SnapshotSchedule.Period.MONTHLY, 2);
    Stream.iterate(
            Instant.parse("2026-10-20T00:00:07Z"),
            Instant.parse("2026-12-23T13:45:00Z")::isAfter,
            now -> now.plusSeconds(1800))
        .forEach(now -> round(all, now));
    assertThat(names)
        .map(FileName::toString)
        .containsExactly(
            "manual",
            "auto-2026-11-01_00.00.00",
            "auto-2026-12-01_00.00.00",
            "auto-2026-12-14_00.00.00",
            "auto-2026-12-21_00.00.00",
            "auto-2026-12-22_00.00.00",
            "auto-2026-12-23_00.00.00",
            "auto-2026-12-23_12.00.00",
            "auto-2026-12-23_13.00.00");
  }

  @Test
  void outageExpiresNoMoreThanOnePeriodWould() {
    rounds("2026-01-01T01:00:00Z", "2026-01-01T02:00:00Z", "2026-06-01T09:41:00Z");
    assertThat(names)
        .map(FileName::toString)
        .containsExactly("manual", "auto-2026-01-01_02.00.00", "auto-2026-06-01_09.41.00");
  }

  @Test
  void snapshotsOfAClockThatWasAheadNeitherStopNorExpireNewOnes() {
    rounds(
        "2040-01-01T01:00:00Z",
        "2040-01-01T02:00:00Z",
        "2026-01-01T01:00:00Z",
        "2026-01-01T02:00:00Z");
    assertThat(names).hasSize(5);
  }
}
