package io.distfs.server.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads JRaft runs odd jobs of our groups on. One job is none for them: when the leader takes
 * a new entry, JRaft has each replicator woken by a task of its own, two thread hops for every
 * entry with three servers. That task only makes a message and hands it to the network, so it runs
 * in place, and the entry is on its way before the leader's own disk gets it. Followers without
 * whom there is a majority too are woken later; see {@link WakeOrder}.
 *
 * <p>It is known by the thread that takes entries and by the class that made the task; if JRaft
 * changed either name, the task would take a hop again, no worse. Thread-safe; one for each group,
 * all with the same threads, because JRaft keeps what was registered for good.
 */
final class GroupThreads extends ThreadPoolExecutor {
  private static final int THREADS_KEPT = 2;
  private static final int THREADS_MAX = 64;
  private static final long IDLE_SECONDS = 60;

  /** What a commit now and then takes longer if a follower is slow: a few forces of a disk. */
  private static final long PATIENCE_NANOS = 5_000_000;

  /** By how much the copies beyond the majority may lag: long enough for several lone entries. */
  private static final long LATE_NANOS = 30_000_000;

  /** The one thread of a leader that appends entries, as JRaft calls it. */
  private static final String APPENDING = "JRaft-NodeImpl-Disruptor-";

  private static final String LOG_MANAGER = LogManagerImpl.class.getName();

  private static final Map<String, GroupThreads> BY_GROUP = new ConcurrentHashMap<>();
  private static final ThreadPoolExecutor JOBS = jobs();

  private static final ScheduledExecutorService LATE =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("distfs-raft-late").factory());

  /**
   * The server to which this thread has last sent a request: a task does not say which replicator
   * it wakes.
   */
  private static final ThreadLocal<@Nullable Endpoint> RECIPIENT = new ThreadLocal<>();

  /** Whether this thread is in such a task: what that one starts must wait until it is done. */
  private final ThreadLocal<Boolean> waking = ThreadLocal.withInitial(() -> false);

  private final ThreadLocal<WakeOrder> order =
      ThreadLocal.withInitial(() -> new WakeOrder(this::needed));

  private volatile List<Endpoint> voters = List.of();
  private volatile long landedNanos = System.nanoTime();

  /** Without threads of its own. */
  private GroupThreads() {
    super(0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>());
  }

  private static ThreadPoolExecutor jobs() {
    ThreadPoolExecutor jobs =
        new ThreadPoolExecutor(
            THREADS_KEPT,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("distfs-raft-jobs-", 0).factory());
    // Who steps down hands over what it had under way, and has forgotten it if there is no thread.
    int _ = jobs.prestartAllCoreThreads();
    return jobs;
  }

  /** Gives a group its threads, or tells them of its new voters. */
  static void follow(String group, List<PeerId> voters) {
    GroupThreads threads =
        BY_GROUP.computeIfAbsent(
            group,
            name -> {
              GroupThreads made = new GroupThreads();
              ThreadPoolsFactory.registerThreadPool(name, made);
              return made;
            });
    threads.voters = voters.stream().map(PeerId::getEndpoint).toList();
  }

  static void sendingTo(Endpoint server) {
    RECIPIENT.set(server);
  }

  /** An entry that was proposed in this group has its outcome. */
  static void landed(String group) {
    GroupThreads threads = BY_GROUP.get(group);
    if (threads != null) {
      threads.landedNanos = System.nanoTime();
    }
  }

  /** Followers that make a majority with the leader. */
  private int needed() {
    return voters.size() / 2;
  }

  /** Tasks that went to another thread so far. */
  static long hops() {
    return JOBS.getTaskCount();
  }

  @Override
  public void execute(Runnable task) {
    JOBS.execute(task);
  }

  @Override
  public Future<?> submit(Runnable task) {
    if (!wakesReplicator(task) || waking.get()) {
      return JOBS.submit(task);
    }
    WakeOrder followers = order.get();
    long now = System.nanoTime();
    if (!followers.isNeeded(now)) {
      return LATE.schedule(
          () -> wakeLate(task, followers, now), PATIENCE_NANOS, TimeUnit.NANOSECONDS);
    }
    FutureTask<?> inPlace = new FutureTask<>(task, null);
    RECIPIENT.set(null);
    waking.set(true);
    try {
      inPlace.run();
    } finally {
      waking.set(false);
    }
    Endpoint recipient = RECIPIENT.get();
    if (recipient == null || voters.contains(recipient)) {
      followers.woke(System.nanoTime());
    } else {
      followers.wokeLearner(System.nanoTime());
    }
    return inPlace;
  }

  private void wakeLate(Runnable task, WakeOrder followers, long sinceNanos) {
    boolean isWaiting = landedNanos - sinceNanos < 0;
    followers.lateOnesAreDue(isWaiting, System.nanoTime());
    if (isWaiting) {
      task.run();
    } else {
      var _ = LATE.schedule(task, LATE_NANOS - PATIENCE_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private static boolean wakesReplicator(Runnable task) {
    return Thread.currentThread().getName().startsWith(APPENDING)
        && task.getClass().getName().startsWith(LOG_MANAGER);
  }
}
