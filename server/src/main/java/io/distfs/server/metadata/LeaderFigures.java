package io.distfs.server.metadata;

import io.distfs.rules.query.DataServiceTotals;
import io.distfs.rules.query.Space;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.space.SpaceAdmission;

/**
 * Counts of the filesystem at one moment, as the leader knows them. Immutable.
 *
 * @param totalBytes as df shows it; 0 until the servers have reported theirs
 * @param recalls of leases in this term
 */
public record LeaderFigures(
    long totalBytes,
    long freeBytes,
    long inodes,
    long sessions,
    long staleSessions,
    long locks,
    long leases,
    long recalls,
    DataServiceTotals data) {
  /** Reads them; takes a few lookups for each session. */
  public static LeaderFigures of(
      MetadataState state, SpaceAdmission admission, long leases, long recalls) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      Space space = admission.knownSpace(snapshot);
      return new LeaderFigures(
          space.usableBytes(),
          Math.max(0, space.spareBytes() - facts.reservedBytes()),
          facts.inodes(),
          facts.sessionCount(),
          facts.staleSessions().size(),
          facts.lockCount(),
          leases,
          recalls,
          DataServiceTotals.read(snapshot));
    }
  }
}
