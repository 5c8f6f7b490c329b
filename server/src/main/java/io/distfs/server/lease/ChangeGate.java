package io.distfs.server.lease;

import io.distfs.server.metadata.AdmittedCommand;
import io.distfs.server.metadata.Batcher;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.Placement;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.CommandCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits a command to the log once no other session has a lease on what it changes, or the
 * delegation of what it locks. Until then the command waits here, and the later ones of its session
 * wait behind it, because they must be applied in order.
 *
 * <pre>
 * command ── no conflicting lease ────────────────────► log
 *    └─ waits, leases are recalled ── released ───────► log
 *                └─ too long: NotYet in its place ────► log    only for sessions with leases
 * </pre>
 *
 * <p>A session with leases may have to commit before it can release one, and that commit must not
 * wait behind a blocked command. Its command is therefore deferred after a moment: the client waits
 * with AWAIT_LEASE, and sends it again. A session without leases has nothing to release, and waits
 * here. Thread-safe; never blocks.
 */
public final class ChangeGate {
  /** Several times what a responsive mount takes to release a lease. */
  private static final long DEFER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A command that has waited for this long no longer yields, whatever the policy says. */
  private static final long YIELD_NANOS_MAX = DEFER_NANOS / 2;

  /** Longer than the read leases of an unresponsive mount last. */
  private static final long SYSTEM_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

  private static final int WAITING_MAX = 16_384;

  private final MetadataState state;
  private final LongSupplier nanoClock;
  private final Leases leases;
  private final DelegationRecalls delegations;
  private final Batcher batcher;
  private final CommandCompletion completion;
  private final Runnable requestRound;

  /** A lane for each session. */
  private final WaitQueue<PendingCommand> waiting = new WaitQueue<>(WAITING_MAX);

  ChangeGate(
      MetadataContext context,
      Leases leases,
      DelegationRecalls delegations,
      Batcher batcher,
      Runnable requestRound) {
    this.state = context.state();
    this.nanoClock = context.nanoClock();
    this.delegations = delegations;
    this.leases = leases;
    this.batcher = batcher;
    this.requestRound = requestRound;
    this.completion = new CommandCompletion(state, leases, nanoClock, this::isIdle, requestRound);
  }

  /**
   * Submits a command to the log, now or once the conflicting leases are released.
   *
   * @param leased whether its session takes leases with the outcome
   */
  public void enter(AdmittedCommand admitted, Responder responder, boolean leased, long nowNanos) {
    var command = new PendingCommand(admitted, responder, leased, completion, nowNanos);
    long lane = command.session().value();
    if (waiting.hasLane(lane) || !pass(command)) {
      int position = waiting.add(lane, command);
      if (position == WaitQueue.FULL) {
        command.rejected(
            Errno.EAGAIN, WAITING_MAX + " commands wait for leases of others; try again");
      }
      if (position <= 1) { // otherwise the command before it has requested a round
        requestRound.run();
      }
    }
  }

  /** Submits or redirects a command; false if it has to wait. */
  private boolean pass(PendingCommand command) {
    if (delegations.blocks(command.asLogged())) {
      return false;
    }
    Footprint footprint = command.footprint();
    if (!footprint.affectsLeases() || command.countIn(leases.countUntracked())) {
      batcher.submit(command.bytes(), command.placement(), command);
      command.propose();
      return true;
    }
    if (!footprint.removed().isEmpty()) {
      touched(footprint); // warms the cache, so that no disk read happens under the table's lock
    }
    Boolean isAdmitted = leases.with(term -> admit(command, term));
    if (isAdmitted == null) {
      batcher.redirect(command);
    } else if (isAdmitted) {
      command.propose();
    }
    return isAdmitted == null || isAdmitted;
  }

