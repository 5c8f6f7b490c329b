package io.distfs.client.fake;

import io.distfs.client.block.Placement;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.lease.FakeLeases;
import io.distfs.client.uplink.Uplink;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockBatch;
import io.distfs.shared.message.BlockLocate;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.QueryFootprint;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.message.WithdrawLock;
import io.distfs.shared.transport.LinkMonitor;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Some servers in memory: one leads, by the rules of real ones, and all hold blocks. Requests are
 * carried out one after the other on a thread of its own. Thread-safe.
 *
 * <p>Requests without leases recall none, so a test can use them to see what is committed.
 */
public class FakeCluster implements ServerCalls {
  /** Set to remote for clients whose upload window stays at its initial size. */
  public final LinkMonitor link = new LinkMonitor();

  /** How long a session lives without a sign of life, as clients are told. */
  public static final Duration SESSION = Duration.ofSeconds(60);

  /** What happens to a request. */
  public enum Fault {
    NONE,
    /** It never arrives. */
    LOSE_REQUEST,
    /** It is carried out, but the caller learns only that the connection broke. */
    LOSE_REPLY,
    /** It arrives, much later than those after it. */
    DELAY;

    /** One of them, each as likely. */
    public static Fault any(Random random) {
      return List.of(values()).get(random.nextInt(values().length));
    }
  }

  /** Decides about each request: its kind (a record of the message package) and the server. */
  public volatile Function<Object, Fault> faults = _ -> Fault.NONE;

  /**
   * Mutations that arrived, carried out or not; without reports of what is held, which the client
   * sends by itself when it finds the time, and those sent away for a lease.
   */
  public final AtomicInteger mutations = new AtomicInteger();

  /** Without those about orphans, which the client sends by itself when it finds the time. */
  public final AtomicInteger queries = new AtomicInteger();

  /** What the servers store. */
  public final FakeBlocks blocks;

