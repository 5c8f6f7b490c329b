package io.distfs.server.security;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.Outcome;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader has the cluster know the keys that servers say they have. For one thread. */
public final class ServerKeys {
  private static final Logger LOG = LoggerFactory.getLogger(ServerKeys.class);

  private final AccessParts parts;
  private final ReportBoard board;

  /** Proposed and not decided. */
  private final AtomicInteger outstanding = new AtomicInteger();

  /** Those the log has told of. */
  private final Set<KeyId> refused = new HashSet<>();

  /** Over what the servers report. */
  public ServerKeys(AccessParts parts, ReportBoard board) {
    this.parts = parts;
    this.board = board;
  }

  /** One look at the reports, about once a second on the leader. */
  public void run() {
    if (outstanding.get() != 0) {
      return;
    }
    for (ClusterState.Member member : board.members()) {
      AccessChange.AddServer told = member.report().key();
      if (told != null && told.server().equals(member.report().server()) && !isKnown(told)) {
        add(told);
      }
    }
  }

  /** Wherever its server is: see {@link ServerMoves}. */
  private boolean isKnown(AccessChange.AddServer told) {
    return refused.contains(told.key())
        || parts.keys().servers().stream()
            .anyMatch(
                known -> known.server().equals(told.server()) && known.key().equals(told.key()));
  }

  private void add(AccessChange.AddServer told) {
    if (isAnothers(told)) {
      boolean _ = refused.add(told.key());
      LOG.warn(
          "server {} has a key that was removed, or is another's: run 'distfs-server join' on it with a token from 'distfs token server'. If it is the only server with a key, remove key.p12 from its data directory and restart it",
          told.server());
      return;
    }
    outstanding.incrementAndGet();
    var _ =
        parts
            .propose(told)
            .whenComplete(
                (outcome, error) -> {
                  outstanding.decrementAndGet();
                  tell(told.server(), outcome, error);
                });
  }

  /** Looked up before: to be refused again and again would fill the log. */
  private boolean isAnothers(AccessChange.AddServer told) {
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      KnownKey known = new AccessReader(snapshot).key(told.key());
      return known != null && !new KeyHolder.Server(told.server()).equals(known.holder());
    }
  }

  private static void tell(ServerId server, @Nullable Outcome outcome, @Nullable Throwable error) {
    if (outcome != null && outcome.errno() == Errno.OK) {
      LOG.info("registered the key of server {}", server);
    } else {
      LOG.info(
          "the key of server {} is not yet registered: {}",
          server,
          outcome == null ? error : outcome);
    }
  }
}
