package io.distfs.server.schedule;

import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.query.StoredSnapshots;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.StoredSettings;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.task.Cancellation;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.setting.SnapshotSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the schedules while this server leads. It keeps nothing between rounds that matters:
 * the names of the snapshots say what has been done. {@link #step} is for one thread.
 */
public final class SnapshotScheduler implements Task {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final MetadataState state;
  private final SystemCommands commands;
  private final Cancellation cancellation;
  private final InstantSource clock;
  private final AtomicBoolean settingsChanged = new AtomicBoolean();
  private Instant lastRound = Instant.EPOCH;
  private volatile @Nullable String failure;

  /** A task for the leader. */
  public SnapshotScheduler(
      MetadataState state,
      SystemCommands commands,
      Cancellation cancellation,
      InstantSource clock) {
    this.state = state;
    this.commands = commands;
    this.cancellation = cancellation;
    this.clock = clock;
    state.onApplied(
        (applied, _) -> {
          for (Command command : applied) {
            if (command.mutation() instanceof Mutation.ChangeSettings) {
              settingsChanged.set(true);
            }
          }
        });
  }

  /** A schedule that cannot be kept, for {@code distfs status}. */
  public List<Activity> activities() {
    String reason = failure;
    return reason == null ? List.of() : List.of(new Activity("schedule", reason, 0, -1, true));
  }

  /** Called often; works once a minute, and after a change of settings or leader. */
  @Override
  public Step step() {
    Instant now = clock.instant();
    boolean newMinute =
        !now.truncatedTo(ChronoUnit.MINUTES).equals(lastRound.truncatedTo(ChronoUnit.MINUTES));
    if (settingsChanged.getAndSet(false)
        || newMinute
        || (failure != null && now.isAfter(lastRound.plus(RETRY)))) {
      lastRound = now;
      String reason = round(now);
      if (reason != null && !reason.equals(failure) && !cancellation.isCancelled()) {
        LOG.warn("{}", reason);
      }
      failure = reason;
    }
    return Step.IDLE;
  }

  @Override
  public void reset() {
    lastRound = Instant.EPOCH;
    failure = null;
  }

  /** Returns the last failure, if any; one directory's does not hold up the others. */
  private @Nullable String round(Instant now) {
    List<AwaitedMount> unflushed = null;
    String reason = null;
    for (InodeId directory : scheduled()) {
      try {
        if (retention(directory, now).filter(Retention::isDue).isPresent()) {
          if (unflushed == null) {
            unflushed = flushMounts();
          }
          prune(directory, now); // at the limit of snapshots, a lowered count has to make room
          commit(new Mutation.TakeSnapshot(directory, Retention.nameAt(now), unflushed));
        }
        prune(directory, now);
      } catch (FsException e) {
        reason = "the snapshot schedule of " + path(directory) + " is not kept: " + e.detail();
      }
    }
    return reason;
  }

  /** Returns the unflushed mounts, as far as a snapshot can record them. */
  private List<AwaitedMount> flushMounts() {
    List<AwaitedMount> unflushed = cancellation.await(commands.flushMounts());
    unflushed.forEach(
        mount ->
            LOG.info(
                "scheduled snapshots may lack the latest changes of unresponsive session {}",
                mount.session()));
    return unflushed;
  }

  private void prune(InodeId directory, Instant now) {
    for (FileName name : retention(directory, now).map(Retention::expired).orElse(List.of())) {
      if (settingsChanged.get()) {
        return; // the next round goes by the new schedule
      }
      commit(new Mutation.DeleteSnapshot(directory, name));
    }
  }

  private List<InodeId> scheduled() {
    List<InodeId> directories = new ArrayList<>();
    try (MetaStore.Snapshot view = state.snapshot()) {
      new StoredSettings(view)
          .forEach(
              (owner, values) -> {
                if (values.containsKey(Setting.SNAPSHOTS)) {
                  directories.add(new InodeId(owner.id()));
                }
              });
    }
    return directories;
  }

  private Optional<Retention> retention(InodeId directory, Instant now) {
    try (MetaStore.Snapshot view = state.snapshot()) {
      long schedule =
          new StoredSettings(view)
              .own(SettingsOwner.of(directory))
              .getOrDefault(Setting.SNAPSHOTS, Setting.OFF);
      return schedule == Setting.OFF
          ? Optional.empty()
          : Optional.of(
              new Retention(
                  new SnapshotSchedule(schedule),
                  new StoredSnapshots(view).of(directory).stream().map(SnapshotInfo::name).toList(),
                  now));
    }
  }

  private String path(InodeId directory) {
    try (MetaStore.Snapshot view = state.snapshot()) {
      return new StoredExtents(view).path(directory);
    }
  }

  private void commit(Mutation mutation) {
    Errno errno = cancellation.await(commands.proposeGated(mutation)).errno();
    switch (errno) {
      case OK, EEXIST, ENOENT, ESTALE -> {} // done already, or the directory is removed
      case ENOTEMPTY ->
          throw new FsException(errno, "it has an entry named .snapshots; rename that");
      case EMLINK ->
          throw new FsException(
              errno, "the filesystem has " + SnapshotInfo.COUNT_MAX + " snapshots; delete some");
      case EAGAIN -> throw new FsException(errno, "a large truncation is still being freed");
      case EBUSY ->
          throw new FsException(errno, "hard links are still being indexed after the upgrade");
      default -> throw new FsException(errno, "refused with " + errno);
    }
  }
}
