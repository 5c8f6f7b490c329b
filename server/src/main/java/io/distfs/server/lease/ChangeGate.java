package io.distfs.server.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.metadata.AdmittedCommand;
import io.distfs.server.metadata.Batcher;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets a session's command into the log when nobody else has a lease of what it changes, or the
 * delegation of what it locks. Until then it is held up here, and the session's later ones behind
 * it, as they are applied in their order.
 *
 * <pre>
 * arrival ── nobody else has a lease ──────────────► log
 *    └─ held up, the leases are recalled ─ given back ──► log
 *                └─ too long: NotYet in its place ───► log    only who takes leases
 * </pre>
 *
 * <p>A session that takes leases may have to commit something before it can give one back, and that
 * must not wait behind what others hold up: so it is sent away after a moment, and waits without a
 * place in the line. Sessions of older versions have nothing to give back, and wait here.
 * Thread-safe; never blocks.
 */
public final class ChangeGate {
  /** What a live mount takes to give a lease back, several times over. */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Longer than read leases outlast their holder. */
  private static final long OWN_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

  /** Greatest number of commands held up; beyond it EAGAIN. */
  private static final int HELD_MAX = 16_384;

  private final MetadataState state;
  private final LongSupplier nanoClock;
  private final Leases leases;
  private final DelegationRecalls delegations;
  private final Batcher batcher;
  private final CommandCompletion completion;

  /** Has what is held up looked at again, on another thread. */
  private final Runnable lookSoon;

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<SessionId, Queue<PendingCommand>> held = new HashMap<>();

  @GuardedBy("lock")
  private int heldCount;

  private volatile boolean idle = true;

  ChangeGate(
      MetadataContext context,
      Leases leases,
      DelegationRecalls delegations,
      Batcher batcher,
      Runnable lookSoon) {
    this.state = context.state();
    this.nanoClock = context.nanoClock();
    this.delegations = delegations;
    this.leases = leases;
    this.batcher = batcher;
    this.lookSoon = lookSoon;
    this.completion = new CommandCompletion(state, leases, nanoClock, this::isIdle, lookSoon);
  }

  /** See {@link SystemCommands#proposeGated}. */
  void enterOwn(Mutation mutation, Responder responder) {
    Command command = Command.system(mutation);
    var admitted =
        new AdmittedCommand(
            command, mutation, CommandCodec.encode(command), UnaryOperator.identity());
    enter(admitted, responder, false, nanoClock.getAsLong());
  }

  /**
   * Submits a command to the log, now or once the conflicting leases are released.
   *
   * @param leased whether its session takes leases with the outcome
   */
  public void enter(AdmittedCommand command, Responder responder, boolean leased, long nowNanos) {
    PendingCommand arrival = new PendingCommand(command, responder, leased, completion, nowNanos);
    boolean behindOthers = !idle && hold(arrival, true);
    if (!behindOthers && !pass(arrival)) {
      hold(arrival, false);
      lookSoon.run();
    }
  }

  /**
   * Holds a command up.
   *
   * @param behindOthers only if others of its session are held up already
   */
  private boolean hold(PendingCommand arrival, boolean behindOthers) {
    boolean taken;
    lock.lock();
    try {
      if (behindOthers && !held.containsKey(arrival.by())) {
        return false;
      }
      taken = heldCount < HELD_MAX;
      if (taken) {
        held.computeIfAbsent(arrival.by(), _ -> new ArrayDeque<>()).add(arrival);
        heldCount++;
        idle = false;
      }
    } finally {
      lock.unlock();
    }
    if (!taken) {
      arrival.refused(Errno.EAGAIN, HELD_MAX + " commands wait for leases of others; try again");
    }
    return true;
  }

  /** Lets a command in, if it may; false if it is to wait. */
  private boolean pass(PendingCommand arrival) {
    if (delegations.blocks(arrival.command())) {
      return false;
    }
    if (!arrival.change().affectsLeases()) {
      submit(arrival, arrival.bytes(), arrival.cuts());
      return true;
    }
    AtomicInteger unseen = leases.passUnseen();
    if (unseen != null) {
      arrival.countIn(unseen);
      submit(arrival, arrival.bytes(), arrival.cuts());
      return true;
    }
    if (!arrival.change().removed().isEmpty()) {
      touched(arrival.change()); // so that the disk is not waited for with the table locked
    }
    Boolean passed = leases.with(table -> passes(arrival, table));
    if (passed == null) {
      batcher.redirect(arrival);
    } else if (passed) {
      arrival.propose();
    }
    return passed == null || passed;
  }

  private void submit(PendingCommand arrival, ByteBuffer bytes, int cuts) {
    batcher.submit(bytes, cuts, arrival);
    arrival.propose();
  }

