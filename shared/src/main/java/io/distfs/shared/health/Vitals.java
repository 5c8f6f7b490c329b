package io.distfs.shared.health;

import io.distfs.shared.maintenance.Activity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a server knows of its own health. Immutable.
 *
 * @param clockMillis its Unix time
 * @param diskErrors since its start; 0 once the last one is an hour old
 * @param disks empty unless requested
 * @param metadataDisk null unless requested
 * @param times of its disks; sent only with {@code metadataDisk}
 * @param taskProblems its background tasks that are blocked or failing; empty unless requested
 */
public record Vitals(
    long clockMillis,
    long diskErrors,
    boolean isDiskSlow,
    boolean isScrubOverdue,
    List<DiskStatus> disks,
    @Nullable MetadataDisk metadataDisk,
    List<OperationTimes> times,
    List<Activity> taskProblems) {
  /** Without disks. */
  public Vitals(long clockMillis, long diskErrors, boolean isDiskSlow, boolean isScrubOverdue) {
    this(
        clockMillis, diskErrors, isDiskSlow, isScrubOverdue, List.of(), null, List.of(), List.of());
  }

  /** The same with these disks. */
  public Vitals withDisks(List<DiskStatus> own) {
    return new Vitals(
        clockMillis,
        diskErrors,
        isDiskSlow,
        isScrubOverdue,
        own,
        metadataDisk,
        times,
        taskProblems);
  }

  /** The same with this disk of the data directory. */
  public Vitals withMetadataDisk(@Nullable MetadataDisk own) {
    return new Vitals(
        clockMillis, diskErrors, isDiskSlow, isScrubOverdue, disks, own, times, taskProblems);
  }

  /** The same with these times. */
  public Vitals withTimes(List<OperationTimes> own) {
    return new Vitals(
        clockMillis,
        diskErrors,
        isDiskSlow,
        isScrubOverdue,
        disks,
        metadataDisk,
        own,
        taskProblems);
  }

  /** The same with these problems of tasks. */
  public Vitals withTaskProblems(List<Activity> own) {
    return new Vitals(
        clockMillis, diskErrors, isDiskSlow, isScrubOverdue, disks, metadataDisk, times, own);
  }
}
