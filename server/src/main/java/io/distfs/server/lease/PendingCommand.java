package io.distfs.server.lease;

import io.distfs.server.metadata.AdmittedCommand;
import io.distfs.server.metadata.Placement;
import io.distfs.server.metadata.ReadOnlyGuard;
import io.distfs.server.metadata.Waiter;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.OutcomeCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A command from its arrival at the {@link ChangeGate} to its response. Confined to the gate until
 * it is submitted to the log.
 */
final class PendingCommand implements Waiter {
  /**
   * A client whose command finds a queue full resends all its open ones at once. The delay lets the
   * queued ones be applied first, and limits what the resending adds to the load.
   */
  private static final long REFUSAL_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final AdmittedCommand admitted;
  private final Command command;
  private final Footprint footprint;
  private final Responder responder;
  private final boolean isLeased;
  private final CommandCompletion completion;
  private long sinceNanos;

  /** Null unless the table tracks the command. */
  private CommandCompletion.@Nullable Admission admission;

  private @Nullable AtomicInteger countedIn;

  /** The inodes that the client has to wait for; empty unless the command is deferred. */
  private List<Wanted> deferredFor = List.of();

  private volatile @Nullable Runnable proposal;

  /**
   * A command that has just arrived.
   *
   * @param isLeased whether its session takes leases with the outcome, and can be deferred
   */
  PendingCommand(
      AdmittedCommand admitted,
      Responder responder,
      boolean isLeased,
      CommandCompletion completion,
      long nowNanos) {
    this.admitted = admitted;
    this.command = admitted.command();
    // A refusal in its place changes nothing.
    this.footprint = Footprint.of(admitted.logged()).unleased();
    this.responder = responder;
    this.isLeased = isLeased;
    this.completion = completion;
    this.sinceNanos = nowNanos;
  }

  SessionId session() {
    return command.session();
  }

  Footprint footprint() {
    return footprint;
  }

  ByteBuffer bytes() {
    return admitted.bytes();
  }

  Placement placement() {
    return Placement.of(asLogged(), footprint.cost().cuts());
  }

  boolean isLeased() {
    return isLeased;
  }

  /** A refused lock must recall no delegation. */
  Command asLogged() {
    return with(admitted.logged());
  }

  private Command with(Mutation mutation) {
    return new Command(command.session(), command.sequence(), command.lowestOpen(), mutation);
  }

  long sinceNanos() {
    return sinceNanos;
  }

  /** Waiting for commits does not count towards a deferral, because they need no other session. */
  void restartWait(long nowNanos) {
    sinceNanos = nowNanos;
  }

  /** Returns what is logged in the command's place, so that its session's later ones can follow. */
  Command defer(List<Wanted> touched) {
    deferredFor = touched.stream().distinct().limit(AwaitLease.WANTED_MAX).toList();
    return with(new Mutation.NotYet());
  }

  void admitted(CommandCompletion.Admission as) {
    admission = as;
  }

  /** Keeps a counter of {@link Leases}, to decrement it at the end; false if there is none. */
  boolean countIn(@Nullable AtomicInteger counter) {
    countedIn = counter;
    return counter != null;
  }

  private void countOut() {
    AtomicInteger counter = countedIn;
    if (counter != null) {
      counter.decrementAndGet();
    }
  }

  @Override
  public void decided(Outcome outcome) {
    respond(outcome, deferredFor.isEmpty() && !footprint.isFlush()); // a flush has its leases
  }

  @Override
  public void repeated(Outcome outcome) {
    respond(outcome, false); // a stored outcome may be stale
  }

  private void respond(Outcome applied, boolean bringsLeases) {
    Outcome outcome =
        admitted
            .response()
            .apply(ReadOnlyGuard.asAnswered(command.mutation(), admitted.logged(), applied));
    countOut();
    if (!isLeased) {
      if (admission != null) {
        var _ = completion.applied(asLogged(), admission, null);
      }
      responder.reply(OutcomeCodec.encode(outcome), Payload.empty());
      return;
    }
    GrantedLeases granted =
        completion.applied(asLogged(), admission, bringsLeases ? outcome.result() : null);
    LeasedOutcome whole =
        new LeasedOutcome(granted.generation(), granted.leases(), awaited(outcome), outcome);
    responder.reply(LeaseCodec.OUTCOME.encode(whole), Payload.empty());
  }

  /**
   * What the client is to wait for before it retries under a new number. Nothing if the command was
   * out of order: that number is still unused.
   */
  private List<Wanted> awaited(Outcome outcome) {
    if (!outcome.equals(Outcome.refused(Errno.EAGAIN))) {
      return List.of();
    }
    return command.mutation() instanceof Mutation.SetLock ? DelegationRecalls.PENDING : deferredFor;
  }

  @Override
  public void refused(Errno errno, String message) {
    completion.inDoubt(admission); // it may be in the log all the same, so it stays counted
    responder.fail(errno, message);
  }

  @Override
  public void rejected(Errno errno, String message) {
    countOut();
    completion.withdrawn(admission);
    Responder to = responder; // the task must not keep the command in memory
    to.afterWhile(REFUSAL_DELAY_NANOS, () -> to.fail(errno, message));
  }

  @Override
  public void redirected(@Nullable ServerId leader) {
    countOut();
    completion.withdrawn(admission);
    responder.redirect(leader);
  }

  /** Called under the table's lock, so the task waits for {@link #propose}. */
  @Override
  public void afterArrivals(Runnable task) {
    proposal = task;
  }

  /** Lets the batcher propose what it has queued. */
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

  @Override
  public void reportProgressWhile(BooleanSupplier advancing) {
    responder.reportProgressWhile(advancing);
  }
}
