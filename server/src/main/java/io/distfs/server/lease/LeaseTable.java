package io.distfs.server.lease;

import io.distfs.rules.row.Written;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.runtime.Ordered;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The leases, changes in flight and recalls of one term, with the rules that keep caches coherent:
 *
 * <ol>
 *   <li>A change is {@linkplain #isFree admitted} only when no other session has a lease on its
 *       inodes. A content lease conflicts only with changes of content.
 *   <li>A response {@linkplain #grantRead gets a lease} only if no other session can have changed
 *       the inode since the response was read.
 *   <li>A query {@linkplain #isCleanOrRecall waits} while another session may have the inode dirty.
 * </ol>
 *
 * <p>The table grants whatever is safe. Fairness and cost are left to a {@link GrantPolicy}, which
 * it does not know. Not thread-safe; no clock, no I/O.
 */
final class LeaseTable {
  /** How long an unlink or rename waits for the dentry of a read-only mount, whatever it claims. */
  private static final int READ_ONLY_DENTRY_MILLIS_MAX = 2000;

  private static final long NANOS_PER_MILLI = 1_000_000L;

  final LeaseHolders holders = new LeaseHolders();
  final Writers writers = new Writers();
  final ChangesInFlight inFlight = new ChangesInFlight();
  final StaleReaders staleReaders = new StaleReaders();
  final RecallOutbox outbox;

  private final CachedDentries dentries = new CachedDentries();
  private final RecentChanges recent;
  private final LeaseSessions sessions;
  private final Contention contention;

  /** When a writer last reported its dirty changes as committed, possibly by another leader. */
  private long writerReleasedNanos;

  /**
   * A table without leases.
   *
   * @param index of the last log entry before this term
   */
  LeaseTable(LeaseSessions sessions, Contention contention, long index, long nowNanos) {
    this.sessions = sessions;
    this.contention = contention;
    this.outbox = new RecallOutbox(sessions);
    this.recent = new RecentChanges(index);
    this.writerReleasedNanos = nowNanos;
  }

  /** Whether no other session may have an inode dirty. Otherwise it recalls their write leases. */
  boolean isCleanOrRecall(SessionId reader, InodeId inode, long nowNanos) {
    boolean isClean = true;
    for (SessionId writer : writers.others(reader, inode)) {
      if (!staleReaders.mayRead(reader, writer)) {
        isClean = false;
        if (!staleReaders.await(reader, writer)) {
          contention.contend(writer);
        }
        contention.noteWait(reader, writer, nowNanos);
        outbox.recall(writer, inode, AwaitRecall.Kind.SHARE, nowNanos);
      }
    }
    return isClean;
  }

  /** Whether no other session's change of these inodes was applied after they were read. */
  boolean isUnchanged(ReadSet read) {
    return read.inodes().stream()
        .allMatch(inode -> recent.isUnchanged(inode, read.session(), read.index()));
  }

  /**
   * Whether a response is current without a read barrier, even if this server has been deposed.
   * While the session's leases are valid, a later leader admits no change of another session. It
   * commits only what this one had admitted, and what writers have dirty. A writer's release
   * therefore counts only if this server has been the leader since.
   *
   * @param valid the generation whose leases were valid when the client sent the query
   * @param ledNanos when this server last was the leader for certain
   */
  boolean isCurrent(ReadSet read, Generation valid, long ledNanos) {
    return valid.equals(sessions.generation(read.session()))
        && ledNanos - writerReleasedNanos > 0
        && !read.inodes().isEmpty()
        && read.inodes().stream().noneMatch(inode -> inFlight.hasOthers(read.session(), inode));
  }

  /** Grants a read lease on an inode that was read at a log index; false if that is unsafe. */
  boolean grantRead(LeaseSession session, InodeId inode, long index) {
    if (!recent.isUnchanged(inode, session.id, index)
        || inFlight.hasOthers(session.id, inode)
        || mayBeDirty(session.id, inode)
        // The response to an open recall would release the new lease.
        || session.recalls.isOpen(inode)) {
      return false;
    }
    holders.add(inode, session.readLeases);
    writers.others(session.id, inode).forEach(writer -> staleReaders.leased(writer, inode));
    return true;
  }

  private boolean mayBeDirty(SessionId reader, InodeId inode) {
    for (SessionId writer : writers.others(reader, inode)) {
      if (!staleReaders.mayLease(reader, writer)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Upgrades the read leases of an outcome to write leases, where no other session has a lease.
   *
   * @param recorded inodes of the command's row in the state: the next leader knows of no others
   */
  List<Lease> grantWrite(List<Lease> granted, Written recorded, long nowNanos) {
    SessionId by = recorded.session();
    Set<InodeId> candidates =
        sessions.hasUnconfirmedBesides(by) ? Set.of() : Ordered.copyOf(recorded.inodes());
    List<Lease> leases = new ArrayList<>(granted.size());
    List<InodeId> writable = new ArrayList<>();
    for (Lease lease : granted) {
      InodeId inode = lease.inode();
      if (candidates.contains(inode)
          && writers.other(by, inode) == null
          && readers(by, inode, true).isEmpty()) {
        long dentryMillis = Math.ceilDiv(dentries.leftNanos(by, inode, nowNanos), NANOS_PER_MILLI);
        leases.add(new Lease(inode, Lease.Kind.WRITE, Math.toIntExact(dentryMillis)));
        writable.add(inode);
      } else {
        leases.add(lease);
      }
    }
    writers.add(by, recorded.sequence(), writable);
    return leases;
  }

  /** Whether no other session caches what a change would make stale. */
  boolean isFree(WriteSet change, long nowNanos) {
    SessionId by = change.session();
    for (Wanted one : change.inodes()) {
      InodeId inode = one.inode();
      if (!readers(by, inode, change.contents().contains(inode)).isEmpty()
          || hasConflictingWriter(change, inode)
          || (one.losesName() && dentries.leftNanos(by, inode, nowNanos) > 0)) {
        return false;
      }
    }
    return change.inodes().isEmpty() || !sessions.hasUnconfirmedBesides(by);
  }

  private boolean hasConflictingWriter(WriteSet change, InodeId inode) {
    for (SessionId writer : writers.others(change.session(), inode)) {
      if (change.conflictsWhenStale().test(writer) || !sessions.isStale(writer)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Other sessions whose leases conflict with a change. A content lease that is being recalled
   * always does: AWAIT_LEASE does not say whether the content changes, and must wait for it.
   */
  List<SessionId> readers(SessionId by, InodeId inode, boolean changesContent) {
    List<SessionId> found = new ArrayList<>();
    holders.forEach(
        inode,
        holder -> {
          LeaseSession session = Objects.requireNonNull(sessions.get(holder.session));
          if (!session.id.equals(by)
              && (changesContent
                  || holder.equals(session.readLeases)
                  || session.recalls.isOpen(inode))) {
            found.add(session.id);
          }
        });
    return found;
  }

  /** Recalls the leases that keep a change from being {@linkplain #isFree free}. */
  void recall(WriteSet change, long nowNanos) {
    SessionId by = change.session();
    for (Wanted one : change.inodes()) {
      InodeId inode = one.inode();
      boolean changesContent = change.contents().contains(inode);
      for (SessionId reader : readers(by, inode, changesContent)) {
        contention.noteWait(by, reader, nowNanos);
        outbox.recallForChange(reader, one, changesContent, nowNanos);
      }
      SessionId writer = writers.other(by, inode);
      if (writer != null) {
        // Background work never ends a stale session.
        if (!by.equals(SessionId.SYSTEM) && change.conflictsWhenStale().test(writer)) {
          contention.contend(writer);
        }
        contention.noteWait(by, writer, nowNanos);
        outbox.recallForChange(writer, one, changesContent, nowNanos);
      }
      if (one.losesName()) {
        dentries.unrecalled(by, inode, nowNanos).forEach(id -> recallDentries(id, one, nowNanos));
      }
    }
  }

  /** Asks a session for the dentries that have outlasted its lease. A content lease may stay. */
  private void recallDentries(SessionId id, Wanted removed, long nowNanos) {
    LeaseSession session = sessions.live(id);
    if (session != null && !session.recalls.isOpen(removed.inode())) {
      boolean hasContent = holders.has(removed.inode(), session.contentLeases);
      outbox.recallForChange(id, removed, !hasContent, nowNanos);
    }
  }

  /** Recalls the leases that were granted beside a stale writer's; true once none is cached. */
  boolean recallStaleReaders(SessionId writer, long nowNanos) {
    Set<InodeId> leased = staleReaders.leased(writer);
    leased.removeIf(
        inode -> {
          List<SessionId> readers = readers(writer, inode, true);
          readers.forEach(reader -> outbox.recall(reader, inode, AwaitRecall.Kind.DROP, nowNanos));
          return readers.isEmpty() && dentries.leftNanos(writer, inode, nowNanos) == 0;
        });
    return leased.isEmpty() && !sessions.hasUnconfirmedBesides(writer);
  }

  /** A change in flight was applied at this log index. */
  void applied(Change change, long index) {
    inFlight.end(change);
    change.touched().forEach(one -> recent.changed(one.inode(), change.session(), index));
  }

  /**
   * Changes that were written behind were applied at this log index. Their session caches all that
   * they touched, including new inodes, on which it was never granted a lease.
   */
  void flushed(Written flush, long index) {
    writers.add(flush.session(), flush.sequence(), flush.inodes());
    LeaseSession session = sessions.live(flush.session());
    for (InodeId inode : flush.inodes()) {
      recent.changed(inode, flush.session(), index);
      if (session != null) {
        holders.add(inode, session.readLeases);
      }
    }
  }

  /** Releases the leases whose recalls a session has responded to. Nothing else releases one. */
  void released(SessionId id, List<Recalled.Done> responses, long nowNanos) {
    LeaseSession session = sessions.get(id);
    if (session == null) {
      return;
    }
    for (Recalled.Done response : responses) {
      Recall recall = session.recalls.close(response.number());
      if (recall != null) {
        release(session, recall, nowNanos);
        keepRemainder(session, recall, response, nowNanos);
      }
    }
  }

  private void release(LeaseSession session, Recall recall, long nowNanos) {
    InodeId inode = recall.inode();
    if (inode.equals(AwaitRecall.FLUSH)) {
      session.flushCount++;
    }
    if (writers.has(session.id, inode)) {
      writerReleasedNanos = nowNanos;
    }
    writers.remove(session.id, inode);
    if (recall.kind() != AwaitRecall.Kind.SHARE) {
      holders.remove(inode, session.readLeases);
      holders.remove(inode, session.contentLeases);
    }
  }

  /** Records what the client's kernel still caches after a release: pages, or a dentry. */
  private void keepRemainder(
      LeaseSession session, Recall recall, Recalled.Done response, long nowNanos) {
    if (response.keepsContent() && recall.kind() == AwaitRecall.Kind.DROP_ATTRIBUTES) {
      holders.add(recall.inode(), session.contentLeases);
    }
    if (response.namedMillis() > 0 || recall.losesName()) {
      long millis =
          session.isReadOnly
              ? Math.min(response.namedMillis(), READ_ONLY_DENTRY_MILLIS_MAX)
              : response.namedMillis();
      dentries.reported(session.id, recall, nowNanos + millis * NANOS_PER_MILLI);
    }
  }

  /** Drops the read and content leases of a session that has expired or ended. */
  void dropReadLeases(LeaseSession session) {
    holders.removeAll(session.readLeases);
    holders.removeAll(session.contentLeases);
    outbox.cancel(session);
  }

  void tick(long nowNanos) {
    outbox.tick(nowNanos);
    inFlight.tick(nowNanos);
    dentries.tick(nowNanos);
  }
}
