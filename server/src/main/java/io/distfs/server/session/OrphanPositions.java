package io.distfs.server.session;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.SessionState;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.OrphanPage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the sessions' orphan positions from their keep-alives, and commits the lowest as the orphan
 * floor. So an unlink costs no command of a session that does not hold the file.
 *
 * <p>A client sends a position only when all that it holds up to there is committed. That stays
 * true in any later term, however late it arrives. A leader that has no position of a session goes
 * by its last committed report.
 *
 * <p>Thread-safe; {@link #run} is for one thread.
 */
public final class OrphanPositions {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanPositions.class);

  private final BooleanSupplier isLeader;
  private final MetadataState state;
  private final SystemCommands commands;
  private final RecentOrphans recent = new RecentOrphans();

  private final Map<SessionId, Long> positions = new ConcurrentHashMap<>();

  private volatile boolean isProposing;

  public OrphanPositions(MetadataContext context, SystemCommands commands) {
    this.isLeader = context.raft()::isLeader;
    this.state = context.state();
    this.commands = commands;
  }

  /**
   * Notes a position, and returns the orphans that follow it. Null has the client commit its
   * reports, which also clears the mark of a stale session.
   */
  @Nullable OrphanPage exchange(SessionState session, long position, StateFacts facts) {
    if (session.staleSince() != null || position > facts.orphanSequence()) {
      return null;
    }
    if (position > session.orphansReported()) {
      positions.merge(session.session(), position, Math::max);
    }
    return recent.page(facts, position, session.orphansReported());
  }

  /** The highest position of a session in this server's memory, or 0. */
  long of(SessionId session) {
    return positions.getOrDefault(session, 0L);
  }

  /** One round, about twice a second while orphans may be freed. */
  public void run() {
    if (isProposing || !isLeader.getAsBoolean()) {
      return;
    }
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      long newest = facts.orphanSequence();
      long passedByAll = facts.orphansReportedByAll();
      recent.discardUpTo(passedByAll);
      if (positions.isEmpty()) {
        return;
      }
      List<SessionState> sessions = SessionState.all(snapshot);
      positions
          .keySet()
          .retainAll(sessions.stream().map(SessionState::session).collect(Collectors.toSet()));
      long lowest =
          sessions.stream()
              .filter(session -> session.staleSince() == null)
              .mapToLong(session -> Math.max(session.orphansReported(), of(session.session())))
              .reduce(newest, Math::min);
      if (lowest > passedByAll) {
        propose(new Mutation.RaiseOrphanFloor(lowest));
      }
    }
  }

  private void propose(Mutation floor) {
    isProposing = true;
    var _ =
        commands
            .propose(floor)
            .whenComplete(
                (_, failure) -> {
                  isProposing = false;
                  if (failure != null) {
                    LOG.debug("{} not committed, will retry: {}", floor, failure.getMessage());
                  }
                });
  }
}
