package io.distfs.server.lease;

import io.distfs.rules.row.Written;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.runtime.Ordered;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who may believe what of the namespace without asking, as one leader knows it, in one term. Two
 * rules are kept here. Who looks at an inode gets a lease of it, unless something has overtaken the
 * answer. Who changes one is let in only when nobody else has a lease of it, so that nobody
 * believes anything of it while it changes. Only a content lease may outlast a change, if that
 * leaves the content alone.
 *
 * <p>Not thread-safe; no clock, no I/O.
 */
public final class LeaseTable {
  /** Who was told that nobody has leases any more has so long to send the change. */
  private static final long WANTED_NANOS = 2_000_000_000L;

  /** By then a question has its answer, after the writer has told. */
  private static final long ASKED_NANOS = 50_000_000L;

  /** Two signs of life have not come by then. */
  private static final long LATE_NANOS = 2_500_000_000L;

  /** How long an unlink or rename waits for the dentry of a read-only mount, whatever it claims. */
  private static final int READ_ONLY_NAMED_MILLIS_MAX = 2000;

  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final long term;
  private final LeaseTimes times;
  private final long beganNanos;

  /** Took leases from a leader before, and have not said that they forgot them. */
  private final Set<SessionId> unconfirmed;

  private final Map<SessionId, LeaseSession> sessions = new HashMap<>();
  private final LeaseHolders holders = new LeaseHolders();
  private final RecentChanges recent;
  private final UnderWay underWay = new UnderWay();
  private final Believed believed = new Believed();
  private final Writers writers = new Writers();
  private final HandOvers handOvers = new HandOvers();
  private final DeletedSnapshots deletedSnapshots = new DeletedSnapshots();
  private final Blockers blockers = new Blockers();
  private final StaleReaders staleReaders = new StaleReaders();
  private final Outbox outbox;
  private final Revocations revocations;
  private final LeaseBudget budget;

  /** Who is about to change an inode: nobody else gets a lease of it for a while. */
  private final Wishes wishes = new Wishes(WANTED_NANOS);

  /** Who waits for a writer to tell what it has changed. */
  private final Wishes askers = new Wishes(ASKED_NANOS);

  /** When a writer last said that all it had dirty is committed, by whichever leader. */
  private long writerHeardNanos;

  /** Writers that a conflicting request has waited for since {@link #takeContended}. */
  private final Set<SessionId> contended = new HashSet<>();

  /**
   * What a leader knows when it begins: nothing.
   *
   * @param index of the last entry before
   * @param before the sessions that took leases from others
   */
  public LeaseTable(
      long term, long index, Collection<SessionId> before, LeaseTimes times, long nowNanos) {
    this(term, index, before, times, nowNanos, LeaseBudget.Limits.OF_HEAP);
  }

  LeaseTable(
      long term,
      long index,
      Collection<SessionId> before,
      LeaseTimes times,
      long nowNanos,
      LeaseBudget.Limits limits) {
    this.term = term;
    this.times = times;
    this.recent = new RecentChanges(index);
    this.unconfirmed = new HashSet<>(before);
    this.beganNanos = nowNanos;
    this.outbox = new Outbox(term);
    this.revocations = new Revocations(sessions, writers, outbox);
    this.budget = new LeaseBudget(limits, sessions.values(), holders, outbox);
    this.writerHeardNanos = nowNanos;
  }

  /**
   * A session that takes leases has shown a sign of life.
   *
   * @param in the generation that it says it is in
   * @return the one that counts; null if the sign does not, because the session owes an answer for
   *     so long that others cannot wait for it: its leases lapse, as if it were silent
   */
  public @Nullable Generation heard(SessionId id, Generation in, long nowNanos) {
    return heard(id, in, false, nowNanos);
  }

  /** As {@link #heard(SessionId, Generation, long)}. Read-only sessions share half of the table. */
  public @Nullable Generation heard(
      SessionId id, Generation in, boolean isReadOnly, long nowNanos) {
    LeaseSession session =
        sessions.computeIfAbsent(id, _ -> new LeaseSession(id, isReadOnly, nowNanos));
    if (session.recalls.owedNanos(nowNanos) > times.lapseNanos()) {
      return null;
    }
    session.heardNanos = nowNanos;
    session.silent = false;
    Generation now = generation(id);
    if (in.equals(now)) {
      unconfirmed.remove(id);
    }
    return now;
  }

