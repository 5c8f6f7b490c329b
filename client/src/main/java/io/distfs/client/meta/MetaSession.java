package io.distfs.client.meta;

import io.distfs.client.call.CompoundCall;
import io.distfs.client.call.InTheWayException;
import io.distfs.client.call.MetaCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.ChangeJournal.Cargo;
import io.distfs.client.meta.MutationPipeline.Wish;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.transport.NotLeaderException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session with the metadata service: sends mutations in order, exactly once each, and hands out
 * the ids granted to it. Thread-safe. Ends for good when the server or the client gives it up; what
 * was outstanding then ends with EIO, outcome unknown, and what certainly has not happened with the
 * outcome {@link Result.SessionGone}.
 */
public final class MetaSession implements ChangeJournal.Author {
  private static final Logger LOG = LoggerFactory.getLogger(MetaSession.class);
  private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(5);
  private static final Duration LEADER_ROUND = Duration.ofSeconds(2);
  private static final int BACKOFF_MILLIS_MAX = 500;

  /** About four seconds. A fence of an inherited session does not lift before it is resumed. */
  private static final int DEFERRALS_MAX = 12;

  private static final int INODES_PER_GRANT = 16_384;
  private static final int BLOCKS_PER_GRANT = 1024;

  private final SessionId id;
  private final MetaCalls calls;
  private final LeaderFinder leaders;
  private final ClientClock clock;
  private final Duration deadline;
  private final Executor background;
  private final OwnContents contents;
  private final Doubts doubts;
  private final ChangeJournal journal;
  private final Consumer<MetaSession> onGone;
  private final MutationPipeline pipeline;
  private final DirtyQueue dirty;
  private final IdGrants inodes = new IdGrants(INODES_PER_GRANT / 2);
  private final BlockGrants blocks = new BlockGrants(new IdGrants(BLOCKS_PER_GRANT / 2));
  private final AtomicInteger sendRounds = new AtomicInteger();
  private final AtomicInteger failuresInRow = new AtomicInteger();
  private final AtomicInteger deferralsInRow = new AtomicInteger();
  private final AtomicReference<@Nullable End> ended = new AtomicReference<>();
  private final AtomicInteger lockedFiles = new AtomicInteger();
  private final AtomicBoolean madeUnnamed = new AtomicBoolean();
  private volatile boolean leased;
  private volatile boolean inherited;
  private volatile @Nullable UUID nonce;
  private volatile boolean resuming;

  /** Whether journaled changes reference blocks of a predecessor's grants. */
  private volatile boolean needsOldGrants;

