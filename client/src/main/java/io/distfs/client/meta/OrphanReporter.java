package io.distfs.client.meta;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.OrphanPage;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the server which unlinked files this client still holds open or refers to, so that it can
 * free the others. Reports are coalesced. Thread-safe; {@link #tick} is called a few times a
 * second.
 *
 * <p>An open registers as holding the inode before it asks the server about it. So either a report
 * sees it, or the open is told by the server that the inode has no name any more and is refused:
 * never is an inode freed under an open that succeeded. One that is only referred to, and opened
 * later, has to be {@linkplain #keeps kept}.
 *
 * <p>The replies to keep-alives bring the new orphans. If none is held here, the client commits
 * nothing, and only advances the {@linkplain #position position} that its keep-alives carry.
 */
final class OrphanReporter {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanReporter.class);
  private static final int PAGE = 4096;

  /** Longer than a report takes that has to ask again. */
  private static final Duration REPORT_MAX = Duration.ofSeconds(30);

  /** Dirty changes have left by themselves after this time. */
  private static final long FLUSH_NANOS = 1_500_000_000L;

  private final HeldInodes table;
  private final Function<Query, Answer> queries;
  private final ClientClock clock;
  private final Executor background;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private @Nullable MetaSession session;

  @GuardedBy("lock")
  private final ReportPace pace;

  @GuardedBy("lock")
  private long reportedUpTo;

  @GuardedBy("lock")
  private Set<InodeId> heldReported = Set.of();

  @GuardedBy("lock")
  private boolean wanted;

  /** Follows {@link #reportedUpTo} once all that is held up to there is committed. */
  @GuardedBy("lock")
  private long position = KeepAlive.NO_POSITION;

  /** How far the last submitted report went. */
  @GuardedBy("lock")
  private long submittedUpTo;

  /** The number of the last submitted report; 0 once it has succeeded. */
  @GuardedBy("lock")
  private long uncommitted;

  /** How many reports were submitted. */
  @GuardedBy("lock")
  private long reports;

  /** Of the last reply to a keep-alive. */
  @GuardedBy("lock")
  private @Nullable OrphanPage page;

  @GuardedBy("lock")
  private long newest;

  @GuardedBy("lock")
  private long wantedSince;

  @GuardedBy("lock")
  private boolean running;

  /** Ends with the report that is running, or was last. */
  @GuardedBy("lock")
  private CompletableFuture<Void> report = CompletableFuture.completedFuture(null);

  /** Whether another session than the first is heard of. */
  @GuardedBy("lock")
  private boolean replaced;

  /** Removed by this client, and not reported as given up. */
  private final Set<InodeId> removedHere = ConcurrentHashMap.newKeySet();

  /** Until the first report, any orphan may have been removed by a predecessor. */
  private volatile boolean isInherited;

  OrphanReporter(
      HeldInodes table, Function<Query, Answer> queries, ClientClock clock, Executor background) {
    this.table = table;
    this.queries = queries;
    this.clock = clock;
    this.background = background;
    this.pace = new ReportPace(clock.nanos());
  }

  /** The session was another process's. */
  void inherit(MetaSession from) {
    isInherited = true;
    heard(from, new KeepAlive.Reply(0, 0, 0));
  }

  /** See {@link KeepAlive#orphanPosition}. */
  long position(MetaSession of) {
    lock.lock();
    try {
      return session == of ? position : KeepAlive.NO_POSITION;
    } finally {
      lock.unlock();
    }
  }

  /** The leader has replied to a keep-alive. */
  void heard(MetaSession from, KeepAlive.Reply reply) {
    lock.lock();
    try {
      boolean begins = session != from;
      if (begins) {
        replaced = session != null;
        // From the first orphan on: this may be heard late, when files are open already.
        reportedUpTo = 0;
        position = KeepAlive.NO_POSITION;
        submittedUpTo = 0;
        heldReported = Set.of();
        session = from;
        want();
      }
      page = reply.orphans();
      newest = reply.orphanSequence();
      pace.heard(newest, clock.nanos());
      if (page != null && (from.takeMadeUnnamed() || page.reported() > submittedUpTo)) {
        want(); // only a commit releases what the servers hold unasked
      } else if (newest > reportedUpTo) {
        wantInTime();
      }
    } finally {
      lock.unlock();
    }
  }

  /** See {@link MetadataClient#unlinked}. */
  void unlinked(InodeId inode) {
    removed(inode);
    lock.lock();
    try {
      want();
    } finally {
      lock.unlock();
    }
  }

  /** See {@link MetadataClient#unlinkedAhead}. */
  void unlinkedAhead(InodeId inode, long number, long bytes) {
    removed(inode);
    boolean isOpen = table.holds(inode);
    lock.lock();
    try {
      pace.removedAhead(number, bytes);
      if (isOpen) {
        pace.press(); // once its write lease is over, only a report keeps it for a stale session
      }
      wantInTime();
    } finally {
      lock.unlock();
    }
  }

  private void removed(InodeId inode) {
    if (removedHere.size() < Mutation.HELD_MAX) {
      boolean _ = removedHere.add(inode);
    }
  }

  /**
   * Whether the servers keep an inode without a name for this client: it has never said that it
   * holds it no more. To be asked when it is registered as open; where no report has spoken of it
   * yet, waits for one.
   */
  boolean keeps(InodeId inode) {
    boolean asked = false;
    while (true) {
      CompletableFuture<Void> current;
      boolean begins;
      lock.lock();
      try {
        if (asked || heldReported.contains(inode)) {
          return heldReported.contains(inode);
        }
        begins = !running;
        if (begins) {
          begin();
        }
        current = report;
      } finally {
        lock.unlock();
      }
      if (begins) {
        background.execute(this::report);
      }
      Void _ = Waiting.on(current, REPORT_MAX, "report of held inodes");
      asked = begins; // one that was running may have passed it by
    }
  }

  /** See {@link MetadataClient#reportIfOpen}. */
  void reportIfOpen(InodeId inode) {
    try {
      boolean _ = table.holds(inode) && keeps(inode);
    } catch (FsException e) { // the removal itself is done
      LOG.debug("inode {} is reported later: {}", inode, e.getMessage());
    }
  }

  /** The last open of an inode is gone, or the last reference to it. */
  void released(InodeId inode) {
    lock.lock();
    try {
      if (heldReported.contains(inode)) {
        want();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Starts a report when one is due. The session is the one that lives, if any. */
  void tick(@Nullable MetaSession alive) {
    boolean isDirty = alive != null && alive.dirty().count() > 0;
    Runnable task = this::report;
    lock.lock();
    try {
      if (isDirty) {
        pace.dirty(clock.nanos());
      }
      if (!wanted || running || !pace.isDue(wantedSince, reportedUpTo, clock.nanos())) {
        return;
      }
      OrphanPage next = page;
      if (next != null && alive != null && alive == session && pace.allowsPosition(reportedUpTo)) {
        if (uncommitted != 0 || next.after() != reportedUpTo || newest <= reportedUpTo) {
          wanted = newest > reportedUpTo;
          return; // the next keep-alive brings the page that is needed
        }
        if (isDirty && clock.nanos() - wantedSince < FLUSH_NANOS) {
          return; // passing flushes, so the removals of others would split this client's batches
        }
        Set<InodeId> before = heldReported;
        boolean isComplete = next.upTo() >= newest;
        task = () -> pass(alive, before, next, isComplete);
      }
      begin();
    } finally {
      lock.unlock();
    }
    background.execute(task);
  }

  @GuardedBy("lock")
  private void begin() {
    wanted = false;
    running = true;
    pace.begin();
    report = new CompletableFuture<>();
  }

  @GuardedBy("lock")
  private void want() {
    pace.press();
    wantInTime();
  }

  @GuardedBy("lock")
  private void wantInTime() {
    if (!wanted) {
      wanted = true;
      wantedSince = clock.nanos();
    }
  }

  /** Advances the position if that leaves the held set as it is; otherwise a report follows. */
  private void pass(MetaSession passing, Set<InodeId> before, OrphanPage next, boolean isComplete) {
    boolean done = false;
    try {
      Found rest = isComplete ? new Found(Set.of(), next.upTo()) : query(next.upTo(), true);
      if (rest.held.isEmpty()
          && held(next.inodes(), true).isEmpty()
          && held(before, true).equals(before)) {
        Waiting.until(passing.dirty().push()); // a closed orphan may still have dirty changes
        // After a take-over, only the successor knows what is open.
        done = !passing.isFrozen() && advance(passing, next.after(), rest.upTo);
      }
    } catch (FsException e) {
      LOG.debug("orphans not examined, a report follows: {}", e.getMessage());
    } finally {
      finish(done);
    }
  }

  private boolean advance(MetaSession passing, long from, long upTo) {
    lock.lock();
    try {
      if (session != passing || reportedUpTo != from) {
        return false;
      }
      reportedUpTo = upTo;
      position = upTo;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** The orphans of a range that are held here, and its end. */
  private record Found(Set<InodeId> held, long upTo) {}

  private Found query(long from, boolean asksReferences) {
    Set<InodeId> held = new HashSet<>();
    long upTo = from;
    int count;
    do {
      if (!(queries.apply(new Query.OrphansAfter(upTo, PAGE)) instanceof Answer.Orphans some)) {
        throw new FsException(Errno.EPROTO, "unexpected response to a query for orphans");
      }
      if (isInherited) {
        some.inodes().forEach(this::removed);
      }
      held.addAll(held(some.inodes(), asksReferences));
      count = some.inodes().size();
      upTo = Math.max(upTo, some.upTo());
    } while (count == PAGE);
    return new Found(held, upTo);
  }

  private void report() {
    MetaSession reporting;
    Set<InodeId> before;
    long from;
    boolean asksReferences;
    lock.lock();
    try {
      reporting = session;
      before = heldReported;
      from = reportedUpTo;
      // What the session before has kept may be half freed: only who has it open keeps it then.
      asksReferences = !replaced || from > 0;
    } finally {
      lock.unlock();
    }
    boolean done = false;
    try {
      done =
          reporting == null
              || !reporting.alive()
              || report(reporting, before, from, asksReferences);
    } catch (FsException e) {
      LOG.debug("report of held orphans failed, comes again: {}", e.getMessage());
    } finally {
      finish(done);
    }
  }

  private boolean report(
      MetaSession reporting, Set<InodeId> before, long from, boolean asksReferences) {
    Set<InodeId> held = held(before, true);
    Found found = query(from, asksReferences);
    held.addAll(found.held);
    long upTo = found.upTo;
    isInherited = false;
    if (held.size() > Mutation.HELD_MAX) {
      boolean _ = held.retainAll(held(held, false)); // what is open comes first
    }
    if (held.size() > Mutation.HELD_MAX) {
      LOG.warn(
          "{} unlinked files are open, more than a report holds; freeing of space is" + " delayed",
          held.size());
      withdrawPosition();
      return true;
    }
    if (!setHeld(reporting, held)) {
      return false;
    }
    // Who opens what is given up here either is seen now, or sees that it is not kept.
    Set<InodeId> told = new HashSet<>(held);
    told.addAll(held(before, false));
    boolean _ = setHeld(reporting, told);
    // What is given up may have dirty changes. To be numbered behind these would put claims there.
    Waiting.until(reporting.dirty().push());
    CompletableFuture<Outcome> sent =
        reporting.submit(new Mutation.ReportHeld(upTo, List.copyOf(told)));
    // A release between the check and here has not seen the new set.
    boolean isReleased = held(told, true).size() < told.size();
    long number;
    lock.lock();
    try {
      number = ++reports;
      if (session == reporting) {
        reportedUpTo = upTo;
        submittedUpTo = upTo;
        uncommitted = number;
        if (isReleased) {
          want();
        }
      }
    } finally {
      lock.unlock();
    }
    CompletableFuture<Outcome> _ =
        sent.whenComplete(
            (outcome, thrown) -> {
              LOG.debug("reported {} held orphans", told.size(), thrown);
              if (thrown == null && outcome.errno() == Errno.OK) {
                committed(reporting, number, upTo);
              } else {
                reportAgain(reporting, from);
              }
            });
    return true;
  }

  /** Those of the inodes that are open here, or referred to if that counts. */
  private Set<InodeId> held(Collection<InodeId> nameless, boolean asksReferences) {
    Set<InodeId> held = new HashSet<>();
    List<InodeId> others = new ArrayList<>();
    for (InodeId inode : nameless) {
      boolean _ = table.holds(inode) ? held.add(inode) : others.add(inode);
    }
    if (asksReferences && !others.isEmpty()) {
      held.addAll(table.referredTo(others, removedHere));
      others.removeAll(held);
    }
    if (asksReferences) {
      others.forEach(removedHere::remove);
    }
    return held;
  }

  /** False if another session has begun. */
  private boolean setHeld(MetaSession reporting, Set<InodeId> held) {
    lock.lock();
    try {
      if (session != reporting) {
        return false;
      }
      heldReported = held;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** No page comes without a position, so each reply causes a report until one succeeds. */
  private void withdrawPosition() {
    lock.lock();
    try {
      position = KeepAlive.NO_POSITION;
    } finally {
      lock.unlock();
    }
  }

  private void committed(MetaSession reported, long number, long upTo) {
    lock.lock();
    try {
      if (session == reported && number == uncommitted) {
        uncommitted = 0;
        position = upTo;
      }
    } finally {
      lock.unlock();
    }
  }

  /** It may never have been sent, and the servers free nothing before they have it. */
  private void reportAgain(MetaSession reported, long from) {
    lock.lock();
    try {
      if (session == reported) {
        reportedUpTo = Math.min(reportedUpTo, from);
        want();
      }
    } finally {
      lock.unlock();
    }
  }

  private void finish(boolean done) {
    CompletableFuture<Void> finished;
    lock.lock();
    try {
      running = false;
      finished = report;
      if (!done) {
        want();
      }
    } finally {
      lock.unlock();
    }
    finished.complete(null);
  }
}
