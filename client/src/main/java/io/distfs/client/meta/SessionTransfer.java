package io.distfs.client.meta;

import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.key.Scope;
import org.jspecify.annotations.Nullable;

/**
 * Passes the session of a {@link MetadataClient} between processes. Not part of the supported API.
 */
public final class SessionTransfer {
  private final SessionKeeper keeper;
  private final LeaderFinder leaders;
  private final OrphanReporter orphans;
  private final Runnable startTicking;

  SessionTransfer(
      SessionKeeper keeper, LeaderFinder leaders, OrphanReporter orphans, Runnable startTicking) {
    this.keeper = keeper;
    this.leaders = leaders;
    this.orphans = orphans;
    this.startTicking = startTicking;
  }

  /** Takes the scope that the mount's first daemon has learned, which needs no server. */
  public void inheritScope(@Nullable Scope scope) {
    keeper.setScope(scope);
  }

  /** Reaches the leader without a session. ETIMEDOUT. */
  public void awaitLeader(Deadline deadline) {
    HostPort _ = leaders.await(deadline);
  }

  /** See {@link SessionKeeper#inherit}. */
  public void inherit(InheritedState left) {
    left.all(StateRecord.Session.class)
        .forEach(session -> keeper.inherit(session, left.firstNumber()));
  }

  /**
   * In place of connecting. Every open inode must be registered, because orphans are reported next.
   */
  public void resume() {
    keeper.resume();
    MetaSession session = keeper.ifAlive();
    if (session != null) {
      orphans.inherit(session);
    }
    startTicking.run();
  }

  /** See {@link SessionKeeper#freeze}. */
  public boolean freeze() {
    return keeper.freeze();
  }

  /** See {@link SessionKeeper#thaw}. */
  public void thaw() {
    keeper.thaw();
  }
}
