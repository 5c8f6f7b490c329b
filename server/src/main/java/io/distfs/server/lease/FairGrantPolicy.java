package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The policy of the product. A session that has waited for an inode goes first, so that a busy one
 * cannot starve it. Inodes on which sessions {@linkplain Alternations alternate} get no leases that
 * would be recalled before their first use. Not thread-safe.
 */
public final class FairGrantPolicy implements GrantPolicy {
  /** A client that was told to retry its change has this long to send it. */
  private static final long CHANGE_PRIORITY_NANOS = 2_000_000_000L;

  /** A query gets its response within this time after the writer's release. */
  private static final long QUERY_PRIORITY_NANOS = 50_000_000L;

  private final Priorities changes = new Priorities(CHANGE_PRIORITY_NANOS);
  private final Priorities queries = new Priorities(QUERY_PRIORITY_NANOS);
  private final Alternations alternations = new Alternations();

  @Override
  public boolean withholdsFromQuery(
      SessionId session, InodeId inode, boolean isHeld, long nowNanos) {
    boolean withholds = alternations.queried(inode, session, nowNanos) && !isHeld;
    if (withholds) {
      queries.served(session, inode);
    }
    return withholds;
  }

  @Override
  public List<InodeId> withheldFromOutcome(Change change, long nowNanos) {
    return alternations.changed(change, nowNanos);
  }

  @Override
  public boolean withholdsRead(SessionId session, InodeId inode) {
    queries.served(session, inode);
    return changes.favoursOther(session, inode);
  }

  @Override
  public boolean withholdsWrite(SessionId session, InodeId inode, long nowNanos) {
    return queries.favoursOther(session, inode) || alternations.isReadInTurn(inode, nowNanos);
  }

  @Override
  public boolean delaysChange(SessionId session, InodeId inode) {
    return changes.favoursOther(session, inode) || queries.favoursOther(session, inode);
  }

  @Override
  public void queryWaits(SessionId session, InodeId inode, long nowNanos) {
    queries.waits(session, inode, nowNanos);
  }

  @Override
  public void changeWaits(SessionId session, InodeId inode, long nowNanos) {
    changes.waits(session, inode, nowNanos);
  }

  @Override
  public void changeApplied(SessionId session, InodeId inode) {
    changes.served(session, inode);
  }

  @Override
  public void writeLeaseUsed(InodeId inode) {
    alternations.writeLeaseUsed(inode);
  }

  @Override
  public void tick(long nowNanos) {
    changes.tick(nowNanos);
    queries.tick(nowNanos);
  }

  @Override
  public boolean isChangedInTurn(InodeId inode, long nowNanos) {
    return alternations.isChangedInTurn(inode, nowNanos);
  }

  /** For each inode the session that waited for it last, until it is served or times out. */
  private static final class Priorities {
    private final long timeoutNanos;
    private final Map<InodeId, Priority> byInode = new HashMap<>();

    private record Priority(SessionId session, long sinceNanos) {}

    Priorities(long timeoutNanos) {
      this.timeoutNanos = timeoutNanos;
    }

    void waits(SessionId session, InodeId inode, long nowNanos) {
      byInode.put(inode, new Priority(session, nowNanos));
    }

    boolean favoursOther(SessionId session, InodeId inode) {
      Priority priority = byInode.get(inode);
      return priority != null && !priority.session.equals(session);
    }

    void served(SessionId session, InodeId inode) {
      byInode.computeIfPresent(inode, (_, one) -> one.session.equals(session) ? null : one);
    }

    void tick(long nowNanos) {
      byInode.values().removeIf(one -> nowNanos - one.sinceNanos > timeoutNanos);
    }
  }
}