  /** Under the table's lock: an admitted command must be queued before another term can begin. */
  private boolean admit(PendingCommand command, TermLeases term) {
    SessionId by = command.session();
    Footprint footprint = command.footprint();
    List<Wanted> touched = touched(footprint);
    long now = nanoClock.getAsLong();
    if (mayYield(command, now) && term.grantor.shouldYield(by, touched)) {
      return false;
    }
    ChangesInFlight inFlight = term.table.inFlight;
    if (!inFlight.reserveEntries(by, footprint)) {
      command.restartWait(now);
      return false;
    }
    if (!footprint.isFlush()
        && !term.grantor.isFreeOrRecall(writeSet(command, touched, term), now)) {
      inFlight.releaseEntries(by, footprint);
      return false;
    }
    Change change = new Change(by, footprint, touched);
    inFlight.begin(change);
    command.admitted(new CommandCompletion.Admission(term, change));
    if (!footprint.removed().isEmpty()) {
      command.countIn(leases.countUncertain());
    }
    batcher.submit(command.bytes(), command.placement(), command);
    return true;
  }

  /** A response that a change has overtaken gets no lease. Beside a busy writer none ever would. */
  private static boolean mayYield(PendingCommand command, long nowNanos) {
    return command.isLeased()
        && !command.footprint().isFlush()
        && nowNanos - command.sinceNanos() < YIELD_NANOS_MAX;
  }

  /**
   * Taking or deleting a snapshot changes nothing that a stale writer has dirty, unless that writer
   * has removed the directory. For that it needs a write lease on the parent.
   */
  private WriteSet writeSet(PendingCommand command, List<Wanted> touched, TermLeases term) {
    if (command.footprint().kind() != MutationKind.SNAPSHOT) {
      return new WriteSet(command.session(), touched, command.footprint().contents());
    }
    InodeId parent = conflictingParent(command);
    return new WriteSet(
        command.session(),
        touched,
        List.of(),
        writer -> parent != null && term.table.writers.has(writer, parent));
  }

  /**
   * The parent of a snapshot's directory, if an unsent removal of that directory would conflict. A
   * temporary snapshot, as backups take, ends with such a removal instead.
   */
  private @Nullable InodeId conflictingParent(PendingCommand snapshot) {
    return snapshot.asLogged().mutation() instanceof Mutation.TakeSnapshot take
            && take.name() == null
        ? null
        : state.parentIfRemovable(snapshot.footprint().inodes().getFirst());
  }

  /** The inodes of a footprint, and those that its removed directory entries now refer to. */
  private List<Wanted> touched(Footprint change) {
    List<Wanted> touched = new ArrayList<>(change.inodes().size() + change.removed().size());
    change.inodes().forEach(inode -> touched.add(new Wanted(inode, false)));
    for (Footprint.Entry entry : change.removed()) {
      InodeId inode = state.named(entry.directory(), entry.name());
      if (inode != null) {
        touched.add(new Wanted(inode, true));
      }
    }
    return touched;
  }

  /** Whether no command waits. */
  boolean isIdle() {
    return waiting.isEmpty();
  }

  /** One round. One thread at a time. */
  void retry() {
    waiting.retry(command -> pass(command) || giveUp(command));
  }

  /** Defers or refuses a command that has waited for too long; false if it waits on. */
  private boolean giveUp(PendingCommand command) {
    long waited = nanoClock.getAsLong() - command.sinceNanos();
    if (command.isLeased() && waited >= DEFER_NANOS) {
      Command filler = command.defer(touched(command.footprint()));
      batcher.submit(CommandCodec.encode(filler), Placement.of(filler, 0), command);
      command.propose();
    } else if (command.session().equals(SessionId.SYSTEM)
        && (waited >= SYSTEM_WAIT_NANOS_MAX || meetsLateWriter(command))) {
      command.rejected(Errno.EBUSY, "a mount has not released its leases");
    } else {
      return false;
    }
    return true;
  }

  private boolean meetsLateWriter(PendingCommand command) {
    if (command.footprint().kind() == MutationKind.SNAPSHOT) {
      InodeId parent = conflictingParent(command);
      if (parent == null || !hasLateWriter(SessionId.SYSTEM, List.of(parent))) {
        return false; // it passes once the writer is stale
      }
    }
    List<InodeId> inodes = touched(command.footprint()).stream().map(Wanted::inode).toList();
    return hasLateWriter(SessionId.SYSTEM, inodes);
  }

  /** See {@link TermLeases#hasLateWriter}. */
  boolean hasLateWriter(SessionId by, List<InodeId> inodes) {
    return leases.test(term -> term.hasLateWriter(by, inodes, nanoClock.getAsLong()));
  }
}