  /** A session that was {@link #heard} understands {@link AwaitRecall.Kind#DROP_ATTRIBUTES}. */
  public void enableContentLeases(SessionId id) {
    Objects.requireNonNull(sessions.get(id)).takesContentLeases = true;
  }

  /** A command of a session touched inodes that it may go on changing without another one. */
  public void written(SessionId by, long sequence, List<InodeId> inodes) {
    writers.touched(by, sequence, inodes);
  }

  /**
   * What a session had changed ahead has landed: it has believed all of it since, what it made too.
   */
  public void flushed(Told told, long sequence) {
    writers.touched(told.session(), sequence, told.inodes());
    LeaseSession session = sessions.get(told.session());
    for (InodeId inode : told.inodes()) {
      recent.changed(inode, told.session(), told.index());
      handOvers.changedAhead(inode);
      if (session != null && !session.silent) {
        holders.add(inode, session.holder);
      }
    }
  }

  /** Of what its commands up to this one touched, a session changes nothing any more. */
  public void clean(SessionId by, long upTo) {
    writers.clean(by, upTo);
    revocations.clean(by, upTo);
    LeaseSession session = sessions.get(by);
    if (session != null) {
      session.clean = Math.max(session.clean, upTo);
    }
  }

  /** The highest sequence that a session has reported as {@link #clean} in this term, or 0. */
  public long cleanUpTo(SessionId id) {
    LeaseSession session = sessions.get(id);
    return session == null ? 0 : session.clean;
  }

  /** Sessions whose write leases another session has waited for since the last call. */
  public Set<SessionId> takeContended() {
    Set<SessionId> taken = Ordered.copyOf(contended);
    contended.clear();
    return taken;
  }

  /** Those that {@link #takeContended} would return now, and that pass a filter. */
  public List<SessionId> contended(Predicate<SessionId> filter) {
    return contended.stream().filter(filter).sorted().toList();
  }

