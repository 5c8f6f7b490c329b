package io.distfs.shared.health;

import java.util.List;

/**
 * What a server knows of its own health. Immutable.
 *
 * @param clockMillis its Unix time
 * @param diskErrors since its start; 0 once the last one is an hour old
 * @param disks empty unless requested
 */
public record Vitals(
    long clockMillis,
    long diskErrors,
    boolean isDiskSlow,
    boolean isScrubOverdue,
    List<DiskStatus> disks) {
  /** Without disks. */
  public Vitals(long clockMillis, long diskErrors, boolean isDiskSlow, boolean isScrubOverdue) {
    this(clockMillis, diskErrors, isDiskSlow, isScrubOverdue, List.of());
  }

  /** The same with these disks. */
  public Vitals withDisks(List<DiskStatus> own) {
    return new Vitals(clockMillis, diskErrors, isDiskSlow, isScrubOverdue, own);
  }
}
