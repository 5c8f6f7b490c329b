package io.distfs.server.maintenance;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.StorageUsage;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.NotLeaderException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts and tracks the jobs of maintenance commands while this server leads. Thread-safe. */
public final class MaintenanceService {
  /** Jobs remembered; the one polled longest ago is dropped, and starts anew if polled again. */
  private static final int JOBS_MAX = 64;

  private final RaftEngine raft;
  private final Executor pool;
  private final Map<Operation, LongFunction<Job>> starters = new ConcurrentHashMap<>();
  private final List<Supplier<List<Activity>>> activities = new CopyOnWriteArrayList<>();
  private volatile LongSupplier reclaimableBytes = MaintenanceStatus.UNKNOWN::reclaimableBytes;
  private volatile Supplier<StorageUsage> storage = () -> StorageUsage.UNKNOWN;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final LruMap<Key, Job> jobs = new LruMap<>(JOBS_MAX, LruMap.Use.INSERTION);

  /** A job does not outlive the term in which it began. */
  private record Key(long term, Record request) {}

  /** A service whose jobs are started and polled on that pool. */
  public MaintenanceService(RaftEngine raft, Executor pool) {
    this.raft = raft;
    this.pool = pool;
  }

  /**
   * Sets how an operation starts, given the request's target. An FsException from the starter or
   * its job fails the command with that reason, except EAGAIN, at which the command asks again.
   */
  public void register(Operation operation, LongFunction<Job> starter) {
    starters.put(operation, starter);
  }

  /** Adds a source of lines for {@code distfs status}. */
  public void addActivities(Supplier<List<Activity>> source) {
    activities.add(source);
  }

  /** Sets the source of {@link MaintenanceStatus#reclaimableBytes}. */
  public void setReclaimableBytes(LongSupplier source) {
    reclaimableBytes = source;
  }

  /** Sets the source of {@link MaintenanceStatus#storage}. */
  public void setStorage(Supplier<StorageUsage> source) {
    storage = source;
  }

  /** Adds its requests. */
  public void register(Routes routes) {
    routes.serve(AdminRpcs.MAINTAIN, pool, this::poll);
    routes.serve(
        MonitoringRpcs.ACTIVITIES,
        pool,
        withUsage -> withUsage ? status() : status(StorageUsage.UNKNOWN));
  }

  /** The background work; may ask other servers. Throws NotLeaderException. */
  public MaintenanceStatus status() {
    return status(storage.get());
  }

  private MaintenanceStatus status(StorageUsage usage) {
    requireLeader(raft.term());
    return new MaintenanceStatus(
        activities.stream().flatMap(source -> source.get().stream()).toList(),
        reclaimableBytes.getAsLong(),
        usage);
  }

  private JobProgress poll(JobRequest request) {
    return poll(request, () -> start(request));
  }

  /**
   * Polls the job of an equal request, or starts one as in {@link #register}. Throws
   * NotLeaderException.
   */
  public JobProgress poll(Record request, Supplier<Job> starter) {
    Key key = new Key(raft.term(), request);
    requireLeader(key.term());
    JobProgress progress;
    try {
      Job known = find(key);
      Job job = known == null ? starter.get() : known;
      remember(key, job);
      progress = job.progress();
    } catch (FsException e) {
      if (e.errno() == Errno.EAGAIN) {
        throw e;
      }
      progress = JobProgress.failed(e.detail());
    }
    requireLeader(key.term()); // a job that failed with the leadership starts again elsewhere
    return progress;
  }

  private Job start(JobRequest request) {
    LongFunction<Job> starter = starters.get(request.operation());
    if (starter == null) {
      throw new FsException(Errno.EOPNOTSUPP, "the leader does not support " + request.operation());
    }
    return starter.apply(request.target());
  }

  private void requireLeader(long term) {
    if (!raft.isLeader() || raft.term() != term) {
      throw new NotLeaderException(raft.leader());
    }
  }

  private @Nullable Job find(Key key) {
    lock.lock();
    try {
      return jobs.get(key);
    } finally {
      lock.unlock();
    }
  }

  private void remember(Key key, Job job) {
    lock.lock();
    try {
      jobs.putLast(key, job);
    } finally {
      lock.unlock();
    }
  }
}
