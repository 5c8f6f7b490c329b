package io.distfs.backup.schedule;

import io.distfs.client.backup.BackupCheck;
import io.distfs.server.offload.BackupAgent;
import io.distfs.server.offload.Bucket;
import io.distfs.server.task.Step;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes, prunes and checks backups while this server leads, one at a time. It keeps nothing between
 * rounds that matters: records and notes say what has been done, so a new leader goes on from
 * there.
 */
public final class LeaderAgent implements BackupAgent {
  private static final Duration CHECK_PERIOD_MAX = Duration.ofDays(1);

  /** Renames and removals of directories are noticed within this time. */
  private static final long OVERVIEW_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final Host host;
  private final Setbacks setbacks = new Setbacks();
  private final BackupHealth health = new BackupHealth(setbacks);
  private final AtomicLong changes = new AtomicLong();
  private volatile @Nullable Cached cached;
  private volatile @Nullable String running;

  private record Cached(Overview overview, long changes, long nanos) {}

  /** For {@link java.util.ServiceLoader}. */
  public static final class Provider implements BackupAgent.Provider {
    @Override
    public BackupAgent create(Host host) {
      return new LeaderAgent(host);
    }
  }

  private LeaderAgent(Host host) {
    this.host = host;
    host.context()
        .cluster()
        .state()
        .onApplied(
            (applied, _) -> {
              for (Command command : applied) {
                if (command.mutation() instanceof Mutation.Storage(StoreChange _)) {
                  changes.incrementAndGet();
                }
              }
            });
    host.metrics()
        .gauges(
            "backup_last_complete_timestamp_seconds",
            "When the newest complete backup of a schedule began; 0 if there is none.",
            List.of("directory", "store"),
            this::export);
  }

  private boolean isLeader() {
    return host.context().cluster().raft().isLeader();
  }

  private Overview overview() {
    Cached last = cached;
    long count = changes.get();
    long now = Scheduler.current().nanos();
    if (last == null || last.changes != count || now - last.nanos >= OVERVIEW_NANOS_MAX) {
      last = new Cached(Overview.read(host.context().cluster()), count, now);
      cached = last;
    }
    return last.overview;
  }

  private void export(Metrics.Samples out) {
    Overview overview = isLeader() ? overview() : Overview.EMPTY;
    for (Overview.Schedule schedule : overview.schedules()) {
      out.add(
          (double)
              overview
                  .retention(schedule, Scheduler.current().now())
                  .lastComplete()
                  .orElse(Instant.EPOCH)
                  .getEpochSecond(),
          schedule.path(),
          schedule.store().name());
    }
  }

  @Override
  public List<Activity> activities() {
    if (!isLeader()) {
      return List.of();
    }
    return Stream.concat(
            Stream.ofNullable(running).map(line -> new Activity("backup", line, 0, -1, false)),
            health.findings(overview(), Scheduler.current().now()).stream())
        .toList();
  }

  @Override
  public Step step() {
    Set<Setbacks.Chore> wanted = new HashSet<>();
    for (Store store : overview().stores()) {
      BackupWork work = new BackupWork(host, store.id());
      for (Overview.Schedule schedule : overview().schedulesOf(store.id())) {
        // The one before may have taken days.
        if (overview().schedules().contains(schedule)
            && overview().retention(schedule, Scheduler.current().now()).isDue()) {
          String doing = "backing up " + schedule.path() + " to store " + store.id().name();
          attempt(
              Setbacks.Chore.backup(schedule),
              store,
              doing,
              wanted,
              () -> work.create(schedule, line -> running = doing + ": " + line));
        }
      }
      Setbacks.Chore pruning = Setbacks.Chore.pruning(store.id());
      if (setbacks.has(pruning)
          || !overview().expired(store.id(), Scheduler.current().now()).isEmpty()) {
        attempt(
            pruning,
            store,
            "deleting expired backups in store " + store.id().name(),
            wanted,
            work::prune);
      }
      if (overview().isCheckDue(store.id(), checkPeriod(), Scheduler.current().now())) {
        attempt(
            Setbacks.Chore.check(store.id()),
            store,
            "checking the backups in store " + store.id().name(),
            wanted,
            () -> {
              Checked _ = work.check(BackupCheck.Depth.SAMPLE);
            });
      }
    }
    setbacks.retain(wanted);
    return Step.IDLE;
  }

  private Duration checkPeriod() {
    Duration scrub = host.scrubPeriod().get();
    return scrub.isPositive() && scrub.compareTo(CHECK_PERIOD_MAX) < 0 ? scrub : CHECK_PERIOD_MAX;
  }

  private void attempt(
      Setbacks.Chore chore, Store store, String doing, Set<Setbacks.Chore> wanted, Runnable work) {
    wanted.add(chore);
    if (!mayBegin(chore, store)) {
      return;
    }
    running = doing;
    try {
      work.run();
      setbacks.clear(chore);
    } catch (FsException e) {
      host.context().cluster().requireActive();
      setbacks.fail(chore, doing + " failed: " + e.detail());
    } finally {
      running = null;
      changes.incrementAndGet();
    }
  }

  private boolean mayBegin(Setbacks.Chore chore, Store store) {
    StoreStatus status = host.monitor().status(store);
    if (status.state() == StoreStatus.State.UNKNOWN) {
      return false;
    }
    if (status.state() != StoreStatus.State.OK || status.isBehind()) {
      if (chore.kind() == Setbacks.Chore.Kind.BACKUP) {
        setbacks.block(
            chore,
            "backups wait for store "
                + status.name()
                + ", which is "
                + (status.isBehind() ? "ahead of this cluster" : "unavailable"));
      } else {
        setbacks.clear(chore); // the store has its own health code
      }
      return false;
    }
    return !setbacks.isResting(chore) && !new BackupWork(host, store.id()).isLocked();
  }

  @Override
  public Checked check(StorageClass.InStore store, boolean reads) {
    return new BackupWork(host, store)
        .check(reads ? BackupCheck.Depth.ALL : BackupCheck.Depth.SAMPLE);
  }

  @Override
  public int countMissing(Bucket bucket) {
    return new BackupWork(host, bucket.store().id()).countMissing(bucket);
  }

  @Override
  public void reset() {
    setbacks.retain(Set.of());
    health.reset();
    cached = null;
  }
}
