package io.distfs.shared.maintenance;

/**
 * Starts a pass on a server, or polls it if the server knows its ID.
 *
 * @param appliedIndex how far the server must have applied the log, or it would skip recent blocks
 */
public record ScrubRequest(long id, long appliedIndex) {
  /** Starts nothing, and asks for the pass that is under way. */
  public static final ScrubRequest CURRENT = new ScrubRequest(0, 0);
}
