package io.distfs.server.session;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Request;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets only the key that opened a session use it. A session that was opened without a key, on the
 * leader's machine or below the feature level, is open to every key that may write and has no
 * scope: its mount needs one after a failover. Local connections have no key and all rights.
 * Thread-safe.
 */
final class SessionOwners {
  /** Twice the number of sessions that can exist. */
  private static final int CACHED_MAX = 8192;

  private final RaftEngine raft;
  private final MetadataState state;

  /** An identity never changes, and an ID is never reused. */
  private final Map<SessionId, SessionIdentity> cached = new ConcurrentHashMap<>();

  SessionOwners(MetadataContext context) {
    this.raft = context.raft();
    this.state = context.state();
  }

  /** Checks every session that a command acts for. */
  void require(Request request, Command command) {
    require(request, command.session());
    if (command.mutation() instanceof Mutation.Delegation(DelegationChange.Surrender surrender)) {
      require(request, surrender.session());
    }
  }

  /**
   * Checks a request. One for a session that has ended passes, and gets its handler's response.
   *
   * @throws FsException ESTALE, on which a client opens a session of its own
   */
  void require(Request request, SessionId session) {
    KeyId key = request.key();
    if (key == null || session.equals(SessionId.SYSTEM)) {
      return;
    }
    if (!raft.isLeader()) {
      throw new NotLeaderException(raft.leader());
    }
    SessionIdentity identity = identity(session, request.kind());
    if (identity != null && !isOwner(request, identity)) {
      throw new FsException(Errno.ESTALE, "session " + session + " was not opened with this key");
    }
  }

  /** The state machine confines a command by its session, so both must have the same scope. */
  private static boolean isOwner(Request request, SessionIdentity identity) {
    return Objects.equals(request.scoped(), identity.scoped())
        && (identity.key() == null ? !request.isReadOnly() : identity.key().equals(request.key()));
  }

  private @Nullable SessionIdentity identity(SessionId session, MessageKind kind) {
    SessionIdentity identity = cached.get(session);
    if (identity != null) {
      return identity;
    }
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      // Another key's opening may be in flight, or this leader may be deposed. The read barrier of
      // a keep-alive tells whether the session exists.
      if (!facts.wasOpened(session) && kind != MessageKind.KEEP_ALIVE) {
        throw new FsException(Errno.EAGAIN, "session " + session + " is not open yet; try again");
      }
      identity = facts.session(session);
    }
    if (identity != null) {
      if (cached.size() >= CACHED_MAX) {
        cached.clear();
      }
      cached.put(session, identity);
    }
    return identity;
  }
}