  private final Object lock = new Object();
  private final MemoryState state;
  private final Obstacles obstacles;
  private final LockWaits waits;
  private final CommandHistory history = new CommandHistory();
  private final ClusterMap map;
  private final Set<ServerId> dead = new HashSet<>();
  private boolean over;
  private final ExecutorService worker =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("fake-cluster").factory());

  /** The feature level that the servers tell. */
  public volatile int level = Level.HIGHEST;

  private volatile @Nullable ServerId leader = new ServerId(1);

  /** The leader's leases. */
  public final FakeLeases leases = new FakeLeases(worker);

  /** So many servers, three replicas or as many as there are. */
  public FakeCluster(int servers) {
    this(servers, "fake");
  }

  /** The same on a host of that name. */
  public FakeCluster(int servers, String host) {
    List<ServerInfo> infos = new ArrayList<>();
    for (int i = 1; i <= servers; i++) {
      ServerId id = new ServerId(i);
      infos.add(new ServerInfo(id, new UUID(0, i), new HostPort(host, 7400 + i), 100, "host" + i));
    }
    blocks = new FakeBlocks(infos.stream().map(ServerInfo::id).toList());
    map =
        new ClusterMap(
            new ClusterId(new UUID(1, 1)), 1, Timestamp.EPOCH, Math.min(3, servers), infos);
    state = new MemoryState(map);
    obstacles = new Obstacles(state);
    waits = new LockWaits(state);
  }

  /** The servers. */
  public ClusterMap map() {
    return map;
  }

  /** Addresses of all servers. */
  public List<HostPort> addresses() {
    return map.servers().stream().map(ServerInfo::address).toList();
  }

  /** Has repair put the blocks of a file on these servers instead; no client is told. */
  public synchronized void moveReplicas(InodeId inode, int... servers) {
    List<ServerId> targets = Arrays.stream(servers).mapToObj(ServerId::new).toList();
    Answer.Map found = (Answer.Map) state.answer(new Query.GetFileMap(inode, 0, Long.MAX_VALUE));
    for (BlockInfo block : found.map().blocks()) {
      targets.forEach(to -> blocks.copy(block.block(), block.servers().getFirst(), to));
      var update = new HealingChange.ReplicaUpdate(block.block(), 0, targets, block.servers());
      Mutation move = new Mutation.Heal(new HealingChange.UpdateReplicas(List.of(update)));
      Outcome _ = state.apply(Command.system(move));
    }
  }

  /** Servers in the order of their numbers. */
  public static Placement placement() {
    return (map, _, count, usable) ->
        map.servers().stream().map(ServerInfo::id).filter(usable).limit(count).toList();
  }

  /** Another server leads from now on. */
  public void lead(int server) {
    leader = new ServerId(server);
  }

  /** No server leads until {@link #lead} says which. */
  public void elect() {
    leader = null;
  }

  /** The server does not answer any more. */
  public void kill(int server) {
    synchronized (lock) {
      dead.add(new ServerId(server));
    }
  }

  /** The server answers again. */
  public void revive(int server) {
    synchronized (lock) {
      dead.remove(new ServerId(server));
    }
  }

  /** The server gives up all sessions. */
  public void forgetSessions() {
    synchronized (lock) {
      for (SessionIdentity one : state.facts().sessions()) {
        Outcome _ = apply(Command.system(new Mutation.ExpireSession(one.session())));
      }
    }
  }

  /** Ends every session as an administrator does, so that none can be adopted. */
  public void evictSessions() {
    synchronized (lock) {
      for (SessionIdentity one : state.facts().sessions()) {
        Outcome _ = apply(Command.system(new Mutation.ExpireSession(one.session(), true)));
      }
    }
  }

  /** Frees the files without a name that no session holds, as the leader does. */
  public void collectOrphans() {
    synchronized (lock) {
      Outcome _ = apply(Command.system(new Mutation.CollectOrphans(1024)));
    }
  }

  /** Locks granted on an inode. */
  public List<HeldLock> locks(InodeId inode) {
    synchronized (lock) {
      return state.locks(inode);
    }
  }

  /** How many wait for locks. */
  public int waiting() {
    synchronized (lock) {
      return waits.size();
    }
  }

  /** Ends every wait for a lock with this. */
  public void answerWaits(AwaitLock.Verdict verdict) {
    synchronized (lock) {
      waits.answerAll(verdict);
    }
  }

  /** What was carried out, in order; changes that went together one by one. */
  public List<Mutation> applied() {
    synchronized (lock) {
      return history.applied();
    }
  }

  /** Attributes as the servers have them. */
  public Attributes attributes(InodeId inode) {
    synchronized (lock) {
      return state.attributes(inode);
    }
  }

  /** Makes a file as another client would. */
  public InodeId plant(String name) {
    synchronized (lock) {
      return state.plant(FileName.of(name));
    }
  }

  /** What sessions say they hold. */
  public Set<InodeId> held() {
    synchronized (lock) {
      return history.held();
    }
  }

  /** The greatest orphan number any session has reported. */
  public long reported() {
    synchronized (lock) {
      return history.reported();
    }
  }

  /** Refuses these writes with EINVAL. */
  public void refuse(Predicate<Mutation.WriteData> writes) {
    synchronized (lock) {
      obstacles.refusal = writes;
    }
  }

  /** The inline limit of each file. */
  public void inlineBytesMax(int bytes) {
    synchronized (lock) {
      obstacles.inlineBytesMax = bytes;
    }
  }

  /** How many segments one command may cut. */
  public void cutsMax(int segments) {
    synchronized (lock) {
      obstacles.cutsMax = segments;
    }
  }

  /** What clients are told is free from now on. */
  public void spareBytes(long bytes) {
    synchronized (lock) {
      obstacles.spareBytes = bytes;
    }
  }

  /** Whether clients are told that what is being overwritten has to be deleted first. */
  public void overwriting(boolean all) {
    synchronized (lock) {
      obstacles.overwriting = all;
    }
  }

  @Override
  public CompletableFuture<Outcome> mutate(HostPort to, Command command, Duration deadline) {
    ByteBuffer _ = CommandCodec.encode(command); // throws here, as the real one does
    return call(to, command, () -> receive(to, command));
  }

  @Override
  public CompletableFuture<LeasedOutcome> mutateLeased(
      HostPort to, Command command, Duration deadline) {
    ByteBuffer _ = CommandCodec.encode(command);
    return call(to, command, () -> receiveLeased(to, command));
  }

  private Outcome receive(HostPort to, Command command) {
    if (!(command.mutation() instanceof Mutation.ReportHeld)) {
      mutations.incrementAndGet();
    }
    requireLeader(to);
    return apply(command);
  }

  private LeasedOutcome receiveLeased(HostPort to, Command command) {
    // A flush is never deferred: its callers were told that it is done.
    boolean isFlush = command.mutation() instanceof Mutation.Together all && all.flush();
    List<InodeId> conflicts =
        isFlush || !history.isNext(command)
            ? List.of()
            : leases.leasedByOthers(command.session(), state.changedBy(command.mutation()));
    if (conflicts.isEmpty()) {
      return leases.grant(command, receive(to, command));
    }
    requireLeader(to);
    Mutation deferral = new Mutation.NotYet(); // uses up the sequence number
    return new LeasedOutcome(
        leases.generation(),
        List.of(),
        conflicts.stream().map(inode -> new AwaitLease.Wanted(inode, false)).toList(),
        apply(new Command(command.session(), command.sequence(), command.lowestOpen(), deferral)));
  }

  private Outcome apply(Command command) {
    Mutation mutation =
        history.isNext(command) ? obstacles.inPlaceOf(command.mutation()) : command.mutation();
    Outcome outcome =
        state.apply(
            new Command(command.session(), command.sequence(), command.lowestOpen(), mutation));
    history.note(command, outcome);
    waits.applied(command, outcome);
    if (mutation instanceof Mutation.CloseSession
        || mutation instanceof Mutation.ExpireSession
        || mutation instanceof Mutation.AdoptSession) {
      leases.retain(state.facts()::hasSession);
    }
    return outcome;
  }

  @Override
  public CompletableFuture<Answer> query(HostPort to, Query query, Duration deadline) {
    return call(to, query, () -> answer(to, query));
  }

  @Override
  public CompletableFuture<LeasedQuery.Reply> query(
      HostPort to, LeasedQuery message, Duration deadline) {
    leases.sureOf = message.sureOf();
    Function<Query, Answer> computed = leases.leasedAnswers;
    if (computed == null) {
      return call(to, message.query(), () -> answerLeased(to, message))
          .thenCompose(
              attempt ->
                  attempt.reply != null
                      ? CompletableFuture.completedFuture(attempt.reply)
                      : leases
                          .recall(message.session(), attempt.writtenByOthers)
                          .thenCompose(_ -> query(to, message, deadline)));
    }
    Answer answer = computed.apply(message.query());
    List<Lease> granted =
        QueryFootprint.of(message.query()).cached(answer).stream()
            .map(inode -> new Lease(inode, Lease.Kind.READ))
            .toList();
    return CompletableFuture.completedFuture(
        new LeasedQuery.Reply(leases.generation(), granted, answer));
  }

  private Answer answer(HostPort to, Query query) {
    if (!(query instanceof Query.OrphansAfter)) {
      queries.incrementAndGet();
    }
    requireLeader(to);
    return state.answer(query, obstacles::room);
  }

  /** Without a reply if other sessions must first commit what they may have written behind. */
  private record Attempt(LeasedQuery.@Nullable Reply reply, List<InodeId> writtenByOthers) {}

  private Attempt answerLeased(HostPort to, LeasedQuery message) {
    Answer answer = answer(to, message.query());
    QueryFootprint footprint = QueryFootprint.of(message.query());
    Set<InodeId> read = new HashSet<>(footprint.inodes());
    read.addAll(footprint.cached(answer));
    List<InodeId> written = leases.writtenByOthers(message.session(), read);
    return new Attempt(written.isEmpty() ? leases.grant(message, answer) : null, written);
  }

  @Override
  public CompletableFuture<Void> awaitLease(HostPort to, AwaitLease message, Duration deadline) {
    return leases.recall(
        message.session(), message.wanted().stream().map(AwaitLease.Wanted::inode).toList());
  }

  @Override
  public CompletableFuture<Void> recallReaders(HostPort to, AwaitLease message, Duration deadline) {
    return awaitLease(to, message, deadline);
  }

  @Override
  public CompletableFuture<AwaitRecall.Reply> awaitRecall(
      HostPort to, AwaitRecall message, Duration deadline) {
    return leases.awaitRecall(message.session());
  }

  @Override
  public CompletableFuture<Void> giveBack(HostPort to, Recalled message, Duration deadline) {
    leases.release(message);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> reportEvicted(
      HostPort to, LeasesEvicted message, Duration deadline) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<LeasedKeepAlive.Reply> keepAlive(
      HostPort to, LeasedKeepAlive message, Duration deadline) {
    return keepAlive(to, new KeepAlive(message.session()), deadline).thenApply(leases::renew);
  }

  @Override
  public CompletableFuture<KeepAlive.Reply> keepAlive(
      HostPort to, KeepAlive message, Duration deadline) {
    return call(
        to,
        message,
        () -> {
          requireLeader(to);
          if (!state.facts().hasSession(message.session())) {
            throw new FsException(Errno.ESTALE, "session gone");
          }
          return new KeepAlive.Reply(
              state.facts().orphanSequence(), map.epoch(), (int) SESSION.toMillis());
        });
  }

  @Override
  public CompletableFuture<AwaitLock.Verdict> awaitLock(
      HostPort to, AwaitLock message, Duration deadline) {
    CompletableFuture<AwaitLock.Verdict> answer = new CompletableFuture<>();
    CompletableFuture<AwaitLock> _ =
        call(
                to,
                message,
                () -> {
                  requireLeader(to);
                  waits.await(message, answer);
                  return message;
                })
            .exceptionally(
                e -> {
                  answer.completeExceptionally(e);
                  return message;
                });
    return answer;
  }

  @Override
  public CompletableFuture<Void> withdrawLock(
      HostPort to, WithdrawLock message, Duration deadline) {
    return call(
        to,
        message,
        () -> {
          waits.withdraw(message);
          return null;
        });
  }

  @Override
  public CompletableFuture<ClusterState> cluster(HostPort to, Duration deadline) {
    return call(
        to,
        "cluster",
        () ->
            new ClusterState(
                map, at(to), leader, List.of(), new ClusterState.Local(level, null, "", null)));
  }

  @Override
  public CompletableFuture<Void> sendPiece(
      HostPort to, BlockPiece piece, Payload data, Duration deadline) {
    return call(
        to,
        piece,
        () -> {
          var _ = blocks.store(at(to), piece, data, dead);
          return null;
        });
  }

  @Override
  public CompletableFuture<BlockPiece.Reply> sendLastPiece(
      HostPort to, BlockPiece piece, Payload data, Duration deadline) {
    return call(to, piece, () -> blocks.store(at(to), piece, data, dead));
  }

  /** Block by block, so {@link #faults} sees each as a {@link BlockPiece}. */
  @Override
  public CompletableFuture<List<BlockPiece.Reply>> sendBatch(
      HostPort to, BlockBatch batch, Payload data, Duration deadline) {
    ByteBuffer bytes = ByteBuffer.allocate(data.bytes());
    try (data) {
      Arrays.stream(data.views()).forEach(bytes::put);
    }
    List<CompletableFuture<BlockPiece.Reply>> replies = new ArrayList<>();
    int at = 0;
    for (BlockPiece block : batch.blocks()) {
      replies.add(sendLastPiece(to, block, Payload.of(bytes.slice(at, block.length())), deadline));
      at += block.length();
    }
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> replies.stream().map(CompletableFuture::join).toList());
  }

  @Override
  public CompletableFuture<BlockBytes> readBlock(HostPort to, BlockRead read, Duration deadline) {
    if (blocks.hangsReads) {
      blocks.hungMillis.addAndGet(deadline.toMillis());
      return CompletableFuture.supplyAsync(
          () -> {
            throw new FsException(Errno.ETIMEDOUT, "no response from " + to);
          },
          CompletableFuture.delayedExecutor(deadline.toNanos(), TimeUnit.NANOSECONDS, worker));
    }
    return call(to, read, () -> blocks.read(at(to), read));
  }

  @Override
  public CompletableFuture<VectorBytes> readVector(
      HostPort to, VectorRead read, Duration deadline) {
    return call(to, read, () -> blocks.read(at(to), read));
  }

  @Override
  public CompletableFuture<BlockLocate.Reply> locateBlocks(
      HostPort to, BlockLocate message, Duration deadline) {
    if (blocks.refusesLocates) {
      blocks.locates.incrementAndGet();
      return CompletableFuture.failedFuture(new FsException(Errno.EAGAIN, "too many calls"));
    }
    return call(to, message, () -> blocks.locate(at(to), message));
  }

  @Override
  public CompletableFuture<Void> abandonBlock(
      HostPort to, BlockAbandon message, Duration deadline) {
    return call(
        to,
        message,
        () -> {
          if (state.facts().block(message.block()) != null) {
            throw new FsException(Errno.EBUSY, "block " + message.block() + " is named");
          }
          blocks.remove(at(to), message.block());
          return null;
        });
  }

  @Override
  public boolean acceptsConnections(HostPort server) {
    return false;
  }

  @Override
  public boolean isConnecting(HostPort server) {
    return false;
  }

  @Override
  public void resetBackoff() {}

  @Override
  public Uplink uplink() {
    return new Uplink(link);
  }

  /** Several clients share the cluster, and each closes its calls: the daemon thread just stays. */
  @Override
  public void close() {}

  /** The newest session. */
  public SessionId session() {
    synchronized (lock) {
      return history.newestSession();
    }
  }

  /** Its servers are of another cluster from now on, which was made of this one. */
  public void end() {
    synchronized (lock) {
      over = true;
    }
  }

  private <T extends @Nullable Object> CompletableFuture<T> call(
      HostPort to, Object message, Supplier<T> work) {
    CompletableFuture<T> reply = new CompletableFuture<>();
    Fault fault = faults.apply(message);
    Runnable task = () -> run(to, fault, work, reply);
    if (fault == Fault.DELAY) {
      CompletableFuture.delayedExecutor(30, TimeUnit.MILLISECONDS, worker).execute(task);
    } else {
      worker.execute(task);
    }
    return reply;
  }

  private <T extends @Nullable Object> void run(
      HostPort to, Fault fault, Supplier<T> work, CompletableFuture<T> reply) {
    FsException broken = new FsException(Errno.EHOSTDOWN, "connection to " + to + " broke");
    T value;
    try {
      synchronized (lock) {
        if (over) {
          throw new FsException(Errno.ESTALE, "cluster 1 was recovered as cluster 2, and is over");
        }
        if (fault == Fault.LOSE_REQUEST || dead.contains(at(to))) {
          throw broken;
        }
        value = work.get();
      }
    } catch (RuntimeException e) {
      reply.completeExceptionally(e);
      return;
    }
    if (fault == Fault.LOSE_REPLY) {
      reply.completeExceptionally(broken);
    } else {
      reply.complete(value);
    }
  }

  private void requireLeader(HostPort to) {
    if (!at(to).equals(leader)) {
      throw new NotLeaderException(leader);
    }
  }

  private ServerId at(HostPort address) {
    return new ServerId(address.port() - 7400);
  }
}