  /** Whether another session has a write lease of one of these, and its keep-alives are late. */
  public boolean hasLateWriter(SessionId by, List<InodeId> inodes, long nowNanos) {
    for (InodeId inode : inodes) {
      SessionId writer = writers.other(by, inode);
      if (writer != null) {
        LeaseSession session = sessions.get(writer);
        if (session == null || session.silent || session.lateNanos(nowNanos) >= LATE_NANOS) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Whether this server knows all that others have changed about these inodes; else they are told
   * to say it, and it is to be asked again when they have.
   */
  public boolean isShared(SessionId by, List<InodeId> inodes, long nowNanos) {
    boolean shared = true;
    for (InodeId inode : inodes) {
      for (SessionId writer : writers.others(by, inode)) {
        if (staleReaders.mayRead(by, writer)) {
          continue;
        }
        shared = false;
        if (!staleReaders.await(by, writer)) {
          contended.add(writer);
        }
        blockers.note(by, writer, sessions.get(writer), nowNanos);
        askers.note(inode, by, nowNanos);
        outbox.recall(sessions.get(writer), inode, AwaitRecall.Kind.SHARE, nowNanos);
      }
    }
    return shared;
  }

  public StaleReaders staleReaders() {
    return staleReaders;
  }

  /** Recalls the leases that were granted beside a stale writer's; true once none is cached. */
  public boolean recallStaleReaders(SessionId writer, long nowNanos) {
    Set<InodeId> leased = staleReaders.leased(writer);
    leased.removeIf(
        inode -> {
          List<LeaseSession> readers = conflicting(writer, inode, true);
          readers.forEach(reader -> outbox.recallForChange(reader, inode, true, nowNanos));
          return readers.isEmpty() && believed.leftNanos(writer, inode, nowNanos) == 0;
        });
    return leased.isEmpty() && !isAnybodyUnconfirmed(writer);
  }

  /** Whether nobody else has changed one of these inodes since that log index, as far as known. */
  public boolean isAsOf(SessionId by, List<InodeId> inodes, long index) {
    for (InodeId inode : inodes) {
      if (!recent.isAsOf(inode, by, index)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether a session that was sure of its generation when it asked has missed nothing of these
   * inodes, even if another server leads by now. That one lets no change in before the session has
   * heard of it. It only commits what this one had let in, and what writers have dirty; so their
   * word that they are done counts when this one has been the leader since.
   *
   * @param ledNanos when this server was the leader for certain
   */
  public boolean isCurrent(Told told, Generation sureOf, long ledNanos) {
    return sureOf.equals(generation(told.session()))
        && ledNanos - writerHeardNanos > 0
        && !told.inodes().isEmpty()
        && told.inodes().stream().allMatch(inode -> underWay.isAlone(told.session(), inode));
  }

  /** In which leases given to the session now count. */
  public Generation generation(SessionId id) {
    LeaseSession session = sessions.get(id);
    return new Generation(term, session == null ? 0 : session.lapses);
  }

  /** Whether nobody takes leases, nor did from a leader before. */
  public boolean isQuiet() {
    return sessions.isEmpty() && unconfirmed.isEmpty() && writers.isEmpty();
  }

  /** Who is late and may hold others up, and by how many nanoseconds. */
  public Map<SessionId, Long> awaited(long nowNanos) {
    Map<SessionId, Long> late = new HashMap<>();
    unconfirmed.forEach(id -> late.put(id, nowNanos - beganNanos));
    writers.sessions().forEach(id -> late.put(id, nowNanos - beganNanos));
    for (LeaseSession session : sessions.values()) {
      if (!session.silent || late.containsKey(session.id)) {
        late.put(session.id, session.lateNanos(nowNanos));
      }
    }
    late.values().removeIf(nanos -> nanos < LATE_NANOS);
    return late;
  }

  /** For {@link #blockerOf}: a request waits for something that the table does not track. */
  public void noteBlocked(SessionId waiter, SessionId holder, long nowNanos) {
    blockers.note(waiter, holder, sessions.get(holder), nowNanos);
  }

  /** The late session whose lease a request of this one has just waited for, or null. */
  public @Nullable SessionId blockerOf(SessionId waiter) {
    return blockers.of(waiter);
  }

  /** The sessions with any lease of an inode. */
  public List<SessionId> holdersOf(InodeId inode) {
    Set<SessionId> found = new TreeSet<>();
    holders.forEach(inode, holder -> found.add(holder.session.id));
    SessionId writer = writers.other(SessionId.SYSTEM, inode);
    if (writer != null) {
      found.add(writer);
    }
    return List.copyOf(found);
  }

  /** Whether different sessions have just changed an inode one after the other. */
  public boolean changesHands(InodeId inode, long nowNanos) {
    return handOvers.changesHands(inode, nowNanos);
  }

  /** A session is over, and believes nothing. */
  public void end(SessionId id) {
    unconfirmed.remove(id);
    staleReaders.disable(id);
    clean(id, Long.MAX_VALUE);
    LeaseSession session = sessions.remove(id);
    if (session != null) {
      dropAll(session);
    }
  }

  /**
   * Time has passed: leases of silent sessions lapse, what was not answered is asked again.
   *
   * @return sessions whose leases have lapsed now
   */
  public List<SessionId> tick(long nowNanos) {
    List<SessionId> lapsed = new ArrayList<>();
    if (nowNanos - beganNanos > times.lapseNanos()) {
      unconfirmed.clear(); // by now nobody believes what a leader before has said
    }
    for (LeaseSession session : sessions.values()) {
      if (!session.silent && nowNanos - session.heardNanos > times.lapseNanos()) {
        session.silent = true;
        session.lapses++;
        lapsed.add(session.id);
        dropAll(session);
      }
      outbox.tick(session, nowNanos);
    }
    deletedSnapshots.sweep(
        holders,
        (inode, holder) -> outbox.recall(holder.session, inode, AwaitRecall.Kind.DROP, nowNanos));
    revocations.recall(nowNanos);
    underWay.tick(nowNanos);
    believed.tick(nowNanos);
    wishes.tick(nowNanos);
    askers.tick(nowNanos);
    blockers.tick(nowNanos);
    budget.tick(nowNanos);
    return lapsed;
  }

  /** The next ticks recall all leases within this snapshot, so that open files get ESTALE. */
  public void snapshotDeleted(long snapshot) {
    deletedSnapshots.add(snapshot);
  }

  /** Recalls leases that a session no longer uses; false if it has to report them again later. */
  public boolean evicted(SessionId id, List<InodeId> inodes, long nowNanos) {
    LeaseSession session = sessions.get(id);
    return session == null || budget.evicted(session, inodes, nowNanos);
  }

  private void dropAll(LeaseSession session) {
    holders.removeAll(session.holder);
    holders.removeAll(session.contentHolder);
    outbox.cancel(session);
  }

  /** The inodes of a query's response that are worth a lease: not those that alternate. */
  public Told worthLeasing(Told told, long nowNanos) {
    LeaseSession session = sessions.get(told.session());
    List<InodeId> kept = new ArrayList<>(told.inodes().size());
    for (InodeId inode : told.inodes()) {
      if (handOvers.queried(inode, told.session(), nowNanos)
          && (session == null || !holders.has(inode, session.holder))) {
        askers.fulfil(inode, told.session());
      } else {
        kept.add(inode);
      }
    }
    return new Told(told.session(), kept, told.index());
  }

  /** Somebody is told of inodes: what it may believe of them from now on. */
  public List<Lease> look(Told told, long nowNanos) {
    LeaseSession session = sessions.get(told.session());
    if (session == null || session.silent) {
      return List.of();
    }
    List<Lease> leases = new ArrayList<>(told.inodes().size());
    for (InodeId inode : told.inodes()) {
      askers.fulfil(inode, session.id);
      if (!isOvertaken(session, inode, told.index()) && budget.hasRoomFor(session)) {
        holders.add(inode, session.holder);
        writers.others(session.id, inode).forEach(writer -> staleReaders.leased(writer, inode));
        leases.add(new Lease(inode, Lease.Kind.READ));
      }
    }
    return List.copyOf(leases);
  }

  private boolean isOvertaken(LeaseSession session, InodeId inode, long index) {
    return !recent.isAsOf(inode, session.id, index)
        || !underWay.isAlone(session.id, inode)
        || mayBeDirty(session.id, inode)
        || wishes.isOthers(inode, session.id)
        || session.recalls.isAsked(inode);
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
   * What an outcome is to bring leases of: not of what the next change is likely to find in its
   * way. Those that the session still has of it are taken back at once.
   */
  public Told passOn(Entrant landed, Told told, long nowNanos) {
    List<InodeId> kept = new ArrayList<>(told.inodes());
    for (InodeId inode : handOvers.changed(landed, nowNanos)) {
      LeaseSession session = sessions.get(landed.by());
      if (kept.remove(inode) && session != null && holders.has(inode, session.holder)) {
        outbox.recall(session, inode, AwaitRecall.Kind.DROP, nowNanos);
      }
    }
    return new Told(told.session(), kept, told.index());
  }

  /**
   * Makes write leases of those that come with an outcome, where nobody else has one.
   *
   * @param written what the state remembers of the command: the next leader knows of no others
   */
  public List<Lease> widen(List<Lease> given, Written written, long nowNanos) {
    SessionId by = written.session();
    Set<InodeId> remembered =
        isAnybodyUnconfirmed(by) ? Set.of() : Ordered.copyOf(written.inodes());
    List<Lease> leases = new ArrayList<>(given.size());
    List<InodeId> writable = new ArrayList<>();
    for (Lease lease : given) {
      InodeId inode = lease.inode();
      if (remembered.contains(inode)
          && writers.other(by, inode) == null
          && conflicting(by, inode, true).isEmpty()
          && !askers.isOthers(inode, by)
          && !handOvers.isReadInTurn(inode, nowNanos)) {
        long namedMillis = Math.ceilDiv(believed.leftNanos(by, inode, nowNanos), NANOS_PER_MILLI);
        leases.add(new Lease(inode, Lease.Kind.WRITE, Math.toIntExact(namedMillis)));
        writable.add(inode);
      } else {
        leases.add(lease);
      }
    }
    writers.touched(by, written.sequence(), writable);
    return leases;
  }

  /** Takes the names that a change gives or takes, unless others are changing one of them. */
  public boolean takeNames(SessionId by, Footprint change) {
    return underWay.takeNames(by, change);
  }

  /** The change does not come now. */
  public void releaseNames(SessionId by, Footprint change) {
    underWay.releaseNames(by, change);
  }

  /** Whether somebody else came first, to change one of these or to look at it. */
  public boolean isOthersTurn(SessionId by, List<Wanted> wanted) {
    return wanted.stream()
        .map(Wanted::inode)
        .anyMatch(
            inode ->
                !underWay.isAlone(by, inode)
                    || wishes.isOthers(inode, by)
                    || askers.isOthers(inode, by));
  }

  /**
   * Whether no other session caches what a change of these inodes would make stale.
   *
   * @param contents those whose content changes
   */
  public boolean isFree(SessionId by, List<Wanted> wanted, List<InodeId> contents, long nowNanos) {
    return isFreeBeside(_ -> false, by, wanted, contents, nowNanos);
  }

  private boolean isFreeBeside(
      Predicate<SessionId> tolerated,
      SessionId by,
      List<Wanted> wanted,
      List<InodeId> contents,
      long nowNanos) {
    for (Wanted one : wanted) {
      if (!conflicting(by, one.inode(), contents.contains(one.inode())).isEmpty()
          || (writers.other(by, one.inode()) != null
              && !writers.others(by, one.inode()).stream().allMatch(tolerated))
          || (one.losesName() && believed.leftNanos(by, one.inode(), nowNanos) > 0)) {
        return false;
      }
    }
    return wanted.isEmpty() || !isAnybodyUnconfirmed(by);
  }

  private boolean isAnybodyUnconfirmed(SessionId but) {
    return unconfirmed.size() > (unconfirmed.contains(but) ? 1 : 0);
  }

  /**
   * Other sessions whose leases conflict with a change. A content lease that is being recalled
   * always does: AWAIT_LEASE does not say whether the content changes, and must wait for it.
   */
  private List<LeaseSession> conflicting(SessionId by, InodeId inode, boolean changesContent) {
    List<LeaseSession> found = new ArrayList<>();
    holders.forEach(
        inode,
        holder -> {
          LeaseSession session = holder.session;
          if (!session.id.equals(by)
              && (changesContent
                  || holder.equals(session.holder)
                  || session.recalls.isAsked(inode))) {
            found.add(session);
          }
        });
    return found;
  }

  /** Recalls what keeps these inodes from being {@linkplain #isFree free}, and pauses grants. */
  public void clear(SessionId by, List<Wanted> wanted, List<InodeId> contents, long nowNanos) {
    recallAndContend(_ -> true, by, wanted, contents, nowNanos);
  }

  /**
   * Whether a snapshot may be taken or deleted now; otherwise as {@link #clear}. It changes nothing
   * that a stale writer has dirty, unless that has removed the directory.
   *
   * @param parent on which a removal needs a write lease too; null if none is possible
   */
  public boolean clearForSnapshot(
      SessionId by,
      List<Wanted> wanted,
      @Nullable InodeId parent,
      Predicate<SessionId> isStale,
      long nowNanos) {
    Predicate<SessionId> conflicts =
        writer -> parent != null && writers.lastBy(writer, parent) != 0;
    boolean isFree = isFreeBeside(isStale.and(conflicts.negate()), by, wanted, List.of(), nowNanos);
    if (!isFree) {
      recallAndContend(conflicts, by, wanted, List.of(), nowNanos);
    }
    return isFree;
  }

  private void recallAndContend(
      Predicate<SessionId> endsIfStale,
      SessionId by,
      List<Wanted> wanted,
      List<InodeId> contents,
      long nowNanos) {
    for (Wanted one : wanted) {
      InodeId inode = one.inode();
      boolean changesContent = contents.contains(inode);
      wishes.note(inode, by, nowNanos);
      for (LeaseSession reader : conflicting(by, inode, changesContent)) {
        blockers.note(by, reader.id, reader, nowNanos);
        outbox.recallForChange(reader, inode, changesContent, nowNanos);
      }
      SessionId writer = writers.other(by, inode);
      if (writer != null) {
        // Background work never ends a stale session.
        if (!by.equals(SessionId.SYSTEM) && endsIfStale.test(writer)) {
          contended.add(writer);
        }
        blockers.note(by, writer, sessions.get(writer), nowNanos);
        outbox.recallForChange(sessions.get(writer), inode, changesContent, nowNanos);
      }
    }
  }

  /** A change goes into the log; its names were taken, and {@link #isFree} was so just now. */
  public void begin(Entrant entrant) {
    underWay.begin(entrant);
  }

  /** A change certainly is not in the log. */
  public void withdraw(Entrant entrant) {
    underWay.end(entrant);
  }

  /** The log did not take a change, as far as this server knows. */
  public void doubt(Entrant entrant, long nowNanos) {
    underWay.doubt(entrant, nowNanos);
  }

  /**
   * A change has its outcome.
   *
   * @param index of its entry
   */
  public void landed(Entrant entrant, long index) {
    underWay.end(entrant);
    for (Wanted one : entrant.touched()) {
      recent.changed(one.inode(), entrant.by(), index);
      wishes.fulfil(one.inode(), entrant.by());
    }
  }

  /**
   * Recalls the read leases of others on an inode that a session may change soon. As that is a
   * guess, it leaves writers and late sessions alone, and does not pause grants.
   *
   * @return whether a release is worth waiting for
   */
  public boolean recallReaders(SessionId by, InodeId inode, long nowNanos) {
    List<LeaseSession> readers = conflicting(by, inode, false);
    return !readers.isEmpty()
        && writers.other(by, inode) == null
        && readers.stream().allMatch(reader -> reader.lateNanos(nowNanos) < LATE_NANOS)
        && budget.recallEarly(readers, inode, nowNanos);
  }

  /** Downgrades write leases. Nothing waits for that, so it never ends a stale session. */
  public void recallWriters(List<InodeId> inodes, long nowNanos) {
    for (InodeId inode : inodes) {
      SessionId writer = writers.other(SessionId.SYSTEM, inode);
      if (writer != null) {
        outbox.recall(sessions.get(writer), inode, AwaitRecall.Kind.SHARE, nowNanos);
      }
    }
  }

  /** Recalls the write leases of all the state's rows; flush rounds wait until they are clean. */
  public void revokeWriters(List<Written> rows, long nowNanos) {
    revocations.begin(rows, nowNanos);
  }

  /** Starts to flush the writers that pass a filter. One round at a time. */
  public FlushRound beginFlush(Predicate<SessionId> scope) {
    return new FlushRound(sessions, writers, outbox, revocations, scope);
  }

  /** Sessions that are to be told what to give back. */
  public List<SessionId> recalled() {
    return outbox.due();
  }

  /** What a session is to give back, to be sent to it now. */
  public List<Recall> recalls(SessionId id, long nowNanos) {
    return outbox.send(id, sessions.get(id), nowNanos);
  }

  /** Whether a session was asked for a lease that it has not given back: somebody may wait. */
  public boolean owes(SessionId id) {
    LeaseSession session = sessions.get(id);
    return session != null && !session.recalls.isEmpty();
  }

  /** A session has given leases back. */
  public void givenBack(SessionId id, List<Recalled.Done> done, long nowNanos) {
    LeaseSession session = sessions.get(id);
    if (session == null) {
      return;
    }
    for (Recalled.Done one : done) {
      Recall recall = session.recalls.done(one.number());
      if (recall == null) {
        continue;
      }
      answered(session, recall, nowNanos);
      if (one.keepsContent() && recall.kind() == AwaitRecall.Kind.DROP_ATTRIBUTES) {
        holders.add(recall.inode(), session.contentHolder);
      }
      if (one.namedMillis() > 0) {
        long millis =
            session.isReadOnly
                ? Math.min(one.namedMillis(), READ_ONLY_NAMED_MILLIS_MAX)
                : one.namedMillis();
        believed.note(id, recall.inode(), nowNanos + millis * NANOS_PER_MILLI);
      }
    }
  }

  private void answered(LeaseSession session, Recall recall, long nowNanos) {
    if (recall.inode().equals(AwaitRecall.FLUSH)) {
      session.flushes++;
    }
    if (writers.lastBy(session.id, recall.inode()) != 0) {
      writerHeardNanos = nowNanos;
    }
    writers.gaveUp(session.id, recall.inode());
    if (recall.kind() != AwaitRecall.Kind.SHARE) {
      holders.remove(recall.inode(), session.holder);
      holders.remove(recall.inode(), session.contentHolder);
    }
  }

  /** Leases that sessions hold now. */
  public int leaseCount() {
    return Math.clamp(holders.total().leases, 0, Integer.MAX_VALUE);
  }

  /** Recalls in this term, except those of evicted leases. */
  public long recallCount() {
    return outbox.count() - budget.evictionCount();
  }
}
