package io.distfs.server.lease;

import io.distfs.server.metadata.AdmittedCommand;
import io.distfs.server.metadata.ReadOnlyGuard;
import io.distfs.server.metadata.Waiter;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.OutcomeCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A session's command on its way into the log, and its outcome on the way back. Confined to the
 * {@link ChangeGate} until the log has it.
 */
final class PendingCommand implements Waiter {
  private final Command command;
  private final Mutation logged;
  private final ByteBuffer bytes;
  private final UnaryOperator<Outcome> response;

  private final Footprint change;
  private final Responder responder;
  private final boolean leased;
  private final boolean mayGoOn;
  private final CommandCompletion completion;
  private long sinceNanos;

  private @Nullable LeaseTable table;
  private @Nullable Entrant entrant;
  private @Nullable AtomicInteger countedIn;
  private List<Wanted> inTheWay = List.of();
  private volatile @Nullable Runnable proposal;

  /**
   * A command that has come.
   *
   * @param leased whether its session takes leases with the outcome, and can be sent away
   */
  PendingCommand(
      AdmittedCommand admitted,
      Responder responder,
      boolean leased,
      CommandCompletion completion,
      long nowNanos) {
    this.command = admitted.command();
    this.logged = admitted.logged();
    this.bytes = admitted.bytes();
    this.response = admitted.response();
    // A refusal in its place changes nothing.
    this.change = Footprint.of(admitted.logged()).unleased();
    this.responder = responder;
    this.leased = leased;
    this.mayGoOn = admitted.logged() instanceof Mutation.Together;
    this.completion = completion;
    this.sinceNanos = nowNanos;
  }

  ByteBuffer bytes() {
    return bytes;
  }

  int cuts() {
    return change.cost().cuts();
  }

  long sinceNanos() {
    return sinceNanos;
  }

  /**
   * It has only waited for commits until now, which end by themselves: that time does not count.
   */
  void waitsForTheLog(long nowNanos) {
    sinceNanos = nowNanos;
  }

  /** What goes into the log in its place, so that the session's later commands have their turn. */
  ByteBuffer notYet() {
    return CommandCodec.encode(
        new Command(
            command.session(), command.sequence(), command.lowestOpen(), new Mutation.NotYet()));
  }

  /** As it is logged: a refused lock must recall no delegation. */
  Command command() {
    return new Command(command.session(), command.sequence(), command.lowestOpen(), logged);
  }

  SessionId by() {
    return command.session();
  }

  Footprint change() {
    return change;
  }

  boolean isLeased() {
    return leased;
  }

  /** It is let in, by this table. */
  void letIn(LeaseTable by, Entrant as) {
    table = by;
    entrant = as;
  }

  /** Nobody gets leases before it has landed; it is counted there, if anywhere. */
  void countIn(@Nullable AtomicInteger counter) {
    countedIn = counter;
  }

  private void countOut() {
    AtomicInteger counter = countedIn;
    if (counter != null) {
      counter.decrementAndGet();
    }
  }

  /** It is not, because others have leases of these. */
  void sendAway(List<Wanted> touched) {
    inTheWay = touched;
  }

  @Override
  public void decided(Outcome outcome) {
    answer(outcome, inTheWay.isEmpty() && !change.isFlush()); // who flushes has its leases
  }

  @Override
  public void repeated(Outcome outcome) {
    answer(outcome, false); // what it tells may be long past
  }

  private void answer(Outcome applied, boolean bringsLeases) {
    Outcome outcome = response.apply(ReadOnlyGuard.asAnswered(command.mutation(), logged, applied));
    countOut();
    if (!leased) {
      if (entrant != null) {
        completion.landed(command, table, entrant, Set.of(), false);
      }
      responder.reply(OutcomeCodec.encode(outcome), Payload.empty());
      return;
    }
    Set<InodeId> told = bringsLeases ? ToldInodes.of(outcome.result(), entrant) : Set.of();
    GrantedLeases granted =
        completion.landed(command, table, entrant, told, bringsLeases && mayGoOn);
    LeasedOutcome whole =
        new LeasedOutcome(granted.generation(), granted.leases(), awaited(outcome), outcome);
    responder.reply(LeaseCodec.encodeOutcome(whole), Payload.empty());
  }

  /**
   * What the client is to wait for before it retries under a new number. Nothing if the command was
   * out of order: that number is still unused.
   */
  private List<Wanted> awaited(Outcome outcome) {
    if (!outcome.equals(Outcome.refused(Errno.EAGAIN))) {
      return List.of();
    }
    return command.mutation() instanceof Mutation.SetLock ? DelegationRecalls.PENDING : inTheWay;
  }

  @Override
  public void refused(Errno errno, String message) {
    if (proposal == null) {
      countOut(); // it never was in the queue; else it may be in the log all the same
    }
    completion.doubt(table, entrant);
    responder.fail(errno, message);
  }

  @Override
  public void redirected(@Nullable ServerId leader) {
    countOut();
    completion.withdrawn(table, entrant);
    responder.redirect(leader);
  }

  /** Called while the table is locked: what may take longer waits for {@link #propose}. */
  @Override
  public void afterArrivals(Runnable task) {
    proposal = task;
  }

  /** It is in the queue for the log: have that go on. */
  void propose() {
    Runnable task = proposal;
    if (task != null) {
      responder.afterArrivals(task);
    }
  }

  @Override
  public void afterWhile(long nanos, Runnable task) {
    responder.afterWhile(nanos, task);
  }
}
