package io.distfs.server.membership;

import io.distfs.rules.row.SessionTerm;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.ServerReport;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session time-out counts when the files of all servers say the same. Until then that of the last
 * time counts, whoever leads. For one thread.
 */
public final class SessionAgreement {
  private static final Logger LOG = LoggerFactory.getLogger(SessionAgreement.class);

  private final MetadataState state;
  private final SystemCommands commands;
  private final ReportBoard board;
  private final AtomicBoolean underWay = new AtomicBoolean();

  /** What the log has told of last. */
  private Set<Long> told = Set.of();

  /** Over what the servers report. */
  public SessionAgreement(MetadataState state, SystemCommands commands, ReportBoard board) {

    this.state = state;
    this.commands = commands;
    this.board = board;
  }

  /** One look at the reports, about once a second on the leader. */
  public void run() {
    if (underWay.get()) {
      return;
    }
    Set<Long> wanted = new TreeSet<>();
    for (ServerInfo server : state.clusterMap().servers()) {
      ServerReport last = board.last(server.id());
      if (last == null || last.sessionMillis() == 0) {
        return; // not all have said it
      }
      wanted.add(last.sessionMillis());
    }
    SessionTerm now = state.sessionTerm();
    if (wanted.size() > 1) {
      if (!wanted.equals(told)) {
        told = wanted;
        LOG.warn(
            "'session-timeout' differs between the servers, {} ms: {} applies until all" + " agree",
            wanted,
            now == null ? "the leader's value" : now.millis() + " ms");
      }
      return;
    }
    long millis = wanted.iterator().next();
    if ((now == null || now.millis() != millis) && underWay.compareAndSet(false, true)) {
      var _ =
          commands
              .propose(new Mutation.Members(new MemberChange.KeepSessions(millis)))
              .whenComplete(
                  (_, error) -> {
                    underWay.set(false);
                    if (error != null) { // the next look says so again
                      LOG.debug("the session time-out is not agreed yet: {}", error.toString());
                    }
                  });
    }
  }
}
