package io.distfs.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.tree.Difference;
import io.distfs.client.tree.TreeAccess;
import io.distfs.client.tree.TreeClone;
import io.distfs.client.tree.TreeRestore;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * What {@code distfs set}, {@code snapshot}, {@code clone}, {@code du} and {@code trash} do,
 * through the same classes but without a JVM for each call. Refusals are FsExceptions. Thread-safe.
 */
public final class DataServices implements AutoCloseable {
  private final AdminSession session;
  private final SnapshotClient snapshots;
  private final TreeAccess access;

  /** Opens a session. */
  public DataServices(List<HostPort> servers) {
    session = new AdminSession(servers, "data services");
    snapshots = new SnapshotClient(session);
    access = TreeAccess.of(session.metadata());
  }

  /** Changes the settings of a directory; returns when a quota among them is enforced. */
  public void set(InodeId directory, Map<Setting, Long> values) {
    var _ = session.flushMounts(); // the directory may be one that a mount has yet to commit
    access.mutate(new Mutation.ChangeSettings(SettingsOwner.of(directory), values));
    if (Quota.isSetBy(values)) {
      Quota _ = usage(directory);
    }
  }

  /** Takes a snapshot, and returns its root. */
  public InodeId snapshot(InodeId directory, String name) {
    return snapshots.take(directory, FileName.of(name), _ -> {}).root();
  }

  /** Deletes a snapshot. */
  public void deleteSnapshot(InodeId directory, String name) {
    snapshots.delete(directory, FileName.of(name));
  }

  /** Copies a directory of a snapshot to a new name. */
  public void clone(InodeId source, InodeId parent, String name) {
    long _ = new TreeClone(access, parent, FileName.of(name)).from(source, _ -> {});
  }

  /**
   * Makes a directory equal to one of its snapshots.
   *
   * @param undo the root of a snapshot of it as it is now
   */
  public void restore(InodeId wanted, InodeId undo) {
    List<String> failures = new ArrayList<>();
    TreeRestore.Listener listener =
        new TreeRestore.Listener() {
          @Override
          public void progress(long entries) {}

          @Override
          public void failed(Difference entry, String reason) {
            failures.add(FileName.printable(entry.path()) + ": " + reason);
          }
        };
    TreeRestore.Counts _ = new TreeRestore(access, wanted, undo, listener).run(List.of());
    assertThat(failures).as("entries that were not restored").isEmpty();
  }

  /** The servers' totals for a directory, after all mounts have flushed. */
  public Quota usage(InodeId directory) {
    var _ = session.flushMounts();
    return await()
        .atMost(Shell.LIMIT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(
            () -> (Answer.Usage) access.query(new Query.GetUsage(directory)),
            usage -> usage.isEnabled() && usage.inodesToCount() == 0)
        .quotas()
        .getFirst();
  }

  /** Visits everything below a directory, with its parent; children come before their directory. */
  public void walk(InodeId directory, BiConsumer<InodeId, DirectoryEntry> visitor) {
    long cookie = 0;
    for (List<DirectoryEntry> page = list(directory, cookie);
        !page.isEmpty();
        page = list(directory, cookie)) {
      for (DirectoryEntry entry : page) {
        if (entry.type() == FileType.DIRECTORY) {
          walk(entry.inode(), visitor);
        }
        visitor.accept(directory, entry);
        cookie = entry.cookie();
      }
    }
  }

  private List<DirectoryEntry> list(InodeId directory, long cookie) {
    return ((Answer.Listing) access.query(new Query.ReadDirectory(directory, cookie, 256, false)))
        .entries();
  }

  /** Deletes all snapshots, and all files outside the trash. */
  public void deleteEverything() {
    snapshots
        .list(InodeId.ROOT, true)
        .forEach(one -> snapshots.delete(one.directory(), one.name()));
    for (DirectoryEntry top : list(InodeId.ROOT, 0)) {
      if (!top.name().equals(FileName.of(".trash"))) {
        if (top.type() == FileType.DIRECTORY) {
          walk(top.inode(), this::remove);
        }
        remove(InodeId.ROOT, top);
      }
    }
  }

  private void remove(InodeId parent, DirectoryEntry entry) {
    access.mutate(
        entry.type() == FileType.DIRECTORY
            ? new Mutation.RemoveDirectory(parent, entry.name(), Credentials.ROOT)
            : new Mutation.Unlink(parent, entry.name(), Credentials.ROOT));
  }

  /** Asks the leader to purge the trash, unless it is doing so. */
  public void emptyTrash() {
    Mutation empty = new Mutation.Trash(new TrashChange.Empty(0));
    assertThat(access.send(List.of(empty)).getFirst().errno()).isIn(Errno.OK, Errno.EBUSY);
  }

  @Override
  public void close() {
    session.close();
  }
}
