package io.distfs.shared.maintenance;

import io.distfs.shared.id.BlockId;
import java.util.List;

/**
 * How far one server's scrub is.
 *
 * @param secondsLeft negative if unknown
 * @param damaged replicas found damaged or missing
 * @param repaired those of them that are intact again, or no longer needed
 * @param lost the first blocks that no combination of replicas restores
 * @param failure why another replica could not be restored; empty if there is none
 */
public record ScrubReport(
    boolean finished,
    long bytesRead,
    long bytesLeft,
    long secondsLeft,
    long damaged,
    long repaired,
    List<BlockId> lost,
    String failure) {
  /** Most lost blocks in one report. */
  public static final int LOST_MAX = 4096;

  /** No pass is under way. */
  public static final ScrubReport IDLE = new ScrubReport(true, 0, 0, -1, 0, 0, List.of(), "");

  /** The requested pass has not begun. */
  public static final ScrubReport QUEUED = new ScrubReport(false, 0, 0, -1, 0, 0, List.of(), "");

  public ScrubReport {
    lost = List.copyOf(lost);
  }
}