  /** With the table locked: what it lets in must be in the queue before there is another table. */
  private boolean passes(PendingCommand arrival, LeaseTable table) {
    SessionId by = arrival.by();
    List<Wanted> touched = touched(arrival.change());
    long now = nanoClock.getAsLong();
    if (givesWay(arrival, now) && table.isOthersTurn(by, touched)) {
      return false;
    }
    if (!table.takeNames(by, arrival.change())) {
      arrival.waitsForTheLog(now);
      return false;
    }
    if (!arrival.change().isFlush() && !clear(arrival, touched, table, now)) {
      table.releaseNames(by, arrival.change());
      return false;
    }
    Entrant entrant = new Entrant(by, arrival.change(), touched);
    table.begin(entrant);
    arrival.letIn(table, entrant);
    if (!arrival.change().removed().isEmpty()) {
      arrival.countIn(leases.countMisled());
    }
    batcher.submit(arrival.bytes(), arrival.cuts(), arrival);
    return true;
  }

  /** Returns whether no lease conflicts with a command, and recalls those that do. */
  private boolean clear(PendingCommand arrival, List<Wanted> touched, LeaseTable table, long now) {
    SessionId by = arrival.by();
    if (arrival.change().kind() == MutationKind.SNAPSHOT) {
      return table.clearForSnapshot(by, touched, conflictingParent(arrival), leases::isStale, now);
    }
    List<InodeId> contents = arrival.change().contents();
    boolean isFree = table.isFree(by, touched, contents, now);
    if (!isFree) {
      table.clear(by, touched, contents, now);
    }
    return isFree;
  }

  /**
   * The parent of a snapshot's directory, if an unsent removal of that directory would conflict. A
   * temporary snapshot, as backups take, ends with such a removal instead.
   */
  private @Nullable InodeId conflictingParent(PendingCommand snapshot) {
    return snapshot.command().mutation() instanceof Mutation.TakeSnapshot take
            && take.name() == null
        ? null
        : state.parentIfRemovable(snapshot.change().inodes().getFirst());
  }

  /** Who is overtaken gets no lease: beside a busy writer that would be so time after time. */
  private static boolean givesWay(PendingCommand arrival, long nowNanos) {
    return arrival.isLeased()
        && !arrival.change().isFlush()
        && nowNanos - arrival.sinceNanos() < PATIENCE_NANOS / 2;
  }

  /** All inodes that a change touches; nobody else is changing the names that are looked up. */
  private List<Wanted> touched(Footprint change) {
    List<Wanted> touched = new ArrayList<>(change.inodes().size() + change.removed().size());
    change.inodes().forEach(inode -> touched.add(new Wanted(inode, false)));
    for (Footprint.Entry name : change.removed()) {
      InodeId inode = state.named(name.directory(), name.name());
      if (inode != null) {
        touched.add(new Wanted(inode, true));
      }
    }
    return touched;
  }

  /** Whether nothing is held up. */
  boolean isIdle() {
    return idle;
  }

  /** Looks at what is held up again: something was given back, or time has passed. One thread. */
  void look() {
    if (!idle) {
      heldSessions().forEach(this::look);
    }
  }

  private List<SessionId> heldSessions() {
    lock.lock();
    try {
      return List.copyOf(held.keySet());
    } finally {
      lock.unlock();
    }
  }

  private void look(SessionId session) {
    for (PendingCommand first = first(session); first != null; first = first(session)) {
      if (!pass(first)) {
        long waited = nanoClock.getAsLong() - first.sinceNanos();
        if (first.isLeased() && waited >= PATIENCE_NANOS) {
          first.sendAway(touched(first.change()));
          submit(first, first.notYet(), 0);
        } else if (session.equals(SessionId.SYSTEM)
            && (waited >= OWN_NANOS_MAX || meetsLateWriter(first))) {
          first.refused(Errno.EBUSY, "a mount has not released its leases");
        } else {
          return;
        }
      }
      removeFirst(session); // only now: what comes meanwhile is to stay behind it
    }
  }

  private boolean meetsLateWriter(PendingCommand arrival) {
    List<InodeId> inodes = touched(arrival.change()).stream().map(Wanted::inode).toList();
    if (arrival.change().kind() == MutationKind.SNAPSHOT) {
      InodeId parent = conflictingParent(arrival);
      if (parent == null || !hasLateWriter(arrival, List.of(parent))) {
        return false; // it passes once the writer is stale
      }
    }
    return hasLateWriter(arrival, inodes);
  }

  private boolean hasLateWriter(PendingCommand arrival, List<InodeId> inodes) {
    Boolean late =
        leases.with(table -> table.hasLateWriter(arrival.by(), inodes, nanoClock.getAsLong()));
    return late != null && late;
  }

  private @Nullable PendingCommand first(SessionId session) {
    lock.lock();
    try {
      Queue<PendingCommand> queue = held.get(session);
      return queue == null ? null : queue.peek();
    } finally {
      lock.unlock();
    }
  }

  private void removeFirst(SessionId session) {
    lock.lock();
    try {
      Queue<PendingCommand> queue = held.get(session);
      if (queue != null && queue.poll() != null) {
        heldCount--;
        if (queue.isEmpty()) {
          held.remove(session);
          idle = held.isEmpty();
        }
      }
    } finally {
      lock.unlock();
    }
  }
}
