package io.distfs.shared.maintenance;

import io.distfs.shared.store.StorageUsage;
import java.util.List;

/**
 * The leader's response to {@code ACTIVITIES}.
 *
 * @param reclaimableBytes what compaction could free, of one replica; negative until measured
 */
public record MaintenanceStatus(
    List<Activity> activities, long reclaimableBytes, StorageUsage storage) {
  /** Where there is no leader, or one from before this message. */
  public static final MaintenanceStatus UNKNOWN =
      new MaintenanceStatus(List.of(), -1, StorageUsage.UNKNOWN);

  public MaintenanceStatus {
    activities = List.copyOf(activities);
  }
}
