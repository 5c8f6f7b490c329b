package io.distfs.server.lease;

import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.Batcher;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Mutation;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recalls lock delegations for the requests that need them. A waiting request asks again and again,
 * so nothing has to survive a lost message or a change of leader. Thread-safe; never blocks.
 */
public final class DelegationRecalls {
  /**
   * What a mount is told to wait for when its lock request is deferred. It names no real inode,
   * because the mount passes it to AWAIT_LEASE, which would recall the leases on that inode.
   */
  public static final List<AwaitLease.Wanted> PENDING =
      List.of(new AwaitLease.Wanted(new InodeId(0), false));

  private static final Logger LOG = LoggerFactory.getLogger(DelegationRecalls.class);

  private final RaftEngine raft;
  private final MetadataState state;
  private final LongSupplier nanoClock;
  private final Leases leases;
  private final RecallSender sender;
  private final Predicate<SessionId> isStale;
  private final Batcher batcher;

  /** Recalled since the last tick. */
  private final Set<DelegationRow> recalled = ConcurrentHashMap.newKeySet();

  private final Set<DelegationRow> revoking = ConcurrentHashMap.newKeySet();

  DelegationRecalls(
      MetadataContext context,
      Leases leases,
      RecallSender sender,
      Predicate<SessionId> isStale,
      Batcher batcher) {
    this.raft = context.raft();
    this.state = context.state();
    this.nanoClock = context.nanoClock();
    this.leases = leases;
    this.sender = sender;
    this.isStale = isStale;
    this.batcher = batcher;
  }

  /** Whether a command has to wait for a delegation, which is then demanded. */
  boolean blocks(Command command) {
    return command.mutation() instanceof Mutation.SetLock set
        && set.lock().mode() != FileLock.Mode.UNLOCK
        && raft.isLeader() // otherwise the command is to be redirected
        && demand(command.session(), state.delegation(set.inode()));
  }

  /** Recalls another session's delegation, or revokes a stale one's; false if there is none. */
  public boolean demand(SessionId by, @Nullable DelegationRow delegation) {
    if (delegation == null || delegation.session().equals(by)) {
      return false;
    }
    leases.run(term -> term.contention.noteWait(by, delegation.session(), nanoClock.getAsLong()));
    if (isStale.test(delegation.session())) {
      revoke(by, delegation);
    } else {
      recall(delegation);
    }
    return true;
  }

  /** Asks the holder to return a delegation. */
  public void recall(DelegationRow delegation) {
    if (recalled.add(delegation)) {
      send(List.of(delegation), AwaitRecall.Kind.RETURN_DELEGATION);
    }
  }

  private void revoke(SessionId by, DelegationRow delegation) {
    if (revoking.add(delegation)) {
      LOG.info(
          "revoking the lock delegation of stale session {}: session {} needs inode {}",
          delegation.session(),
          by,
          delegation.inode());
      var _ =
          batcher
              .submitSystem(
                  new Mutation.Delegation(new DelegationChange.Revoke(delegation.inode())))
              .whenComplete((_, _) -> revoking.remove(delegation)); // the next demand retries
    }
  }

  /** Tells a session that has resumed of its revoked delegations; false if there are none. */
  public boolean announceRevoked(MetaStore.Snapshot snapshot, SessionId session) {
    List<DelegationRow> revoked = DelegationRow.revoked(snapshot, session);
    if (!revoked.isEmpty()) {
      send(revoked, AwaitRecall.Kind.SURRENDER_DELEGATION);
    }
    return !revoked.isEmpty();
  }

  private void send(List<DelegationRow> ofSession, AwaitRecall.Kind kind) {
    sender.send(
        ofSession.getFirst().session(),
        () ->
            ofSession.stream()
                .map(row -> new AwaitRecall.Recall(row.id(), row.inode(), kind))
                .toList());
  }

  /** Allows recalls to be repeated. */
  void tick() {
    recalled.clear();
  }
}
