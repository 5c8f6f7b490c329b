package io.distfs.client.meta;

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
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which server leads, or finds out by asking all of them. Thread-safe.
 *
 * <p>A server that says it leads itself is believed before servers that name another one: a
 * follower may still name a leader that died.
 */
final class LeaderFinder {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFinder.class);
  private static final Duration ASK_LIMIT = Duration.ofSeconds(1);
  private static final Duration ROUND_PAUSE = Duration.ofMillis(50);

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
  private volatile String lastFailure = "not asked yet";

  /**
   * As a leader last listed them. Votes may have moved since, so this only decides how long calls
   * wait.
   */
  private volatile List<ServerId> nonVoters = List.of();

  /** What a server said that is of another cluster now, made of this one: none will lead again. */
  private volatile @Nullable String successor;

  /** What the servers say when each is asked once. */
  private record Round(
      CompletableFuture<Optional<HostPort>> found,
      Queue<ServerId> named,
      Set<ServerId> answered,
      Queue<String> successors) {
    Round() {
      this(
          new CompletableFuture<>(),
          new ConcurrentLinkedQueue<>(),
          ConcurrentHashMap.newKeySet(),
          new ConcurrentLinkedQueue<>());
    }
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
          if (askAll() == null) {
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
    while (true) {
      HostPort known = leader;
      if (known == null) {
        known = askAll();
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
      if (end.passed()) {
        throw new FsException(
            Errno.ETIMEDOUT,
            (answered ? "servers responded, but no leader was found: " : "")
                + "none of "
                + seeds
                + " leads or knows the leader: "
                + lastFailure);
      }
      CallTrace.expect(WaitReason.LEADER);
      Waiting.pause(end.leftAtMost(ROUND_PAUSE));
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
    askAll();
  }

  private void move(HostPort from, @Nullable HostPort to) {
    lock.lock();
    try {
      if (leader == null || leader.equals(from)) {
        leader = to;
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

  private @Nullable HostPort askAll() {
    Round round = new Round();
    List<CompletableFuture<?>> asked = new ArrayList<>();
    for (HostPort server : everyone()) {
      asked.add(
          calls
              .cluster(server, ASK_LIMIT)
              .handle(
                  (state, thrown) -> {
                    heard(state, thrown, round);
                    return null;
                  }));
    }
    CompletableFuture<Void> all = CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new));
    CompletableFuture<Void> _ =
        all.whenComplete(
            (_, _) ->
                round
                    .found()
                    .complete(
                        Optional.ofNullable(round.named().peek())
                            .map(this::address)
                            .map(this::unlessLost)));
    HostPort found = null;
    try {
      CallTrace.expect(WaitReason.LEADER);
      found = Waiting.on(round.found(), ASK_LIMIT.multipliedBy(2), "cluster state").orElse(null);
    } catch (FsException late) {
      lastFailure = Reasons.of(late);
    }
    boolean canElect = isMajority(round.answered());
    String recovered = round.successors().peek();
    if (canElect) {
      successor = null; // a majority of this cluster goes on without a recovered server
    } else if (found == null && recovered != null) {
      replaced(recovered);
    }
    settle(found, canElect);
    return found;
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

  private void heard(@Nullable ClusterState state, @Nullable Throwable thrown, Round round) {
    if (state == null) {
      RuntimeException failure = thrown == null ? null : Waiting.failure(thrown);
      lastFailure = Reasons.of(failure);
      if (failure instanceof FsException known && known.errno() == Errno.ESTALE) {
        round.successors().add(String.valueOf(known.detail()));
      }
      return;
    }
    long _ = answers.incrementAndGet();
    boolean _ = round.answered().add(state.answering());
    learn(state.map());
    ServerId leads = state.leader();
    if (leads == null) {
      lastFailure = "server " + state.answering() + " knows no leader";
    } else if (leads.equals(state.answering())) {
      lastLost = null;
      nonVoters =
          state.local().servers().stream()
              .filter(each -> !each.voter())
              .map(ServerStatus::server)
              .toList();
      round.found().complete(Optional.ofNullable(address(leads)));
    } else {
      round.named().add(leads);
    }
  }

  private void replaced(String how) {
    if (successor == null) {
      LOG.error("{}: unmount, and mount again", how);
    }
    successor = how + ": unmount, and mount again";
  }

  private void settle(@Nullable HostPort found, boolean canElect) {
    lock.lock();
    try {
      if (found == null) {
        outage.missed(canElect);
      } else {
        leader = found;
        successor = null; // the lost servers are back, and go on without that one
        outage.found();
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
