package io.distfs.integration.simulation;

import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.raft.MemberSnapshots;
import io.distfs.server.raft.RaftGroup;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.metrics.Timer;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.RequestHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of one server in the {@link SimulatedLog}, with the thread that applies its entries. */
final class SimulatedMember implements RaftMember, MemberSnapshots {
  private static final long BARRIER_NANOS_MAX = 2_000_000_000L;
  private static final long ABSTENTION_NANOS = 8_000_000_000L;
  private static final Duration POLL = Duration.ofMillis(5);
  private static final Duration CATCH_UP_MAX = Duration.ofSeconds(3);

  /** A deposed leader learns of it at one of so many ticks, on average. */
  private static final int TICKS_UNAWARE = 5;

  final ServerId id;
  final Host host;
  final LogFiles files;
  private final SimulatedLog log;
  private final SimulatedProcess process;
  private final ReplicatedState state;
  private final int snapshotEntries;
  private final boolean isFounder;
  private final Consumer<Throwable> onFailure;
  private final EventLoop applier;
  private final EventLoop callbacks;
  private final long endAtStart;
  private final Timer commits = new Timer();
  private final Timer writes = new Timer();
  private final Map<Long, CompletableFuture<?>> uncommitted = new TreeMap<>();
  private final Map<Long, CompletableFuture<Object>> unapplied = new TreeMap<>();
  private final List<Barrier> barriers = new ArrayList<>();
  private long proposals;
  private long committed;
  private long applied;
  private long term;

  /** The term that it has won, and the one in which its state leads; 0 for none. */
  private long electedTerm;

  private long leadingTerm;
  private @Nullable ServerId heardLeader;
  private long heardAtNanos;
  private long abstainsUntilNanos;
  private boolean isInstalling;
  private boolean isChangingGroup;
  private boolean isListening;
  private boolean isStopped;

  /** The log and the snapshot on a server's disk. */
  static final class LogFiles {
    long start = 1;
    long end;
    long snapshotIndex;
    Path snapshot = Path.of("none");
    boolean isDamaged;
  }

  /** A term of 0 for one that a follower may pass too. */
  private record Barrier(CompletableFuture<Void> future, long term, long untilNanos) {}

  SimulatedMember(
      SimulatedLog log,
      Host host,
      LogFiles files,
      RaftSettings settings,
      ReplicatedState state,
      Consumer<Throwable> onFailure) {
    this.log = log;
    this.host = host;
    this.files = files;
    this.id = settings.self();
    this.snapshotEntries = settings.snapshotEntries();
    this.isFounder = settings.map().server(id) != null;
    this.state = state;
    this.onFailure = onFailure;
    this.process = Objects.requireNonNull(Simulator.processOfCaller());
    this.applier = new EventLoop(process, "raft-apply");
    this.callbacks = new EventLoop(process, "raft-callback");
    this.endAtStart = files.end;
    if (files.isDamaged) {
      throw logDamage().asError(Errno.EIO);
    }
    load(files.snapshotIndex, files.snapshot);
    log.started(this);
  }

  private static MetadataDamage logDamage() {
    return MetadataDamage.corrupt("a checksum of the log is wrong", null);
  }

  boolean talksTo(SimulatedMember other) {
    return isActive() && other.isActive() && host.reaches(other.host) && other.host.reaches(host);
  }

  private boolean isActive() {
    return process.isRunning()
        && isListening
        && !isStopped
        && log.simulator.now() >= abstainsUntilNanos;
  }

  /** Hears from the leader. Returns whether it has the whole log. */
  boolean follow(SimulatedMember leader, long leadersTerm) {
    if (equals(leader)) {
      return true;
    }
    stepBack();
    term = leadersTerm;
    heardLeader = leader.id;
    heardAtNanos = log.simulator.now();
    if (!isInstalling && files.end < leader.files.start - 1) {
      install(leader.files.snapshotIndex, leader.files.snapshot);
    }
    if (!isInstalling) {
      files.end = log.end();
      committed(files.end);
    }
    return !isInstalling;
  }

  private void install(long index, Path snapshot) {
    isInstalling = true;
    process.after(
        log.random.nextLong(SimulatedLog.ELECTION_NANOS),
        () ->
            onApplier(
                () -> {
                  files.snapshot = snapshot;
                  files.snapshotIndex = index;
                  files.start = index + 1;
                  files.end = index;
                  load(index, snapshot);
                  isInstalling = false;
                }));
  }

