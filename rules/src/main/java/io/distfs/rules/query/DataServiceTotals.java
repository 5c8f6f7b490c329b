package io.distfs.rules.query;

import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.SavingsRow;
import io.distfs.rules.row.SnapshotCounters;
import io.distfs.shared.message.Answer;
import io.distfs.shared.setting.Quota;
import java.util.List;

/**
 * Totals of snapshots, quotas and saved space, for monitoring. Immutable.
 *
 * @param quotas the first {@link #QUOTAS_MAX}
 */
public record DataServiceTotals(
    long snapshots, long snapshotsDeleting, Answer.Savings savings, List<Quota> quotas) {
  private static final int QUOTAS_MAX = 4_096;

  /** Reads them from one view of the state. */
  public static DataServiceTotals read(MetaReader reader) {
    SnapshotCounters snapshots = SnapshotCounters.read(reader);
    return new DataServiceTotals(
        snapshots.live(),
        snapshots.deleting(),
        SavingsRow.read(reader),
        new StoredUsage(reader).quotasFrom(Keys.FIRST, QUOTAS_MAX));
  }
}
