package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.client.vfs.ToolClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes one backup, under the store's lock. Not thread-safe. */
public final class BackupCreation {
  /** Between the hosts that make backups. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

  /** Unfinished attempts to build on. A schedule repeats a failing one without end. */
  private static final int ATTEMPTS_MAX = 4;

  private final BackupStore store;
  private final ToolClient client;
  private final BackupListener listener;
  private final SessionId session;

  /** How a backup is made. */
  public enum Option {
    /** It takes nothing from earlier backups. */
    FULL,
    /** It leaves out files and directories with the flag {@code nodump}. */
    EXCLUDE_NODUMP,
    /** Its schedule may delete it. */
    SCHEDULED
  }

  /**
   * What to back up.
   *
   * @param snapshotName empty for a temporary snapshot
   * @param snapshot called once the lock is held, which may be hours later
   */
  public record Request(
      InodeId directory,
      ByteString snapshotName,
      Supplier<Snapshot> snapshot,
      Set<Option> options) {}

  /** The root of a snapshot, and the mounts whose latest changes it may lack. */
  public record Snapshot(InodeId root, List<AwaitedMount> unflushed) {}

  /** A finished backup, the finished one that it built on, and its snapshot's unflushed mounts. */
  public record Created(
      Head head, @Nullable BackupId parent, long bytesUploaded, List<AwaitedMount> unflushed) {}

  /** The lock lasts until the client is closed. */
  public BackupCreation(BackupStore store, ToolClient client, BackupListener listener) {
    this.store = store;
    this.client = client;
    this.listener = listener;
    this.session = client.metadata().session().id();
  }

  /** Files that cannot be read go to the listener, and make the backup partial. */
  public Created run(Request request) {
    store.change(new StoreChange.LockBackups(store.id(), session));
    BackupState state = store.state();
    state.requireKeyShown();
    Repository repository = new Repository(store, state.cluster());
    InodeId directory = request.directory();
    List<BackupRecord> earlier =
        withFewAttempts(
            repository,
            state.records().stream()
                .filter(
                    each -> each.store().equals(store.id()) && each.directory().equals(directory))
                .toList());
    List<BackupRecord> parents =
        request.options().contains(Option.FULL) ? List.of() : parents(earlier);
    Snapshot snapshot = request.snapshot().get();
    var first =
        new Head(
            newId(earlier),
            client.metadata().queryBytes(new Query.GetPath(directory)),
            request.snapshotName(),
            0,
            0,
            0);
    repository.write(Kind.HEADS, ObjectName.firstHead(first.id()), BackupFormat.encodeHead(first));
    Created created;
    try {
      created = upload(repository, snapshot, first, parents, request.options());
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

  /** The warning about a mount that did not flush before a backup's snapshot. */
  public static String mayLack(BackupId id, AwaitedMount mount) {
    return "backup %s may lack the latest changes of mount %s (session %s)"
        .formatted(id, Printable.of(mount.name()), mount.session());
  }

  /** Retires the attempts that came least far, and returns the other records. */
  private List<BackupRecord> withFewAttempts(Repository repository, List<BackupRecord> all) {
    List<BackupRecord> surplus =
        all.stream()
            .filter(each -> !each.isFinal())
            .sorted(
                Comparator.comparingInt(BackupRecord::trees)
                    .thenComparing(BackupRecord::id)
                    .reversed())
            .skip(ATTEMPTS_MAX)
            .toList();
    surplus.forEach(each -> retire(repository, each.id()));
    return all.stream().filter(each -> !surplus.contains(each)).toList();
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
      Repository repository,
      Snapshot snapshot,
      Head first,
      List<BackupRecord> parents,
      Set<Option> options) {
    BackupId id = first.id();
    InodeId root = snapshot.root();
    record(id, root, 0, false);
    if (!snapshot.unflushed().isEmpty()) {
      repository.write(
          Kind.MANIFESTS,
          ObjectName.unflushedMounts(id),
          BackupFormat.encodeUnflushed(snapshot.unflushed()));
      snapshot.unflushed().forEach(mount -> listener.notice(mayLack(id, mount)));
    }
    if (options.contains(Option.SCHEDULED)) {
      store.note(BackupNote.Event.SCHEDULED, List.of(id));
    }
    try (var index = new ParentIndex();
        var writer =
            new BackupWriter(repository, id, trees -> record(id, root, trees, false), listener);
        var walk =
            new SourceWalk(
                new SourceFiles(client), index, writer, options.contains(Option.EXCLUDE_NODUMP))) {
      index.load(repository, parents, store.noted(BackupNote.Fact.DAMAGED), listener);
      walk.run(root);
      Head head = writer.finish(first);
      // The commit: it proves that the lock was never lost, and every later deletion sees it.
      record(id, root, head.trees(), true);
      publish(repository, head);
      store.note(head.finishing(), List.of(id));
      return new Created(
          head,
          !parents.isEmpty() && parents.getFirst().isFinal() ? parents.getFirst().id() : null,
          writer.uploadedBytes(),
          snapshot.unflushed());
    }
  }

  private void record(BackupId id, InodeId root, int trees, boolean isFinal) {
    store.change(
        new StoreChange.RecordBackup(
            new BackupRecord(store.id(), id, SnapshotIds.live(root), trees, isFinal), session));
  }

  private void publish(Repository repository, Head head) {
    ObjectName name = head.name();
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
