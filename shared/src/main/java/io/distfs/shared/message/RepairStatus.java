package io.distfs.shared.message;

import io.distfs.shared.Supported;

/**
 * How far the repair of lacking copies is, as the leader knows it.
 *
 * @param withoutCopy blocks of which no server of the cluster has a copy
 * @param withOneCopy blocks with one copy where several are wanted
 * @param withFewerCopies blocks with several copies, but fewer than wanted
 * @param bytesToCopy until every block has all it wants
 * @param bytesPerSecond at which copies are made now; 0 if none are
 */
@Supported
public record RepairStatus(
    long withoutCopy,
    long withOneCopy,
    long withFewerCopies,
    long bytesToCopy,
    long bytesPerSecond) {
  /** Whether every block has as many copies as it wants. */
  public boolean isWhole() {
    return withoutCopy + withOneCopy + withFewerCopies == 0;
  }
}
