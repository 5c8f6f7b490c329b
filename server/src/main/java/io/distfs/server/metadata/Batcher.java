package io.distfs.server.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.row.Limits;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Packs commands into log entries: one entry is in flight, and what queues meanwhile goes together
 * into the next, once its {@link Companions} are there. When none is in flight, all commands that
 * have arrived in one go share the first entry. Thread-safe; never blocks.
 *
 * <p>Sessions get equal shares of the entries and of the queue. Commands are applied in the order
 * of {@link #submit} as far as their {@link Placement} says. The outcomes of one entry are told in
 * its order, on the thread that applied it, after the next entry was proposed if that is due.
 */
public final class Batcher {
  /**
   * Most commands, or parts of batches, in one entry. A light session waits for the entry in flight
   * and for its own, so entries must be short. One mount has no more than this in flight.
   */
  static final int ENTRY_OPERATIONS_MAX = 1024;

  /** Most bytes in one entry: half of what Raft takes, so that one large command always fits. */
  static final int ENTRY_BYTES_MAX = RaftEngine.ENTRY_BYTES_MAX / 2;

  /** Most pieces of files that the commands of one entry may cut; see {@link Footprint.Cost}. */
  static final int ENTRY_CUTS_MAX = 32 * Limits.CUTS_PER_COMMAND_MAX;

  /** Most bytes waiting. A session that has used up its share of them gets EAGAIN. */
  static final long QUEUE_BYTES_MAX = 32L << 20;

  /** What even the shortest command takes of them. */
  static final int QUEUED_BYTES_MIN = 512;

  private static final long FULL = -1;

  private static final Logger LOG = LoggerFactory.getLogger(Batcher.class);

  private final RaftEngine raft;
  private final Supplier<Timestamp> nextTime;
  private final LongSupplier nanoClock;
  private final ProgressCount entries = new ProgressCount();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final FairQueue<Item> queue = new FairQueue<>(QUEUE_BYTES_MAX);

  @GuardedBy("lock")
  private long queuedCost;

  @GuardedBy("lock")
  private boolean inFlight;

  @GuardedBy("lock")
  private long proposedNanos;

  @GuardedBy("lock")
  private final Companions companions = new Companions();

  /** Whether what is queued waits for companions. */
  @GuardedBy("lock")
  private boolean waiting;

  /** Number of the last wait: a timer of one before ends nothing. */
  @GuardedBy("lock")
  private long lastWait;

  /**
   * A batcher in front of a Raft engine.
   *
   * @param nextTime the time of the next entry, asked when no entry is in flight
   */
  public Batcher(RaftEngine raft, Supplier<Timestamp> nextTime, LongSupplier nanoClock) {
    this.raft = raft;
    this.nextTime = nextTime;
    this.nanoClock = nanoClock;
  }

  /** The cost is the share of an entry that the command takes, in bytes. */
  private record Item(ByteBuffer command, int cost, Waiter waiter) {}

  /** Queues an encoded command; its bytes must not change. */
  public void submit(ByteBuffer command, Placement placement, Waiter waiter) {
    int bytes = BatchCodec.LENGTH_BYTES + command.remaining();
    if (bytes > ENTRY_BYTES_MAX) {
      waiter.rejected(Errno.EINVAL, "command of " + bytes + " bytes, limit " + ENTRY_BYTES_MAX);
      return;
    }
    if (!raft.isLeader()) {
      waiter.redirected(raft.leader());
      return;
    }
    long backlog = enqueue(new Item(command, cost(bytes, placement), waiter), placement, bytes);
    if (backlog == FULL) {
      waiter.rejected(Errno.EAGAIN, "too many commands waiting for the log; try again");
      return;
    }
    if (backlog > ENTRY_BYTES_MAX) { // a client that timed out would send all its commands again
      waiter.reportProgressWhile(entries.watch());
    }
    waiter.afterArrivals(this::proposeNext);
  }

  /** By the limit of an entry that it uses most of. */
  private static int cost(int bytes, Placement placement) {
    long ofOperations = (long) placement.operations() * ENTRY_BYTES_MAX / ENTRY_OPERATIONS_MAX;
    long ofCuts = (long) placement.cuts() * ENTRY_BYTES_MAX / ENTRY_CUTS_MAX;
    return Math.clamp(Math.max(ofOperations, ofCuts), bytes, ENTRY_BYTES_MAX);
  }

  /** Queues a command of no session; see {@link SystemCommands#propose}. */
  public CompletableFuture<Outcome> submitSystem(Mutation mutation) {
    CompletableFuture<Outcome> decision = new CompletableFuture<>();
    Command command = Command.system(mutation);
    submit(
        CommandCodec.encode(command),
        Placement.of(command, 0),
        new Waiter() {
          @Override
          public void decided(Outcome outcome) {
            decision.complete(outcome);
          }

          @Override
          public void refused(Errno errno, String message) {
            decision.completeExceptionally(new FsException(errno, message));
          }

          @Override
          public void redirected(@Nullable ServerId leader) {
            decision.completeExceptionally(new NotLeaderException(leader));
          }
        });
    return decision;
  }

  /** Sends a command that was not queued to the leader. */
  public void redirect(Waiter waiter) {
    waiter.redirected(raft.leader());
  }

  /** Sends everything queued to the leader, because this server is it no more. */
  public void redirectQueued() {
    List<Item> left;
    lock.lock();
    try {
      left = queue.drain();
      queuedCost = 0;
    } finally {
      lock.unlock();
    }
    left.forEach(item -> item.waiter().redirected(raft.leader()));
  }

  /** Returns the cost of all that is queued now, or {@link #FULL}. */
  private long enqueue(Item item, Placement placement, int bytes) {
    lock.lock();
    try {
      if (placement.isFence()) {
        queue.fence();
      }
      if (!queue.offer(placement.lane(), item, item.cost(), Math.max(bytes, QUEUED_BYTES_MIN))) {
        return FULL;
      }
      if (placement.isFence()) {
        queue.fence();
      }
      queuedCost += item.cost();
      return queuedCost;
    } finally {
      lock.unlock();
    }
  }

  /** Proposes what is queued, or begins to wait for what is to go with it. */
  private void proposeNext() {
    List<Item> items = List.of();
    Item first;
    long wait;
    long waitNanos = 0;
    lock.lock();
    try {
      first = queue.peek();
      if (inFlight || first == null) {
        return;
      }
      if (companions.suffice(queue.count())) {
        if (waiting) {
          companions.came();
        }
        items = takeNext();
      } else if (waiting) {
        return;
      } else {
        waiting = true;
        waitNanos = companions.begin(queue.count());
        lastWait++;
      }
      wait = lastWait;
    } finally {
      lock.unlock();
    }
    if (items.isEmpty()) {
      first.waiter().afterWhile(waitNanos, () -> waitIsOver(wait));
    } else {
      propose(items);
    }
  }

  private void waitIsOver(long wait) {
    List<Item> items = List.of();
    Item first;
    long moreNanos;
    lock.lock();
    try {
      if (!waiting || lastWait != wait) {
        return;
      }
      first = queue.peek(); // none if all were sent to another leader
      moreNanos = companions.timeIsUp(queue.count());
      if (moreNanos == 0) {
        items = takeNext();
      }
    } finally {
      lock.unlock();
    }
    if (!items.isEmpty()) {
      propose(items);
    } else if (first != null) {
      first.waiter().afterWhile(moreNanos, () -> waitIsOver(wait));
    }
  }

  private void propose(List<Item> items) {
    CompletableFuture<Object> landing;
    try {
      List<ByteBuffer> commands = new ArrayList<>(items.size());
      items.forEach(item -> commands.add(item.command()));
      landing = raft.propose(BatchCodec.encode(new Batch(nextTime.get(), commands)));
    } catch (RuntimeException | Error e) { // nothing would be proposed any more behind this one
      LOG.error("an entry could not be proposed", e);
      landing = CompletableFuture.failedFuture(e);
    }
    var _ = landing.whenComplete((result, error) -> landed(items, result, error));
  }

  /** What goes into the next entry, in flight from now on; nothing if nobody waits any more. */
  @GuardedBy("lock")
  private List<Item> takeNext() {
    List<Item> items = new ArrayList<>();
    int cost = 0;
    for (Item head = queue.peek();
        head != null && cost + head.cost() <= ENTRY_BYTES_MAX;
        head = queue.peek()) {
      cost += head.cost();
      items.add(head);
      var _ = queue.poll();
    }
    queuedCost -= cost;
    waiting = false;
    inFlight = !items.isEmpty();
    proposedNanos = nanoClock.getAsLong();
    return items;
  }

  private void landed(List<Item> items, @Nullable Object result, @Nullable Throwable error) {
    lock.lock();
    try {
      inFlight = false;
      companions.landed(items.size(), queue.count(), nanoClock.getAsLong() - proposedNanos);
    } finally {
      lock.unlock();
    }
    entries.advance();
    proposeNext(); // first: the log shall not wait while replies are written
    for (int i = 0; i < items.size(); i++) {
      try {
        tell(items.get(i).waiter(), i, result, error);
      } catch (RuntimeException | Error e) {
        LOG.error("cannot deliver a command's outcome", e);
      }
    }
  }

  private static void tell(
      Waiter waiter, int position, @Nullable Object result, @Nullable Throwable error) {
    if (error == null && result instanceof Outcomes outcomes) {
      Outcome outcome = outcomes.list().get(position);
      if (outcomes.repeated().get(position)) {
        waiter.repeated(outcome);
      } else {
        waiter.decided(outcome);
      }
    } else {
      fail(waiter, error);
    }
  }

  private static void fail(Waiter waiter, @Nullable Throwable error) {
    Throwable cause = error == null ? null : Futures.cause(error);
    if (cause instanceof NotLeaderException elsewhere) {
      waiter.redirected(elsewhere.leader());
    } else if (cause instanceof FsException refused) {
      waiter.refused(refused.errno(), refused.detail());
    } else {
      waiter.refused(Errno.EAGAIN, "the log did not take the command: " + cause);
    }
  }
}
