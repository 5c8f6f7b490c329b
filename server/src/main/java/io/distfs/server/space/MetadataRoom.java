package io.distfs.server.space;

import io.distfs.rules.query.Space;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.cluster.ServerRoles;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerReport;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether the servers have room for metadata to grow, by what they have lately reported. As long as
 * a majority of servers that live has, all goes on: one whose disk is full to the last byte stops,
 * and they do without. Thread-safe.
 */
final class MetadataRoom {
  /** What small files take of a disk, with their log, until all mounts have heard to stop. */
  private static final long UNHEARD_BYTES = 512L << 20;

  /** What one session may have dirty then, once in the log and once in the metadata. */
  private static final long SESSION_BYTES = 64L << 20;

  private volatile boolean scarce;

  /** Whether metadata must not grow now. */
  boolean isScarce() {
    return scarce;
  }

  /** Whether so many sessions may acknowledge changes that the servers cannot refuse any more. */
  boolean isAmple(Space space, long sessions) {
    return !scarce && space.freeBytes() > UNHEARD_BYTES + sessions * SESSION_BYTES;
  }

  /** Nothing is known any more: another leadership has begun. */
  void restart() {
    scarce = false;
  }

  /**
   * Looks at the last reports; several times a second. Those of a new leadership are awaited first,
   * unless most servers have no room already: who has not reported yet is not without room.
   *
   * @return a server that should lead in place of this one, whose disk is full; null if none should
   */
  @Nullable ServerId look(ClusterMap map, ReportBoard board, ServerId self) {
    ServerRoles roles = board.roles();
    List<ServerReport> alive =
        board.members().stream()
            .filter(ClusterState.Member::alive)
            .map(ClusterState.Member::report)
            .filter(report -> roles.votes(report.server()))
            .toList();
    if (!board.isComplete(map)) {
      long full = alive.stream().filter(ServerReport::diskFull).count();
      scarce = roles.isMajority(full, map);
      return null;
    }
    List<ServerReport> roomy = alive.stream().filter(report -> !report.diskFull()).toList();
    // Without a report of a full disk nothing speaks against growing, whoever is silent.
    boolean full = roomy.size() < alive.size();
    scarce = full && !roles.isMajority(roomy.size(), map);
    boolean selfRoomy = roomy.stream().anyMatch(report -> report.server().equals(self));
    return full && !scarce && !selfRoomy
        ? roomy.stream()
            .max(Comparator.comparingLong(ServerReport::appliedIndex))
            .map(ServerReport::server)
            .orElse(null)
        : null;
  }
}
