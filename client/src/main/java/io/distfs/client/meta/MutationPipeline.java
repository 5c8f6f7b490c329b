package io.distfs.client.meta;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.BeforeWait;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.ChangeJournal.Cargo;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.trace.CallTrace;
import io.distfs.client.uplink.UploadDemand;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The numbered mutations of one session that are not resolved yet: which to send next, which are
 * outstanding. Does no I/O itself. Thread-safe.
 *
 * <pre>
 *   resolved │ lowestOpen … sent, outstanding … │ nextToSend … not sent │ nextSequence
 * </pre>
 *
 * <p>When sending failed, {@link #rewind} moves {@code nextToSend} back to the lowest open one: all
 * that is outstanding goes out again, in order, under the same numbers, so that the server applies
 * each exactly once. A mutation given up by its caller stays until it is resolved: the server takes
 * later numbers only after it.
 */
final class MutationPipeline {
  /** Says nothing new and changes nothing. */
  private static final Mutation FILLER = new Mutation.ReportHeld(0, List.of());

  /** Stands for the outcome of a command that has changed nothing. */
  static final Outcome NOT_APPLIED = Outcome.refused(Errno.EAGAIN);

  private static final long WAIT_ROUND_NANOS = 100_000_000L;

  /** The time that is given to what has no deadline. */
  static final long NEVER_NANOS = Long.MAX_VALUE / 4;

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Condition changed = lock.newCondition();
  private final ClientClock clock;
  private final UploadDemand demand;
  private final ChangeJournal journal;
  private final ChangeJournal.Author session;

  @GuardedBy("lock")
  private final TreeMap<Long, PendingMutation> open = new TreeMap<>();

  @GuardedBy("lock")
  private final PartQueue ahead = new PartQueue();

  @GuardedBy("lock")
  private long nextSequence = 1;

  @GuardedBy("lock")
  private long nextToSend = 1;

  @GuardedBy("lock")
  private int generation;

  @GuardedBy("lock")
  private long changes;

  /** Mutations that wait for barriers. No barrier is raised meanwhile, or they could starve. */
  @GuardedBy("lock")
  private int barrierWaiters;

  @GuardedBy("lock")
  private boolean halted;

  @GuardedBy("lock")
  private boolean frozen;

  @GuardedBy("lock")
  private @Nullable FsException ended;

  MutationPipeline(
      ClientClock clock, UploadDemand demand, ChangeJournal journal, ChangeJournal.Author session) {
    this.journal = journal;
    this.session = session;
    this.demand = demand;
    this.clock = clock;
  }

  /** What to send now, as of one generation of sending. */
  record Sending(PendingMutation entry, int generation, long lowestOpen, Mutation mutation) {}

  /**
   * Numbers a mutation. Blocks while its number would be {@link Command#OPEN_MAX} above the lowest
   * open one, which the servers refuse, or while the supplier gives null (no id to be had yet); it
   * runs under the lock, so that ids ascend with the numbers.
   *
   * @param end by when it is to have its outcome
   * @throws FsException ETIMEDOUT if there was no room in time; what the session ended with
   */
  PendingMutation add(Supplier<@Nullable Mutation> supplier, Timeout end) {
    return add(new Wish(supplier, end, Cargo.NONE), true, _ -> false);
  }

  /** The arguments of {@link #add(Supplier, Timeout)}, and what the command is journaled with. */
  record Wish(Supplier<@Nullable Mutation> supplier, Timeout end, Cargo cargo) {}

  /** As {@link #add(Supplier, Timeout)}. */
  PendingMutation add(Wish wish) {
    return add(wish, true, _ -> false);
  }

  /** As {@link #add(Supplier, Timeout)}, at the position that suits a mutation like this one. */
  PendingMutation addLike(Mutation like, Wish wish) {
    Footprint footprint = Footprint.of(like);
    if (!footprint
        .kind()
        .isOrdered()) { // it changes no file, so it need not wait behind what is dirty
      return add(wish, false, _ -> true);
    }
    // An upload may need ids, or a synchronous change of its file, before its barrier can lift.
    return switch (like) {
      case Mutation.GrantBlocks _, Mutation.GrantInodes _, Mutation.CloseSession _ ->
          add(wish, true, _ -> true);
      default ->
          add(
              wish,
              true,
              file ->
                  footprint.inodes().equals(List.of(file))
                      && (servesUpload(like) || !isFollowed(file)));
    };
  }

  private static boolean servesUpload(Mutation mutation) {
    return switch (mutation) {
      case Mutation.WriteData _,
          Mutation.AppendData _,
          Mutation.RelocateData _,
          Mutation.Allocate _ ->
          true;
      default -> false;
    };
  }

  /** See {@link QueueBarriers#isFollowed}. */
  boolean isFollowed(InodeId file) {
    lock.lock();
    try {
      return ahead.barriers().isFollowed(file);
    } finally {
      lock.unlock();
    }
  }

  private PendingMutation add(Wish wish, boolean isInOrder, Predicate<InodeId> precedesBarrierOf) {
    Supplier<PendingMutation> numbering = () -> addInTurn(wish, isInOrder, precedesBarrierOf);
    return isHeld(precedesBarrierOf) ? demand.during(numbering) : numbering.get();
  }

  private boolean isHeld(Predicate<InodeId> precedesBarrierOf) {
    lock.lock();
    try {
      InodeId uploading = ahead.barriers().firstFile();
      return uploading != null && !precedesBarrierOf.test(uploading);
    } finally {
      lock.unlock();
    }
  }

  private PendingMutation addInTurn(
      Wish wish, boolean isInOrder, Predicate<InodeId> precedesBarrierOf) {
    lock.lock();
    try {
      while (true) {
        if (ended != null) {
          throw new FsException(ended.errno(), "session ended", ended);
        }
        boolean isHeld = isHeld(precedesBarrierOf);
        if (isInOrder && !isHeld) {
          numberAhead();
        }
        Mutation mutation = !isHeld && hasRoom() ? wish.supplier.get() : null;
        if (mutation != null) {
          return number(mutation, wish);
        }
        if (wish.end.hasPassed(clock.runningNanos())) {
          throw new FsException(
              Errno.ETIMEDOUT,
              isHeld
                  ? "not sent: closed inode "
                      + ahead.barriers().firstFile()
                      + " is still being uploaded"
                  : "not sent: " + open.size() + " mutations open, none resolved");
        }
        barrierWaiters += isHeld ? 1 : 0;
        awaitChange();
        barrierWaiters -= isHeld ? 1 : 0;
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean hasRoom() {
    return open.isEmpty() || nextSequence - open.firstKey() < Command.OPEN_MAX;
  }

  /** See {@link DirtyQueue#hasRoom}. */
  boolean hasRoomAhead(long ageNanosMax) {
    lock.lock();
    try {
      return ended != null || ahead.hasRoom(clock.nanos() - ageNanosMax);
    } finally {
      lock.unlock();
    }
  }

  /** Waits until there is; false if that takes too long. */
  boolean awaitRoomAhead(long ageNanosMax, Deadline deadline) {
    lock.lock();
    try {
      while (!hasRoomAhead(ageNanosMax)) {
        if (deadline.passed()) {
          return false;
        }
        awaitChange();
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes a change whose caller is told at once that it is done.
   *
   * @param make runs under the lock, as in {@link #add}
   * @return null if there is no such change, a barrier refuses it, or the session is over
   */
  <T extends DirtyChange> @Nullable T addAhead(Supplier<@Nullable T> make) {
    lock.lock();
    try {
      T change = ended == null ? make.get() : null;
      return change != null && ahead.add(change) ? change : null;
    } finally {
      lock.unlock();
    }
  }

  /** Raises a barrier for a file; false if that is not possible now. */
  boolean raiseBarrier(InodeId file) {
    lock.lock();
    try {
      if (ended != null || barrierWaiters > 0) {
        return false;
      }
      ahead.barriers().raise(file);
      journal.raiseBarrier(file);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Undoes one {@link #raiseBarrier}. */
  void liftBarrier(InodeId file) {
    lock.lock();
    try {
      if (ended == null) {
        ahead.barriers().lift(file);
        if (!ahead.barriers().has(file)) {
          journal.liftBarrier(file);
        }
        signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /** See {@link PartQueue#lowestHeldBlock}. */
  long lowestHeldBlock() {
    lock.lock();
    try {
      return ahead.lowestHeldBlock();
    } finally {
      lock.unlock();
    }
  }

  /** As many as there are numbers for; all of a session that has ended. */
  @GuardedBy("lock")
  private void numberAhead() {
    ahead.cut();
    while (ahead.hasUntaken() && (ended != null || hasRoom())) {
      number(ahead.take());
    }
  }

  @GuardedBy("lock")
  private void number(PartQueue.Piece piece) {
    Mutation mutation = piece.mutation();
    PendingMutation entry =
        number(mutation, new Wish(() -> mutation, never(), new Cargo(0, piece.positions())));
    entry.piece = piece;
    var _ = entry.outcome.whenComplete((outcome, _) -> piece.ended(outcome));
  }

  @GuardedBy("lock")
  private PendingMutation number(Mutation mutation, Wish wish) {
    PendingMutation entry = new PendingMutation(nextSequence++, wish.supplier, mutation, wish.end);
    entry.cargo = wish.cargo;
    open.put(entry.sequence, entry);
    if (ended == null && !frozen) {
      journalNumbers();
      journal.addCommand(session, entry.sequence, mutation, wish.cargo);
    }
    return entry;
  }

  @GuardedBy("lock")
  private void journalNumbers() {
    journal.setNumbers(new ReplayRecord.Numbers(session.id(), lowestOpen(), nextSequence));
  }

  /** For what has no deadline. */
  Timeout never() {
    return Timeout.at(clock.runningNanos() + NEVER_NANOS);
  }

  /** Takes a predecessor's open commands, which the journal has already, before any is added. */
  List<CompletableFuture<Outcome>> inherit(List<Mutation> commands) {
    lock.lock();
    try {
      for (Mutation command : commands) {
        PendingMutation entry =
            new PendingMutation(nextSequence++, () -> command, command, never());
        entry.attempts = 1;
        open.put(entry.sequence, entry);
      }
      return open.values().stream().map(entry -> entry.outcome).toList();
    } finally {
      lock.unlock();
    }
  }

  /** Has all that was changed ahead leave with the next round of sending; ends when it is over. */
  CompletableFuture<Void> pushAhead(@Nullable InodeId file) {
    lock.lock();
    try {
      return ahead.push(file);
    } finally {
      lock.unlock();
    }
  }

  /** See {@link DirtyQueue#isDue}. */
  boolean isDueAhead(long ageNanos) {
    lock.lock();
    try {
      return ahead.isDue(clock.nanos() - ageNanos);
    } finally {
      lock.unlock();
    }
  }

  /** See {@link DirtyQueue#isInFlight}. */
  boolean isInFlightAhead() {
    lock.lock();
    try {
      return ahead.hasPieces();
    } finally {
      lock.unlock();
    }
  }

  /** See {@link DirtyQueue#count}. */
  int countAhead() {
    lock.lock();
    try {
      return ahead.count();
    } finally {
      lock.unlock();
    }
  }

  /** All below this number are resolved. */
  long lowestOpen() {
    lock.lock();
    try {
      return open.isEmpty() ? nextSequence : open.firstKey();
    } finally {
      lock.unlock();
    }
  }

  /** Sets the first number, before anything is added. */
  void startAt(long first) {
    lock.lock();
    try {
      nextSequence = first;
      nextToSend = first;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sends nothing until {@link #thaw}, and returns the next number; or 0 if anything is unresolved.
   */
  long freeze() {
    lock.lock();
    try {
      frozen = ended == null && open.isEmpty() && ahead.count() == 0;
      return frozen ? nextSequence : 0;
    } finally {
      lock.unlock();
    }
  }

  boolean isFrozen() {
    lock.lock();
    try {
      return frozen;
    } finally {
      lock.unlock();
    }
  }

  void thaw() {
    lock.lock();
    try {
      frozen = false;
      if (ended == null) {
        journalNumbers();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * A resumption is sent alone. The servers refuse it while earlier commands are open, and their
   * response to one that overtook it would look as if they had lost changes.
   */
  @GuardedBy("lock")
  private boolean awaitsResumption(PendingMutation entry) {
    PendingMutation first = open.firstEntry().getValue();
    return first.sequence < entry.sequence
        && (first.mutation instanceof Mutation.ResumeSession
            || entry.mutation instanceof Mutation.ResumeSession);
  }

  /** The next one to send, or null if all are sent or sending is halted. */
  @Nullable Sending next() {
    lock.lock();
    try {
      if (halted || frozen || ended != null) {
        return null;
      }
      if (ahead.hasSendable() && hasRoom()) {
        number(ahead.take()); // no sooner: what is not in order passes those without a number
      }
      Map.Entry<Long, PendingMutation> next = open.ceilingEntry(nextToSend);
      if (next == null || awaitsResumption(next.getValue())) {
        return null;
      }
      PendingMutation entry = next.getValue();
      if (entry.piece != null && !ahead.mayBeSent(entry.piece)) {
        return null;
      }
      nextToSend = next.getKey() + 1;
      entry.attempts++;
      return new Sending(entry, generation, open.firstKey(), entry.mutation);
    } finally {
      lock.unlock();
    }
  }

  /** The attempt that {@link #next} has counted did not leave this process. */
  void notSent(PendingMutation entry) {
    lock.lock();
    try {
      entry.attempts--;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes a resolved one out. The caller completes its future, unless this is false: it was
   * resolved before, or given up.
   */
  boolean resolve(PendingMutation entry, Outcome outcome) {
    lock.lock();
    try {
      boolean was = open.remove(entry.sequence, entry);
      if (was) { // under the lock: the next command tells the servers to forget the outcome
        journal.settle(session.id(), entry.sequence, outcome);
      }
      if (was && entry.piece != null) {
        ahead.remove(entry.piece);
      }
      signal();
      return was && !entry.givenUp;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sending of that generation failed: nothing more is sent until {@link #rewind}. True for the
   * first who says so, who is to recover.
   */
  boolean halt(int failedGeneration) {
    lock.lock();
    try {
      if (failedGeneration != generation || halted || ended != null) {
        return false;
      }
      generation++;
      halted = true;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Everything open is to be sent again, in order. */
  void rewind() {
    lock.lock();
    try {
      nextToSend = open.isEmpty() ? nextSequence : open.firstKey();
      halted = false;
    } finally {
      lock.unlock();
    }
  }

  /**
   * A refused entry's number is used for something harmless, so that later ones can follow. False
   * if it already was.
   */
  boolean fill(PendingMutation entry) {
    lock.lock();
    try {
      boolean was = entry.mutation.equals(FILLER);
      replaceByFiller(entry);
      return !was;
    } finally {
      lock.unlock();
    }
  }

  /** The filler's outcome must not be taken for that of the original. */
  @GuardedBy("lock")
  private void replaceByFiller(PendingMutation entry) {
    entry.mutation = FILLER;
    if (ended == null) {
      journal.settle(session.id(), entry.sequence, NOT_APPLIED);
    }
  }

  /** A mutation past its deadline; if it was never sent, it has not happened and never will. */
  record Late(PendingMutation entry, boolean sent) {}

  /** Those past their deadline; each stays open until it is resolved, an unsent one as filler. */
  List<Late> expired() {
    long now = clock.runningNanos();
    List<Late> late = new ArrayList<>();
    lock.lock();
    try {
      for (PendingMutation entry : open.values()) {
        // One that is sent anew is due earlier than those before it.
        if (entry.timeout.hasPassed(now)
            && !entry.outcome.isDone()
            && !(entry.timeout.onlyIfUnsent() && entry.attempts > 0)) {
          late.add(new Late(entry, entry.attempts > 0));
          if (entry.attempts == 0) {
            replaceByFiller(entry);
            entry.givenUp = true;
          }
        }
      }
      return late;
    } finally {
      lock.unlock();
    }
  }

  /**
   * The servers do not know the session: if that was the first they heard of this entry, neither it
   * nor any behind it has happened, for they are taken in order.
   */
  void unknownSession(PendingMutation entry) {
    lock.lock();
    try {
      if (entry.attempts == 1) {
        open.tailMap(entry.sequence).values().forEach(behind -> behind.impossible = true);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Nothing can be added any more; gives back what was open. The first reason stays. */
  List<PendingMutation> end(FsException reason) {
    lock.lock();
    try {
      if (ended != null) {
        return List.of();
      }
      ended = reason;
      ahead.barriers().liftAll();
      numberAhead();
      open.values().forEach(entry -> entry.impossible |= entry.attempts == 0);
      List<PendingMutation> left = List.copyOf(open.values());
      open.clear();
      signal();
      return left;
    } finally {
      lock.unlock();
    }
  }

  /** Wakes whoever waits in {@link #add}: there may be ids now. */
  void wake() {
    lock.lock();
    try {
      signal();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void signal() {
    changes++;
    changed.signalAll();
  }

  @GuardedBy("lock")
  private void awaitChange() {
    CallTrace.expect(WaitReason.COMMIT);
    BeforeWait.waiting();
    boolean interrupted = Thread.interrupted();
    try {
      // Short rounds, because the deadline is told by a clock that tests move by hand.
      long left = WAIT_ROUND_NANOS;
      long seen = changes;
      while (seen == changes && left > 0) {
        left = Scheduler.current().awaitNanos(changed, left);
      }
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
