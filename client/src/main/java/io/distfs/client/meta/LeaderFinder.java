package io.distfs.client.meta;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Cancellation;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.NotLeaderException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which server leads, or finds out by asking all of them. Thread-safe.
 *
 * <p>A server that says it leads itself is believed before servers that name another one: a
 * follower may still name a leader that died.
 *
 * <p>All waiting threads share one series of rounds, paced by {@link SearchPace}. Rounds overlap,
 * so that a server that hangs does not delay the probes of the others. They share the one probe
 * that may be in flight to each server, whose response counts even after they have ended.
 */
final class LeaderFinder {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFinder.class);
  private static final Duration ASK_LIMIT = Duration.ofSeconds(1);
  private static final String NO_RESPONSE = "no response within " + ASK_LIMIT.toMillis() + " ms";

  /** A probe or keep-alive is given up only after this time; as long as TCP waits. */
  static final Duration RESPONSE_LIMIT = Duration.ofSeconds(10);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final ServerCalls calls;
  private final List<HostPort> seeds;
  private final Outage outage;

  /** Held by the one call that asks in an outage, for all others. */
  private final ReentrantLock asking = Scheduler.current().newLock();

  /** How often a server has said how it sees the cluster. */
  private final AtomicLong answers = new AtomicLong();

  private volatile @Nullable HostPort leader;
  private volatile @Nullable ClusterMap map;
  private volatile @Nullable HostPort lastLost;
  private volatile String lastFailure = NO_RESPONSE;

  /**
   * As a leader last listed them. Votes may have moved since, so this only decides how long calls
   * wait.
   */
  private volatile List<ServerId> nonVoters = List.of();

  /** What a server said that is of another cluster now, made of this one: none will lead again. */
  private volatile @Nullable String successor;

  private final ResponseTime responseTime = new ResponseTime();

  /** The probes in flight. */
  private final Map<HostPort, CompletableFuture<ClusterState>> probes = new ConcurrentHashMap<>();

  /** The highest that a server has told; 0 before that. */
  private final AtomicInteger level = new AtomicInteger();

  private volatile int sessions;

  /** How often a leader was found. What was asked before the last time is outdated. */
  private final AtomicLong finds = new AtomicLong();

  @GuardedBy("lock")
  private @Nullable Attempt attempt;

  /**
   * The latest round of the waiting threads.
   *
   * @param number of the rounds in vain before it
   * @param paused completes when the next one is due, or a leader is known
   */
  private record Attempt(int number, Round round, CompletableFuture<Void> paused) {}

  /** What the servers say within {@link #ASK_LIMIT} when each is asked once. */
  private final class Round {
    final long findsBefore = finds.get();
    final Queue<ServerId> named = new ConcurrentLinkedQueue<>();
    final Set<ServerId> answered = ConcurrentHashMap.newKeySet();
    final Queue<String> successors = new ConcurrentLinkedQueue<>();
    final CompletableFuture<Void> over = new CompletableFuture<>();
    final CompletableFuture<Void> settled = over.thenRun(() -> settle(this));
  }

  LeaderFinder(ServerCalls calls, List<HostPort> seeds, Outage outage) {
    if (seeds.isEmpty()) {
      throw new FsException(Errno.EINVAL, "no server address given");
    }
    this.calls = calls;
    this.seeds = List.copyOf(seeds);
    this.outage = outage;
  }

  /** The leader last heard of, or null. */
  @Nullable HostPort known() {
    return leader;
  }

  private boolean isOutage() {
    return leader == null && (successor != null || outage.lasts());
  }

  /**
   * False in an outage, in which others go on searching. What these know is older than the call,
   * and the servers may just have come back: so it asks them itself, unless one did so in vain.
   */
  boolean isHopeful() {
    if (isOutage() && outage.mayAsk() && Waiting.toLock(asking, ASK_LIMIT)) {
      try {
        if (isOutage() && outage.mayAsk()) {
          long began = outage.nanos();
          calls.resetBackoff(); // else the transport would repeat a refusal from before the call
          askAll();
          if (leader == null) {
            outage.askedInVainSince(began);
          }
        }
      } finally {
        asking.unlock();
      }
    }
    return !isOutage();
  }

  /** ETIMEDOUT in an outage: who calls now is not to wait as long as the first one has. */
  void requireHope() {
    if (!isHopeful()) {
      requireSameCluster();
      throw new FsException(
          Errno.ETIMEDOUT, "no leader for longer than the operation deadline: " + lastFailure);
    }
  }

  /** Waits where {@link #requireHope} would fail. ETIMEDOUT if cancelled; EIO once closed. */
  void awaitEndOfOutage(BooleanSupplier isClosed) {
    if (!isOutage()) {
      return;
    }
    CallTrace.expect(WaitReason.LEADER);
    while (leader == null) {
      if (isClosed.getAsBoolean()) {
        throw new FsException(Errno.EIO, "the client is closed");
      }
      Waiting.until(search().paused);
      requireSameCluster();
      Cancellation.check();
    }
  }

  /** Whether the servers belong to another cluster by now, and so will decide no command. */
  boolean isReplaced() {
    return leader == null && successor != null;
  }

  private void requireSameCluster() {
    String other = successor;
    if (leader == null && other != null) {
      throw new FsException(Errno.EIO, other);
    }
  }

  /** The newest cluster map seen, or null before the first answer. */
  @Nullable ClusterMap map() {
    return map;
  }

  /** The leader, asking until one is found. ETIMEDOUT past the deadline. */
  HostPort await(Deadline deadline) {
    return await(deadline, deadline);
  }

  /**
   * As {@link #await(Deadline)}, but gives up sooner where nobody is there to ask: servers that
   * answer are electing a leader, or about to; silence may as well be a wrong address.
   *
   * @param silence ends the waiting while no server at all has answered
   */
  HostPort await(Deadline silence, Deadline deadline) {
    return await(silence, silence, deadline);
  }

  /**
   * As {@link #await(Deadline, Deadline)}.
   *
   * @param busy replaces {@code silence} once a server has accepted a connection, and until each
   *     has been tried
   */
  HostPort await(Deadline silence, Deadline busy, Deadline deadline) {
    long answersBefore = answers.get();
    boolean isBusy = false;
    Round first = null;
    while (true) {
      HostPort known = leader;
      if (known == null) {
        Attempt current = search();
        first = first == null ? current.round : first;
        CallTrace.expect(WaitReason.LEADER);
        Waiting.until(current.paused);
        known = leader;
      }
      if (known != null) {
        return known;
      }
      requireSameCluster();
      boolean answered = answers.get() != answersBefore;
      boolean isConnecting = seeds.stream().anyMatch(calls::isConnecting);
      isBusy |= seeds.stream().anyMatch(calls::acceptsConnections);
      Deadline unanswered = isBusy || isConnecting ? busy : silence;
      Deadline end = answered ? deadline : unanswered;
      if (end.passed() && first != null && first.settled.isDone()) {
        throw new FsException(
            Errno.ETIMEDOUT,
            (answered ? "servers responded, but no leader was found: " : "")
                + "none of "
                + seeds
                + " leads or knows the leader: "
                + lastFailure);
      }
    }
  }

  /** Begins a round if one is due, and does not wait for it. */
  void startSearch() {
    Attempt _ = search();
  }

  /** Begins a round if one is due. */
  private Attempt search() {
    Attempt next;
    lock.lock();
    try {
      Attempt last = attempt;
      if (last != null && !last.paused.isDone()) {
        return last;
      }
      int number = last == null || last.round.findsBefore != finds.get() ? 0 : last.number + 1;
      Duration pause = SearchPace.pause(number, sessions, Scheduler.current().random());
      next =
          new Attempt(
              number,
              new Round(),
              Scheduler.current().completeOnTimeout(new CompletableFuture<>(), null, pause));
      attempt = next;
    } finally {
      lock.unlock();
    }
    begin(next.round);
    return next;
  }

  /** The feature level, or a lower one. */
  int level() {
    return level.get();
  }

  /** Asks the leader for the feature level. */
  int askLevel(Deadline deadline) {
    return Waiting.onTransfer(calls.cluster(await(deadline), RESPONSE_LIMIT)).local().level();
  }

  /** The cluster's open sessions; 0 if no leader has reported them. */
  int sessions() {
    return sessions;
  }

  /** See {@link ResponseTime#timeout}. */
  Duration timeout(HostPort server, Duration usual) {
    return responseTime.timeout(server, usual);
  }

  /** That server has renewed the session, which only a leader does. Ends a search. */
  void renewedBy(HostPort server, long sentNanos, KeepAlive.Reply reply) {
    if (reply.sessions() > 0) {
      sessions = reply.sessions();
    }
    if (leader == null) {
      found(server, finds.get());
    }
    if (server.equals(leader)) {
      responseTime.responded(server, sentNanos);
    }
  }

  /** A request has failed. If the leader is merely busy, a search would add to its load. */
  void failed(HostPort server, RuntimeException failure) {
    if (failure instanceof NotLeaderException notLeader) {
      redirected(server, notLeader.leader());
    } else if (!(failure instanceof FsException busy
        && busy.errno() == Errno.EAGAIN
        && responseTime.hasJustResponded(server))) {
      lost(server);
    }
  }

  /** That server says it does not lead, and perhaps who does. */
  void redirected(HostPort from, @Nullable ServerId to) {
    HostPort address = to == null ? null : address(to);
    move(from, from.equals(address) ? null : unlessLost(address));
  }

  /** That server did not answer as a leader does. */
  void lost(HostPort server) {
    lastLost = server;
    move(server, null);
  }

  /** Others may go on naming a leader that hangs: only its own word counts after it was lost. */
  private @Nullable HostPort unlessLost(@Nullable HostPort named) {
    return named == null || named.equals(lastLost) ? null : named;
  }

  /** Asks for the cluster map again. */
  void refresh() {
    HostPort known = leader;
    if (known != null && probes.containsKey(known)) {
      askAll(); // that probe's response may be older than the caller's need
    }
    askAll();
  }

  private void move(HostPort from, @Nullable HostPort to) {
    lock.lock();
    try {
      if (leader == null || leader.equals(from)) {
        leader = to;
        if (to != null) {
          endPause();
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private @Nullable HostPort address(ServerId id) {
    ClusterMap known = map;
    ServerInfo info = known == null ? null : known.server(id);
    return info == null ? null : info.address();
  }

  @GuardedBy("lock")
  private void endPause() {
    if (attempt != null) {
      attempt.paused.complete(null);
    }
  }

  /** One round, whether due or not. */
  private void askAll() {
    Round round = new Round();
    begin(round);
    CallTrace.expect(WaitReason.LEADER);
    Waiting.until(round.settled);
  }

  private void begin(Round round) {
    var _ = Scheduler.current().completeOnTimeout(round.over, null, ASK_LIMIT);
    List<CompletableFuture<?>> asked = new ArrayList<>();
    for (HostPort server : everyone()) {
      asked.add(probe(server).whenComplete((state, thrown) -> count(state, thrown, round)));
    }
    var _ =
        CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
            .whenComplete((_, _) -> round.over.complete(null));
  }

  /** The probe in flight to that server, or a new one. */
  private CompletableFuture<ClusterState> probe(HostPort server) {
    CompletableFuture<HostPort> start = new CompletableFuture<>();
    long findsBefore = finds.get();
    long sent = ResponseTime.now();
    CompletableFuture<ClusterState> probe =
        start
            .thenCompose(to -> calls.cluster(to, RESPONSE_LIMIT))
            .whenComplete(
                (state, thrown) -> {
                  probes.remove(server);
                  if (thrown == null) {
                    heard(state, findsBefore, sent);
                  } else {
                    lastFailure = Reasons.of(Waiting.failure(thrown));
                  }
                });
    CompletableFuture<ClusterState> inFlight = probes.putIfAbsent(server, probe);
    if (inFlight != null) {
      return inFlight;
    }
    start.complete(server);
    return probe;
  }

  private static void count(@Nullable ClusterState state, @Nullable Throwable thrown, Round round) {
    if (state != null) {
      round.answered.add(state.answering());
      ServerId leads = state.leader();
      if (state.answering().equals(leads)) {
        round.over.complete(null);
      } else if (leads != null) {
        round.named.add(leads);
      }
    } else if (thrown != null
        && Waiting.failure(thrown) instanceof FsException known
        && known.errno() == Errno.ESTALE) {
      round.successors.add(String.valueOf(known.detail()));
    }
  }

  private boolean isMajority(Set<ServerId> answered) {
    ClusterMap known = map;
    if (known == null) {
      return false;
    }
    List<ServerId> voters =
        known.servers().stream().map(ServerInfo::id).filter(id -> !nonVoters.contains(id)).toList();
    return 2 * voters.stream().filter(answered::contains).count() > voters.size();
  }

  private void heard(ClusterState state, long findsBefore, long sentNanos) {
    long _ = answers.incrementAndGet();

    learn(state.map());
    int _ = level.accumulateAndGet(state.local().level(), Math::max);
    ServerId leads = state.leader();
    if (leads == null) {
      lastFailure = "server " + state.answering() + " knows no leader";
    } else if (leads.equals(state.answering())) {
      nonVoters =
          state.local().servers().stream()
              .filter(each -> !each.voter())
              .map(ServerStatus::server)
              .toList();
      HostPort address = address(leads);
      if (address != null) {
        lastLost = null;
        responseTime.responded(address, sentNanos);
        found(address, findsBefore);
      }
    }
  }

  private void replaced(String how) {
    if (successor == null) {
      LOG.error("{}: unmount, and mount again", how);
    }
    successor = how + ": unmount, and mount again";
  }

  /** Concludes a round in which no server has claimed to lead. */
  private void settle(Round round) {
    lock.lock();
    try {
      if (round.findsBefore != finds.get()) {
        return;
      }
      ServerId named = round.named.peek();
      HostPort address = named == null ? null : unlessLost(address(named));
      if (address != null) {
        found(address, round.findsBefore);
        return;
      }
      boolean canElect = isMajority(round.answered);
      String recovered = round.successors.peek();
      if (canElect) {
        successor = null; // a majority of this cluster goes on without a recovered server
      } else if (recovered != null) {
        replaced(recovered);
      }
      outage.missed(canElect);
    } finally {
      lock.unlock();
    }
  }

  /** The late response of a deposed leader does not displace one that was found meanwhile. */
  private void found(HostPort server, long findsBefore) {
    lock.lock();
    try {
      if (leader == null || findsBefore == finds.get()) {
        finds.incrementAndGet();
        leader = server;
        successor = null; // the lost servers are back, and go on without that one
        outage.found();
        lastFailure = NO_RESPONSE;
        endPause();
      }
    } finally {
      lock.unlock();
    }
  }

  private void learn(ClusterMap seen) {
    lock.lock();
    try {
      ClusterMap known = map;
      if (known == null || known.epoch() < seen.epoch()) {
        map = seen;
      }
    } finally {
      lock.unlock();
    }
  }

  private Set<HostPort> everyone() {
    Set<HostPort> everyone = new LinkedHashSet<>(seeds);
    ClusterMap known = map;
    if (known != null) {
      known.servers().forEach(server -> everyone.add(server.address()));
    }
    return everyone;
  }
}
