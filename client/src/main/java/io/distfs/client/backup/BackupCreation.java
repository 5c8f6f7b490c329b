package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.client.vfs.ToolClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes one backup, under the store's lock. Not thread-safe. */
public final class BackupCreation {
  /** Between the hosts that make backups. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

  private final BackupStore store;
  private final ToolClient client;
  private final BackupListener listener;
  private final SessionId session;

  /** A complete backup, and the complete one that it built on. */
  public record Created(Head head, @Nullable BackupId parent, long bytesUploaded) {}

  /** The lock lasts until the client is closed. */
  public BackupCreation(BackupStore store, ToolClient client, BackupListener listener) {
    this.store = store;
    this.client = client;
    this.listener = listener;
    this.session = client.metadata().session().id();
  }

  /**
   * Backs up the snapshot with this root.
   *
   * @param isFull whether to take nothing from earlier backups
   */
  public Created run(InodeId root, FileName snapshot, boolean isFull) {
    store.change(new StoreChange.LockBackups(store.id(), session));
    BackupState state = store.state();
    if (!state.wasKeyShown()) {
      throw new FsException(
          Errno.EPERM,
          "a backup is useless without the cluster key; run 'distfs stores key' first, and keep its output outside the cluster");
    }
    Repository repository = new Repository(store, state.cluster());
    InodeId directory = SnapshotIds.live(root);
    List<BackupRecord> earlier =
        state.records().stream()
            .filter(each -> each.store().equals(store.id()) && each.directory().equals(directory))
            .toList();
    List<BackupRecord> parents = isFull ? List.of() : parents(earlier);
    var first =
        new Head(
            newId(earlier),
            client.metadata().queryBytes(new Query.GetPath(directory)),
            ByteString.wrap(snapshot.bytes()),
            0,
            0,
            0);
    repository.write(Kind.HEADS, ObjectName.firstHead(first.id()), BackupFormat.encodeHead(first));
    Created created;
    try {
      created = upload(repository, root, first, parents);
    } catch (FsException e) {
      throw new FsException(
          e.errno(),
          "backup %s did not finish: %s"
              .formatted(
                  first.id(),
                  e.errno() == Errno.ESTALE
                      ? "the snapshot was deleted, or the session ended: " + e.detail()
                      : e.detail()),
          e);
    }
    earlier.stream().filter(each -> !each.isFinal()).forEach(each -> retire(repository, each.id()));
    return created;
  }

  /**
   * The newest final one, and the attempts since. One from a clock that was ahead is not the
   * newest.
   */
  private static List<BackupRecord> parents(List<BackupRecord> all) {
    long latest = Scheduler.current().now().plus(CLOCK_SKEW_MAX).getEpochSecond();
    List<BackupRecord> earlier =
        all.stream().sorted(Comparator.comparing(each -> each.id().seconds() <= latest)).toList();
    int from = Math.max(0, earlier.stream().map(BackupRecord::isFinal).toList().lastIndexOf(true));
    return earlier.subList(from, earlier.size());
  }

  /** In a second of its own, so that the backups of a directory sort by age. */
  private static BackupId newId(List<BackupRecord> earlier) {
    long seconds = Scheduler.current().now().getEpochSecond();
    for (BackupRecord each : earlier) {
      if (each.id().seconds() == seconds) {
        seconds++;
      }
    }
    return new BackupId(seconds, (int) Scheduler.current().randomUuid().getLeastSignificantBits());
  }

  private Created upload(
      Repository repository, InodeId root, Head first, List<BackupRecord> parents) {
    BackupId id = first.id();
    record(id, root, 0, false);
    try (var index = new ParentIndex();
        var writer =
            new BackupWriter(repository, id, trees -> record(id, root, trees, false), listener);
        var walk = new SourceWalk(new SourceFiles(client), index, writer)) {
      index.load(repository, parents, listener);
      walk.run(root);
      Head head = writer.finish(first);
      // The commit: it proves that the lock was never lost, and every later deletion sees it.
      record(id, root, head.trees(), true);
      publish(repository, head);
      return new Created(
          head,
          !parents.isEmpty() && parents.getFirst().isFinal() ? parents.getFirst().id() : null,
          writer.uploadedBytes());
    }
  }

  private void record(BackupId id, InodeId root, int trees, boolean isFinal) {
    store.change(
        new StoreChange.RecordBackup(
            new BackupRecord(store.id(), id, SnapshotIds.live(root), trees, isFinal), session));
  }

  private void publish(Repository repository, Head head) {
    ObjectName name = ObjectName.completeHead(head.id());
    repository.write(Kind.HEADS, name, BackupFormat.encodeHead(head));
    if (store.state().records().stream().noneMatch(each -> each.id().equals(head.id()))) {
      repository.delete(Kind.HEADS, name);
      throw new FsException(Errno.ENOLCK, "it was deleted while this command was paused");
    }
  }

  /** Unlists an attempt that can never complete. The next deletion frees what only it has used. */
  private void retire(Repository repository, BackupId attempt) {
    try {
      store.change(new StoreChange.DropBackup(store.id(), attempt, session));
      repository.delete(Kind.HEADS, ObjectName.firstHead(attempt));
    } catch (FsException e) {
      listener.notice("cannot remove the incomplete backup " + attempt + ": " + e.detail());
    }
  }
}
