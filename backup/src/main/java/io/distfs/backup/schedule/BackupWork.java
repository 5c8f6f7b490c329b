package io.distfs.backup.schedule;

import io.distfs.backup.bucket.ReadOnlyBucket;
import io.distfs.client.backup.BackupCheck;
import io.distfs.client.backup.BackupCreation;
import io.distfs.client.backup.BackupDeletion;
import io.distfs.client.backup.BackupListener;
import io.distfs.client.backup.Head;
import io.distfs.client.vfs.ToolClient;
import io.distfs.rules.row.BackupTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.offload.BackupAgent;
import io.distfs.server.offload.BackupObjects;
import io.distfs.server.offload.Bucket;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's steps on the backups of one store. Each blocks, and throws FsException if it fails.
 * Thread-safe.
 */
record BackupWork(BackupAgent.Host host, StorageClass.InStore id) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupWork.class);
  private static final String SESSION_NAME = "scheduled backup";

  private LeaderContext cluster() {
    return host.context().cluster();
  }

  private LeaderStore store() {
    return new LeaderStore(host.context(), id);
  }

  /** Its session holds the lock and the snapshot, so both end with this leader. */
  private ToolClient connect() {
    return ToolClient.connectOver(host.transport().get(), List.of(host.address()), SESSION_NAME);
  }

  /** Progress goes to the consumer, as a line. */
  void create(Overview.Schedule schedule, Consumer<String> onProgress) {
    if (Overview.read(cluster()).notesOf(schedule).stream().anyMatch(BackupNote::isAttempt)) {
      // The former leader may have written the head, and died before it could note that.
      BackupAgent.Checked _ = check(BackupCheck.Depth.PRESENCE);
      if (!Overview.read(cluster()).retention(schedule, Scheduler.current().now()).isDue()) {
        return;
      }
    }
    Set<BackupCreation.Option> options =
        schedule.excludesNoDump()
            ? Set.of(BackupCreation.Option.SCHEDULED, BackupCreation.Option.EXCLUDE_NODUMP)
            : Set.of(BackupCreation.Option.SCHEDULED);
    try (ToolClient client = connect()) {
      var request =
          new BackupCreation.Request(
              schedule.directory(),
              ByteString.EMPTY,
              () -> snapshot(client, schedule.directory()),
              options);
      BackupCreation.Created created =
          new BackupCreation(
                  store(), client, new LogListener(cluster(), schedule.path(), onProgress))
              .run(request);
      Head head = created.head();
      LOG.info(
          "backup {} of {} in store {} is {}: {} files, {} uploaded",
          head.id(),
          schedule.path(),
          id.name(),
          head.isComplete() ? "complete" : "partial",
          head.files(),
          ByteSize.about(created.bytesUploaded()));
    }
  }

  /** Temporary, so it conflicts with no stale mount. */
  private BackupCreation.Snapshot snapshot(ToolClient client, InodeId directory) {
    List<AwaitedMount> unflushed = cluster().await(cluster().commands().flushMounts());
    var taken =
        (Result.Granted) client.metadata().mutate(new Mutation.TakeSnapshot(directory, null));
    return new BackupCreation.Snapshot(SnapshotIds.of(taken.first(), directory), unflushed);
  }

  /** Checks the backups, and notes the findings. */
  BackupAgent.Checked check(BackupCheck.Depth depth) {
    LeaderStore store = store();
    BackupState state = store.state();
    try (var check = new BackupCheck(store, state.cluster(), listener())) {
      BackupCheck.Findings all =
          check.run(checkable(store, state), store.noted(BackupNote.Fact.DAMAGED), depth);
      var findings = new BackupCheck.Findings(all.intact(), confirmed(store, all.damaged()));
      check.record(store, findings, depth);
      findings
          .damaged()
          .forEach(
              backup ->
                  LOG.warn(
                      "backup {} in store {} has missing or damaged objects", backup, id.name()));
      return new BackupAgent.Checked(
          findings.intact().size() + findings.damaged().size(), findings.damaged());
    }
  }

  /** The holder of the lock may be about to write the head of an unfinished one. */
  private List<BackupRecord> checkable(LeaderStore store, BackupState state) {
    Set<BackupId> expired = store.noted(BackupNote.Fact.EXPIRED);
    Set<BackupId> finished = store.noted(BackupNote.Fact.FINISHED);
    List<BackupRecord> all = state.finalIn(id);
    Optional<BackupId> newest = all.stream().map(BackupRecord::id).max(Comparator.naturalOrder());
    Optional<BackupId> running =
        isLocked() ? newest.filter(backup -> !finished.contains(backup)) : Optional.empty();
    return all.stream()
        .filter(
            record -> !expired.contains(record.id()) && !running.equals(Optional.of(record.id())))
        .toList();
  }

  /**
   * Without those that were deleted meanwhile, and a schedule's attempts that lack only their head.
   */
  private List<BackupId> confirmed(LeaderStore store, List<BackupId> damaged) {
    Set<BackupId> recorded =
        store.state().finalIn(id).stream().map(BackupRecord::id).collect(Collectors.toSet());
    List<BackupId> attempts =
        store.notes().stream().filter(BackupNote::isAttempt).map(BackupNote::id).toList();
    return damaged.stream()
        .filter(backup -> recorded.contains(backup) && !attempts.contains(backup))
        .toList();
  }

  boolean isLocked() {
    Store store = host.context().table(table -> table.require(id)).store();
    return cluster().read(state -> new BackupTable(state).holder(store) != null);
  }

  /** See {@link BackupAgent#countMissing}. */
  int countMissing(Bucket bucket) {
    LeaderStore store = store();
    BackupState state = store.state();
    Set<BackupId> damaged = store.noted(BackupNote.Fact.DAMAGED);
    try (var check =
        new BackupCheck(
            ReadOnlyBucket.over(bucket, new BackupObjects(host.context()).ownKey(), LOG::warn),
            state.cluster(),
            listener())) {
      return check
          .run(
              checkable(store, state).stream()
                  .filter(record -> !damaged.contains(record.id()))
                  .toList(),
              Set.of(),
              BackupCheck.Depth.PRESENCE)
          .damaged()
          .size();
    }
  }

  /**
   * Deletes what has expired, but only after finding the objects of the backups that replace it.
   */
  void prune() {
    BackupAgent.Checked _ = check(BackupCheck.Depth.PRESENCE);
    try (ToolClient client = connect()) {
      LeaderStore store = store();
      SessionId session = client.metadata().session().id();
      store.change(
          new StoreChange.LockBackups(id, session)); // so that no command deletes the successors
      List<BackupId> expired = Overview.read(cluster()).expired(id, Scheduler.current().now());
      host.context()
          .requireCurrent(id); // before the notes, which a cluster that is behind must not get
      store.note(BackupNote.Event.EXPIRED, expired);
      long objects = new BackupDeletion(store, session).prune(expired);
      LOG.info(
          "deleted the expired backups {} and {} objects in store {}", expired, objects, id.name());
    }
  }

  private BackupListener listener() {
    return new LogListener(cluster(), "store " + id.name(), _ -> {});
  }
}
