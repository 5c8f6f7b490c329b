package io.distfs.shared.setting;

import java.util.Locale;
import java.util.Objects;

/**
 * How many scheduled snapshots to keep for each period.
 *
 * @param packed 12 bits for each period, minutely lowest
 */
public record SnapshotSchedule(long packed) {
  /** The most snapshots of one period. */
  public static final int COUNT_MAX = 4095;

  static final long PACKED_MAX = (1L << 60) - 1;

  /** For a directory that sets {@code backup} alone. */
  public static final SnapshotSchedule BACKUP_DEFAULT =
      new SnapshotSchedule(0).with(Period.DAILY, 7).with(Period.WEEKLY, 4).with(Period.MONTHLY, 12);

  /** Shortest first. */
  public enum Period {
    MINUTELY(0),
    HOURLY(12),
    DAILY(24),
    WEEKLY(36),
    MONTHLY(48);

    private final int shift;

    Period(int shift) {
      this.shift = shift;
    }

    /** The name on the command line. */
    public String key() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** How many to keep of this period; 0 if it is not scheduled. */
  public int count(Period period) {
    return (int) (packed >> period.shift) & COUNT_MAX;
  }

  /** This schedule with another count, 0 to {@link #COUNT_MAX}, for one period. */
  public SnapshotSchedule with(Period period, int count) {
    Objects.checkIndex(count, COUNT_MAX + 1);
    return new SnapshotSchedule(packed + ((long) (count - count(period)) << period.shift));
  }
}