  private void load(long index, Path snapshot) {
    try {
      if (state.appliedIndex() < index && log.checkpoints.containsKey(snapshot)) {
        state.loadSnapshot(snapshot);
      }
      applied = index;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void committed(long index) {
    if (index > committed) {
      committed = index;
      onApplier(() -> applyUpTo(index));
    }
  }

  private void applyUpTo(long index) {
    while (applied < index && !isStopped) {
      long next = applied + 1;
      ByteBuffer data = log.entry(next).data();
      Object result =
          data == null || next <= state.appliedIndex()
              ? next
              : state.apply(next, data.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN));
      applied = next;
      CompletableFuture<Object> proposal = unapplied.remove(next);
      if (proposal != null) {
        proposal.complete(result);
      }
    }
    if (applied - files.snapshotIndex >= snapshotEntries) {
      snapshotInBackground();
    }
  }

  /** An exception there stops the member, since its state would differ from the others'. */
  private void onApplier(Runnable task) {
    applier.execute(
        () -> {
          try {
            if (!isStopped) {
              task.run();
            }
          } catch (RuntimeException e) {
            stop();
            onFailure.accept(e);
          }
        });
  }

  void elected(long won) {
    stepBack();
    term = won;
    electedTerm = won;
    heardLeader = null;
  }

  /** The first entry of its term is committed. */
  void begin(long won) {
    onApplier(
        () -> {
          if (electedTerm == won) {
            state.leadershipBegan(won);
            leadingTerm = won;
          }
        });
  }

  /** It learns that it leads no more, if it did. */
  void stepBack() {
    if (electedTerm == 0) {
      return;
    }
    electedTerm = 0;
    isChangingGroup = false;
    failAll(List.copyOf(uncommitted.values()));
    uncommitted.clear();
    applier.execute(
        () -> {
          if (leadingTerm != 0) {
            leadingTerm = 0;
            state.leadershipEnded();
          }
        });
  }

  private void failAll(List<CompletableFuture<?>> open) {
    FsException unknown =
        new FsException(
            Errno.EAGAIN, "the outcome of a log entry is unknown: the leader stepped down");
    callbacks.execute(() -> open.forEach(proposal -> proposal.completeExceptionally(unknown)));
  }

  private void stop() {
    isStopped = true;
    stepBack();
    failAll(List.copyOf(unapplied.values()));
    unapplied.clear();
  }

  void tick() {
    if (!process.isRunning()) {
      return;
    }
    if (electedTerm != 0 && !equals(log.leader()) && log.random.nextInt(TICKS_UNAWARE) == 0) {
      stepBack();
    }
    barriers.removeIf(this::ends);
  }

  private boolean ends(Barrier barrier) {
    SimulatedMember leader = log.leader();
    if (barrier.term != 0 && barrier.term != electedTerm) {
      callbacks.execute(() -> barrier.future.completeExceptionally(new NotLeaderException(null)));
    } else if (leader != null
        && leader.isLeader()
        && log.confirms(leader)
        && (barrier.term == 0 ? talksTo(leader) && follow(leader, leader.term) : equals(leader))) {
      applier.execute(() -> callbacks.execute(() -> barrier.future.complete(null)));
    } else if (log.simulator.now() >= barrier.untilNanos) {
      callbacks.execute(
          () ->
              barrier.future.completeExceptionally(
                  new FsException(Errno.EAGAIN, "no proof of leadership")));
    } else {
      return false;
    }
    return true;
  }

  private CompletableFuture<Void> barrier(long inTerm) {
    var barrier =
        new Barrier(new CompletableFuture<>(), inTerm, log.simulator.now() + BARRIER_NANOS_MAX);
    process.after(
        log.roundTrip(this, false),
        () -> {
          if (!ends(barrier)) {
            barriers.add(barrier);
          }
        });
    return barrier.future;
  }

  private CompletableFuture<Object> append(@Nullable ByteBuffer data, @Nullable RaftGroup group) {
    if (!isLeader() || electedTerm != leadingTerm) {
      return CompletableFuture.failedFuture(new NotLeaderException(isLeader() ? null : leader()));
    }
    CompletableFuture<Object> result = new CompletableFuture<>();
    long number = ++proposals;
    uncommitted.put(number, result);
    if (equals(log.leader())) {
      log.propose(
          this,
          new SimulatedLog.Proposal(
              data,
              group,
              index -> {
                uncommitted.remove(number);
                unapplied.put(index, result);
              }));
    }
    return result;
  }

  private void pause() {
    process.parkNanos(POLL.toNanos());
  }

  @Override
  public CompletableFuture<Object> propose(ByteBuffer entry) {
    return entry.remaining() > ENTRY_BYTES_MAX
        ? CompletableFuture.failedFuture(
            new FsException(Errno.E2BIG, "log entry of " + entry.remaining() + " bytes"))
        : append(Connection.copy(entry), null);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return isLeader()
        ? barrier(leadingTerm)
        : CompletableFuture.failedFuture(new NotLeaderException(leader()));
  }

  @Override
  public CompletableFuture<Void> catchUp() {
    return barrier(0);
  }

  @Override
  public boolean isLeader() {
    return leadingTerm != 0 && !isStopped;
  }

  @Override
  public @Nullable ServerId leader() {
    if (isLeader()) {
      return id;
    }
    return log.simulator.now() - heardAtNanos < SimulatedLog.ELECTION_NANOS ? heardLeader : null;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public CompletableFuture<Void> snapshot() {
    CompletableFuture<Void> taken = new CompletableFuture<>();
    applier.execute(
        () -> {
          try {
            save();
            taken.complete(null);
          } catch (IOException | FsException e) {
            taken.completeExceptionally(
                new FsException(Errno.EIO, "no snapshot: " + e.getMessage()));
          }
        });
    return taken;
  }

  /** The log is purged up to the snapshot before this one. */
  private void save() throws IOException {
    if (isStopped) {
      throw new IOException("the member has stopped");
    }
    if (applied > files.snapshotIndex && applied >= state.appliedIndex()) {
      Path folder = Path.of("snapshot-" + log.checkpoints.size());
      state.saveSnapshot(folder);
      files.start = files.snapshotIndex + 1;
      files.snapshot = folder;
      files.snapshotIndex = applied;
    }
  }

  @Override
  public void snapshotInBackground() {
    var _ = snapshot(); // the next one is tried with the next entry
  }

  @Override
  public void transferLeadership(ServerId to) {
    if (!log.transfer(this, to)) {
      throw new FsException(Errno.EAGAIN, "cannot hand leadership to server " + to);
    }
  }

  @Override
  public void handOver(Duration max) {
    long end = process.nanos() + max.toNanos();
    if (isLeader() && log.transfer(this, null)) {
      while ((isLeader() || leader() == null) && process.nanos() - end < 0) {
        pause();
      }
    }
  }

  @Override
  public void stepDown() {
    abstainsUntilNanos = log.simulator.now() + ABSTENTION_NANOS;
  }

  @Override
  public Set<ServerId> voters() {
    if (electedTerm == 0) {
      throw new NotLeaderException(leader());
    }
    return group().voters();
  }

  @Override
  public RaftGroup group() {
    return files.end == 0 && !isFounder ? RaftGroup.UNKNOWN : log.groupAt(files.end);
  }

  @Override
  public CompletableFuture<Void> reconfigure(RaftGroup target) {
    return CompletableFuture.runAsync(() -> change(target), process.commonPool());
  }

  private void change(RaftGroup target) {
    if (isChangingGroup || !isLeader()) {
      throw new FsException(
          Errno.EAGAIN, "the Raft configuration is unchanged: busy, or no leader");
    }
    isChangingGroup = true;
    try {
      long end = process.nanos() + CATCH_UP_MAX.toNanos();
      while (!equals(log.leader()) || !log.catchUp(this, target)) {
        if (process.nanos() - end > 0) {
          throw new FsException(Errno.EAGAIN, "the Raft configuration is unchanged: a voter lags");
        }
        pause();
      }
      Object _ = append(null, target).join();
    } catch (CompletionException e) {
      throw new FsException(Errno.EAGAIN, "the Raft configuration may be unchanged", e);
    } finally {
      isChangingGroup = false;
    }
  }

  @Override
  public void retainLog(boolean isNeeded) {
    // A snapshot is installed within a second, so no download is overtaken for long.
  }

  @Override
  public long logEndAtStart() {
    return endAtStart;
  }

  @Override
  public long durableIndex() {
    return files.end;
  }

  @Override
  public long committedIndex() {
    return committed;
  }

  @Override
  public long logEnd() {
    return files.end;
  }

  @Override
  public @Nullable MetadataDamage verifyLog(BooleanSupplier isCancelled) {
    return files.isDamaged ? logDamage() : null;
  }

  /** The server asks for it just before it serves. */
  @Override
  public RequestHandler requests() {
    isListening = true;
    return (_, responder) ->
        responder.fail(Errno.EOPNOTSUPP, "the simulated log sends no messages");
  }

  @Override
  public boolean isCaughtUp() {
    return !isInstalling;
  }

  @Override
  public Timer commits() {
    return commits;
  }

  @Override
  public Timer logWrites() {
    return writes;
  }

  @Override
  public MemberSnapshots snapshots() {
    return this;
  }

  @Override
  public long index() {
    return files.snapshotIndex;
  }

  @Override
  public @Nullable Damaged damaged() {
    return null;
  }

  @Override
  public void verify(BooleanSupplier isCancelled) {
    // No fault damages a snapshot.
  }

  /** Any snapshot can be had by its index. */
  @Override
  public long offer(ServerId to) {
    log.checkpoints.put(
        offered(files.snapshotIndex), Objects.requireNonNull(log.checkpoints.get(files.snapshot)));
    return files.snapshotIndex;
  }

  static Path offered(long index) {
    return Path.of("offer-" + index);
  }

  @Override
  public void expireOffers() {}

  @Override
  public void close() {
    stop();
    CompletableFuture.runAsync(() -> {}, applier).join();
  }
}