  private volatile CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);

  private record End(FsException failure, boolean isReplayed) {}

  /** Known with the first grant of block IDs, which the servers refuse to a read-only key. */
  final CompletableFuture<Boolean> readOnly = new CompletableFuture<>();

  /** Completes when the session is lost and the rest of the client has taken note. */
  final CompletableFuture<Void> lossHandled = new CompletableFuture<>();

  MetaSession(SessionId id, SessionParts parts, Consumer<MetaSession> onGone) {
    this.id = id;
    this.calls = parts.commands();
    this.leaders = parts.leaders();
    this.clock = parts.clock();
    this.deadline = parts.deadline();
    this.background = parts.background();
    this.contents = parts.contents();
    this.doubts = parts.doubts();
    this.onGone = onGone;
    this.journal = parts.journal();
    this.pipeline = new MutationPipeline(clock, parts.calls().uplink().demand(), journal, this);
    this.dirty = new DirtyQueue(this, pipeline, inodes);
  }

  /**
   * What a session works with.
   *
   * @param commands by which mutations are sent
   */
  record SessionParts(
      ServerCalls calls,
      MetaCalls commands,
      LeaderFinder leaders,
      ClientClock clock,
      Duration deadline,
      Executor background,
      OwnContents contents,
      Doubts doubts,
      ChangeJournal journal) {}

  /** Hears of mutations that may have been carried out though their callers were told otherwise. */
  @FunctionalInterface
  interface Doubts {
    /**
     * Must not block.
     *
     * @param isOver whether nothing more will be heard of it, as the session has ended
     */
    void about(Mutation mutation, boolean isOver);
  }

  /** Its number. */
  @Override
  public SessionId id() {
    return id;
  }

  /** Whether it can still be used. */
  @Override
  public boolean alive() {
    return ended.get() == null;
  }

  /** Internal: whether it has ended, and has left its uncommitted changes to a replay. */
  public boolean isReplayed() {
    End end = ended.get();
    return end != null && end.isReplayed;
  }

  /** One more file is locked in it: what is done under a lock must not outlive the session. */
  public void noteLocks() {
    lockedFiles.incrementAndGet();
    journalLocks();
  }

  /** A file counted by {@link #noteLocks} has no locks any more. */
  public void noteLocksReleased() {
    lockedFiles.decrementAndGet();
    journalLocks();
  }

  private void journalLocks() {
    if (alive()) {
      journal.noteLocks(id, this::hasLocks);
    }
  }

  boolean hasLocks() {
    return lockedFiles.get() > 0;
  }

  /**
   * Sends a mutation behind all submitted before and, if it changes files, all that is dirty.
   * Blocks only while too many are open or a barrier precedes it. The future ends with the outcome
   * (whatever its errno), or with FsException: ETIMEDOUT past the deadline or EIO when the session
   * ended, outcome unknown both times.
   */
  public CompletableFuture<Outcome> submit(Mutation mutation) {
    return submit(mutation, false);
  }

  /**
   * As {@link #submit(Mutation)}.
   *
   * @param awaitsDecision whether it times out only while it is unsent
   */
  CompletableFuture<Outcome> submit(Mutation mutation, boolean awaitsDecision) {
    return send(pipeline.addLike(mutation, ofCall(() -> mutation, awaitsDecision)));
  }

  private Wish ofCall(Supplier<@Nullable Mutation> make, boolean awaitsDecision) {
    return new Wish(make, timeout(awaitsDecision), new Cargo(CompoundCall.request(), List.of()));
  }

  private Timeout timeout(boolean onlyIfUnsent) {
    return new Timeout(clock.runningNanos() + deadline.toNanos(), onlyIfUnsent);
  }

  /** As {@link #submit} without a deadline: it ends with its outcome, or with the session. */
  public CompletableFuture<Outcome> submitPatiently(Mutation mutation) {
    return submitPatiently(mutation, List.of());
  }

  /**
   * Internal: as {@link #submitPatiently(Mutation)}, for the journal entries at these positions.
   */
  public CompletableFuture<Outcome> submitPatiently(Mutation mutation, List<Long> positions) {
    var wish = new Wish(() -> mutation, pipeline.never(), new Cargo(0, positions));
    return send(pipeline.addLike(mutation, wish));
  }

  /** As {@link #submit} for a mutation made up when it is numbered, briefly: under a lock. */
  public CompletableFuture<Outcome> submitNumbered(Supplier<@Nullable Mutation> make) {
    return send(pipeline.add(make, timeout(false)));
  }

  /** As {@link #submit(Mutation, boolean)} for one that makes an inode, whose id it is given. */
  CompletableFuture<Outcome> submitMake(Function<InodeId, Mutation> make, boolean awaitsDecision) {
    refillInodes();
    Supplier<@Nullable Mutation> withId =
        () -> {
          OptionalLong inode = inodes.take();
          if (inode.isEmpty()) {
            refillInBackground(this::refillInodes); // the request that it waits for may have failed
            return null;
          }
          return make.apply(new InodeId(inode.getAsLong()));
        };
    return send(pipeline.add(ofCall(withId, awaitsDecision)));
  }

  /**
   * Internal: has other sessions' read leases recalled, and then submits the claim.
   *
   * @param otherwise the result if no recall is possible
   */
  public CompletableFuture<Outcome> claimAfterRecall(Mutation.Claim claim, Outcome otherwise) {
    HostPort to = leaders.known();
    CompletableFuture<Outcome> unchanged = CompletableFuture.completedFuture(otherwise);
    return to == null
        ? unchanged
        : calls
            .recallReaders(to, claim.inodes().stream().map(InodeVersion::inode).toList())
            .thenComposeAsync(areRecalled -> areRecalled ? submit(claim) : unchanged, background);
  }

  /** Internal: sends a mutation once, outside the session's sequence, and ignores its outcome. */
  public void sendUnnumbered(Mutation mutation) {
    HostPort to = leaders.known();
    if (to != null) {
      var _ =
          calls
              .mutate(to, Command.system(mutation), ATTEMPT_LIMIT)
              .whenComplete((outcome, thrown) -> LOG.debug("{}: {}", mutation, outcome, thrown));
    }
  }

  /** Internal: what it was opened with. Unlike its ID, it is unique across clusters. */
  @Override
  public UUID nonce() {
    return Objects.requireNonNull(nonce);
  }

  void openedWith(UUID given) {
    nonce = given;
  }

  /** Internal: treats the session as lost, because the servers will apply nothing more of it. */
  public void abandon() {
    onGone.accept(this);
  }

  /** It was another process's, and goes on at this number. Sends nothing. */
  void inherit(long firstSequence) {
    inherited = true;
    resuming = true;
    pipeline.startAt(firstSequence);
  }

  /** Sends a predecessor's open commands again, from the first number on. */
  void resend(List<Mutation> commands) {
    needsOldGrants = true;
    settled =
        CompletableFuture.allOf(pipeline.inherit(commands).toArray(CompletableFuture<?>[]::new))
            .handle((_, _) -> null);
    sendAll();
  }

  /** Internal: ends when all that {@link #resend} has sent has its outcome, or the session ends. */
  public CompletableFuture<Void> settled() {
    return settled;
  }

  /**
   * Fences the predecessor of an inherited session, and releases its write leases.
   *
   * @param isOptional whether the numbers have no gap, so that the session outlives a refusal
   */
  void resume(UUID nonce, boolean isOptional) {
    if (needsOldGrants) {
      needsOldGrants = false;
      blocks.giveUp(1, clock.nanos()); // the predecessor may have stored blocks that are unused
    }
    var _ =
        submitPatiently(new Mutation.ResumeSession(nonce))
            .whenComplete(
                (outcome, thrown) -> {
                  if (isOptional || (thrown == null && outcome.errno() == Errno.OK)) {
                    resuming = false;
                  } else {
                    LOG.warn(
                        "session {} cannot be resumed: {}",
                        id,
                        thrown == null ? "it has ended" : thrown.getMessage());
                    abandon();
                  }
                });
  }

  /** Internal: whether commands of a dead process may still be applied, unknown to this one. */
  public boolean isResuming() {
    return resuming;
  }

  /** See {@link MutationPipeline#freeze}. */
  long freeze() {
    return pipeline.freeze();
  }

  /** Whether a successor may own the session by now. */
  boolean isFrozen() {
    return pipeline.isFrozen();
  }

  /** Whether it has made an unnamed file since the last call; the servers hold that unasked. */
  boolean takeMadeUnnamed() {
    return madeUnnamed.getAndSet(false);
  }

  void thaw() {
    pipeline.thaw();
    sendAll();
  }

  /** Its changes that nobody waits for. */
  public DirtyQueue dirty() {
    return dirty;
  }

  /** All its commands below this number are resolved. */
  public long lowestOpen() {
    return pipeline.lowestOpen();
  }

  /** It takes leases, so it acknowledges nothing while no leader is heard. */
  public void noteLeases() {
    leased = true;
  }

  /** Whether it may live until the servers say that it is over, however long they are away. */
  public boolean outlastsSilence() {
    return leased;
  }

  /** A block id never used before; in use until {@link #retire}. Blocks until one is granted. */
  public BlockId nextBlock() {
    Deadline end = Deadline.in(clock, deadline);
    while (true) {
      refillBlocks();
      OptionalLong block = blocks.take();
      if (block.isPresent()) {
        return new BlockId(block.getAsLong());
      }
      if (readOnly.getNow(false)) {
        throw new FsException(Errno.EROFS, "no block ids: this machine's key is read-only");
      }
      End over = ended.get();
      if (over != null) {
        throw new FsException(over.failure.errno(), "session " + id + " ended", over.failure);
      }
      if (end.passed()) {
        throw new FsException(Errno.ETIMEDOUT, "no block ids granted in time");
      }
      Waiting.pause(Duration.ofMillis(1));
    }
  }

  /** Internal: what a scoped key reads a block in use back with; otherwise empty. */
  public ByteString ticketOf(BlockId block) {
    return blocks.ticketOf(block.value());
  }

  /** The block stands in a submitted command, or never will. */
  public void retire(BlockId block) {
    blocks.retire(block.value());
  }

  /** As {@link #retire}, of a block that may have been stored and may never be referenced. */
  public void giveUp(BlockId block) {
    blocks.giveUp(block.value(), clock.nanos());
  }

  /**
   * Closes the grants of blocks that were given up or are old. Until then no server may sweep such
   * a block, and one that missed or forgot its abandonment could not be drained. Does not block.
   */
  void renewBlockGrant() {
    // The second test scans all held changes under the pipeline's lock, which is too much per tick.
    boolean isDue =
        blocks.isRenewalDue(clock.nanos()) && pipeline.lowestHeldBlock() == Long.MAX_VALUE;
    long end = isDue ? blocks.beginRenewal(clock.nanos()) : 0;
    if (end != 0) {
      refillInBackground(
          () -> {
            long closeBelow = closeBlocksBelow();
            refill(
                blocks.ids(),
                () -> new Mutation.GrantBlocks(BLOCKS_PER_GRANT, closeBelow),
                () -> blocks.renewed(closeBelow == end ? end : 0));
          });
    }
  }

  /** Ends futures past their deadline. */
  void expire() {
    for (MutationPipeline.Late late : pipeline.expired()) {
      String kind = late.entry().mutation.getClass().getSimpleName();
      String fate = late.sent() ? "outcome unknown" : "never sent";
      LOG.warn(
          "session {} mutation {} ({}) past its deadline of {} ms: {}",
          id,
          late.entry().sequence,
          kind,
          deadline.toMillis(),
          fate);
      late.entry()
          .outcome
          .completeExceptionally(
              new FsException(
                  Errno.ETIMEDOUT, "no response within " + deadline.toMillis() + " ms, " + fate));
      if (late.sent()) {
        doubts.about(late.entry().mutation, false);
      }
    }
  }

  /** The session is over; whether it was not before. */
  boolean end(String reason, boolean isReplayed) {
    FsException failure = new FsException(Errno.EIO, "session " + id + " ended: " + reason);
    boolean wasAlive = ended.compareAndSet(null, new End(failure, isReplayed));
    for (PendingMutation entry : pipeline.end(failure)) {

      if (entry.impossible) {
        entry.outcome.complete(new Outcome(Errno.EIO, new Result.SessionGone(id)));
      } else {
        entry.outcome.completeExceptionally(
            new FsException(Errno.EIO, "outcome unknown, session " + id + " ended: " + reason));
        doubts.about(entry.mutation, true);
      }
    }
    return wasAlive;
  }

  private CompletableFuture<Outcome> send(PendingMutation entry) {
    sendAll();
    return entry.outcome;
  }

  /** It has changed nothing, and its number is used up: again under the next one, when it may. */
  private void sendAnew(PendingMutation entry, CompletableFuture<Void> when) {
    if (!pipeline.resolve(entry, MutationPipeline.NOT_APPLIED)) {
      return;
    }
    CompletableFuture<Outcome> _ =
        when.thenComposeAsync(
                _ -> {
                  if (entry.timeout.hasPassed(clock.runningNanos())) {
                    throw new FsException(
                        Errno.ETIMEDOUT,
                        "not applied: other mounts have not released their leases");
                  }
                  return send(
                      pipeline.addLike(
                          entry.mutation, new Wish(entry.make, entry.timeout, entry.cargo)));
                },
                background)
            .whenComplete((outcome, thrown) -> end(entry, outcome, thrown));
  }

  private void end(PendingMutation entry, @Nullable Outcome outcome, @Nullable Throwable thrown) {
    if (thrown != null) {
      entry.outcome.completeExceptionally(Waiting.failure(thrown));
    } else if (!entry.outcome.complete(outcome)) {
      doubts.about(entry.mutation, false); // its caller has stopped waiting
    }
  }

  /** Asks for the first ids ahead of need. */
  void prefetchIds() {
    refillInodes();
    refillBlocks();
  }

  void refillInodes() {
    refill(inodes, () -> new Mutation.GrantInodes(INODES_PER_GRANT), () -> {});
  }

  private void refillBlocks() {
    refill(
        blocks.ids(),
        () -> new Mutation.GrantBlocks(BLOCKS_PER_GRANT, closeBlocksBelow()),
        () -> {});
  }

  /** A grant overtakes held changes, so it must leave their ids open. */
  private long closeBlocksBelow() {
    long unused = blocks.closeBelow(); // first: an id is retired after its change is queued
    if (needsOldGrants) {
      return 0;
    }
    if (inherited && unused == 0) {
      return Long.MAX_VALUE; // all open grants are the predecessors'
    }
    return Math.min(unused, pipeline.lowestHeldBlock());
  }

  /** The session may end first. If it lives, the next need for ids or the next renewal retries. */
  private void refillInBackground(Runnable refill) {
    background.execute(
        () -> {
          try {
            refill.run();
          } catch (FsException e) {
            LOG.debug("session {} could not request ids: {}", id, e.getMessage());
          }
        });
  }

  private void refill(IdGrants grants, Supplier<Mutation> request, Runnable onGranted) {
    if (!grants.beginRefill()) {
      return;
    }
    CompletableFuture<Outcome> asked;
    try {
      asked = submit(request.get());
    } catch (RuntimeException | Error e) {
      grants.failed();
      throw e;
    }
    CompletableFuture<Outcome> _ =
        asked.whenComplete(
            (outcome, _) -> {
              if (outcome != null && outcome.result() instanceof Result.Granted granted) {
                blocks.noteTicket(granted);
                grants.refilled(granted);
                onGranted.run();
              } else {
                grants.failed();
              }
              if (grants == blocks.ids()) {
                readOnly.complete(outcome != null && outcome.errno() == Errno.EROFS);
              }
              pipeline.wake();
            });
  }

  /**
   * Sends all that is submitted. One thread at a time does, whoever comes first, so that numbers go
   * out in order.
   */
  void sendAll() {
    if (sendRounds.getAndIncrement() != 0) {
      return;
    }
    int seen = 1;
    do {
      MutationPipeline.Sending sending = pipeline.next();
      while (sending != null) {
        sendOne(sending);
        sending = pipeline.next();
      }
      seen = sendRounds.addAndGet(-seen);
    } while (seen != 0);
  }

  private void sendOne(MutationPipeline.Sending sending) {
    HostPort to = leaders.known();
    if (to == null) {
      pipeline.notSent(sending.entry());
      recover(sending.generation());
      return;
    }
    Command command =
        new Command(id, sending.entry().sequence, sending.lowestOpen(), sending.mutation());
    CompletableFuture<Outcome> asked;
    try {
      asked = calls.mutate(to, command, leaders.timeout(to, ATTEMPT_LIMIT));
    } catch (FsException | NotLeaderException e) {
      failed(sending, to, e);
      return;
    } catch (RuntimeException | Error e) {
      // It cannot even be sent, and those behind it must not wait for it for ever.
      failed(sending, to, new FsException(Errno.EPROTO, "cannot be sent: " + e, e));
      return;
    }
    CompletableFuture<Outcome> _ =
        asked.whenComplete(
            (outcome, thrown) -> {
              try {
                if (thrown == null) {
                  answered(sending, outcome);
                } else {
                  failed(sending, to, Waiting.failure(thrown));
                }
              } catch (RejectedExecutionException _) {
                LOG.debug("session {} is not resumed: the client is closed", id);
              } catch (RuntimeException | Error e) { // all behind it would wait for ever
                LOG.error("retrying a request of session {}", id, e);
                recover(sending.generation());
              }
            });
  }

  private void answered(MutationPipeline.Sending sending, Outcome outcome) {
    switch (outcome.result()) {
      case Result.OutOfOrder late when late.expected() < sending.lowestOpen() -> {
        // What it waits for was answered long ago, and will never come: it has lost changes.
        LOG.error(
            "the servers expect mutation {} of session {}, which is resolved", late.expected(), id);
        onGone.accept(this);
      }
      case Result.OutOfOrder(long expected) -> {
        boolean isDeferred = resuming && expected == sending.entry().sequence;
        if (isDeferred && deferralsInRow.incrementAndGet() > DEFERRALS_MAX) {
          LOG.warn("session {} cannot be resumed: other clients have gone on without it", id);
          onGone.accept(this);
        } else {
          recover(sending.generation());
        }
      }
      case Result.SessionGone _ -> {
        pipeline.unknownSession(sending.entry());
        onGone.accept(this);
      }
      default -> {
        failuresInRow.set(0);
        deferralsInRow.set(0);
        if (sending.mutation() instanceof Mutation.MakeUnnamed) {
          madeUnnamed.set(true);
        }
        contents.carriedOut(sending.mutation(), outcome.result());
        if (pipeline.resolve(sending.entry(), outcome)
            && !sending.entry().outcome.complete(outcome)) {
          doubts.about(sending.mutation(), false); // past its deadline, and known only now
        }
        sendAll(); // pieces may have waited for its place, or for a number
      }
    }
  }

  private void failed(MutationPipeline.Sending sending, HostPort to, RuntimeException failure) {
    if (failure instanceof InTheWayException others) {
      sendAnew(sending.entry(), others.over());
      return;
    }
    if (failure instanceof NotLeaderException notLeader) {
      leaders.redirected(to, notLeader.leader());
    } else if (failure instanceof FsException refusal && isRefusal(refusal, sending)) {
      sending.entry().outcome.completeExceptionally(refusal);
      if (!pipeline.fill(sending.entry())) {
        onGone.accept(this);
        return;
      }
    } else {
      LOG.debug("session {} mutation {}: {}", id, sending.entry().sequence, failure.getMessage());
      leaders.failed(to, failure);
    }
    recover(sending.generation());
  }

  /** Whether the server has said that it will not take the mutation, which then did not happen. */
  private static boolean isRefusal(FsException failure, MutationPipeline.Sending sending) {
    return switch (failure.errno()) {
      case EINVAL, EBADMSG, EPROTO, E2BIG, EFBIG, ENOSYS, EOPNOTSUPP, ENAMETOOLONG -> true;
      case ENOSPC -> sending.entry().attempts == 1;
      default -> false;
    };
  }

  private void recover(int generation) {
    if (pipeline.halt(generation)) {
      background.execute(this::recovery);
    }
  }

  private void recovery() {
    int failures = failuresInRow.getAndIncrement();
    if (failures > 0) {
      Waiting.pause(Duration.ofMillis(Math.min(BACKOFF_MILLIS_MAX, 10L << Math.min(failures, 6))));
    }
    while (alive()) {
      try {
        HostPort leader = leaders.await(Deadline.in(clock, LEADER_ROUND));
        LOG.debug("session {} goes on with leader {}", id, leader);
        pipeline.rewind();
        sendAll();
        return;
      } catch (FsException e) {
        LOG.debug("session {} has no leader: {}", id, e.getMessage());
      } catch (RuntimeException | Error e) { // nothing would be sent any more
        LOG.error("session {} could not resume, will try again", id, e);
        Waiting.pause(Duration.ofMillis(BACKOFF_MILLIS_MAX));
      }
    }
  }
}
