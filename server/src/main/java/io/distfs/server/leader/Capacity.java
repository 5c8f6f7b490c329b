package io.distfs.server.leader;

import io.distfs.rules.row.ServerStates;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The servers that can take new blocks now, and their free space. Immutable.
 *
 * @param usable the latest reports of those servers
 */
public record Capacity(ClusterMap map, List<ServerReport> usable) {
  /** Space is low when a server has less than this part free. */
  private static final int LOW_PART = 10;

  static Capacity of(ClusterMap map, ServerStates states, List<ClusterState.Member> members) {
    return new Capacity(
        map,
        members.stream()
            .filter(ClusterState.Member::alive)
            .map(ClusterState.Member::report)
            .filter(
                report ->
                    !report.opening()
                        && map.server(report.server()) != null
                        && states.of(report.server()).acceptsBlocks())
            .toList());
  }

  /** Their IDs. */
  public List<ServerId> servers() {
    return usable.stream().map(ServerReport::server).toList();
  }

  /** Those with so many bytes free, in a random order that favours them by their free space. */
  public List<ServerId> shuffled(long bytes, RandomGenerator random) {
    return usable.stream()
        .filter(report -> free(report) >= bytes && !report.diskFull())
        .map(report -> Map.entry(report.server(), random.nextExponential() / free(report)))
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Whether a server has less than a tenth of its space free. */
  public boolean isLow() {
    return headroomBytes() < 0;
  }

  /** What every server can take before space is low. */
  public long headroomBytes() {
    return usable.stream()
        .mapToLong(report -> free(report) - report.totalBytes() / LOW_PART)
        .min()
        .orElse(0);
  }

  /** Replicas that a new block must have: all, or when space is low as many as a write needs. */
  public int replicasNeeded() {
    return isLow() ? wanted() / 2 + 1 : wanted();
  }

  /**
   * Where a new block goes.
   *
   * @throws FsException EHOSTDOWN or ENOSPC if too few servers can take it
   */
  public List<ServerId> holders(Ring ring, BlockId block, long bytes) {
    if (usable.size() < replicasNeeded()) {
      throw new FsException(
          Errno.EHOSTDOWN,
          "new blocks need %d servers, but %d are in service; see 'distfs servers'"
              .formatted(replicasNeeded(), usable.size()));
    }
    List<ServerId> roomy =
        usable.stream().filter(report -> free(report) >= bytes).map(ServerReport::server).toList();
    if (roomy.size() < replicasNeeded()) {
      throw new FsException(
          Errno.ENOSPC,
          "no space for a new block of " + bytes + " bytes; delete files or add capacity");
    }
    return ring.replicas(block, Math.min(wanted(), roomy.size()), roomy::contains);
  }

  private int wanted() {
    return Math.min(map.replicas(), map.servers().size());
  }

  private static long free(ServerReport report) {
    return report.totalBytes() - report.usedBytes();
  }
}
