package io.distfs.client.tree;

import io.distfs.client.meta.MetadataClient;
import io.distfs.rules.inode.Protection;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Need;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Makes a live tree equal to a snapshot by reversing its differences from a second one, taken just
 * before. So it removes only names that the second snapshot has. Not thread-safe; used once.
 */
public final class TreeRestore {
  private static final int BATCH = 256;

  private final TreeAccess access;
  private final InodeId current;
  private final Listener listener;
  private final RestoreScope scope;
  private final TreeCopy copy;
  private final ArrayDeque<Difference> directories = new ArrayDeque<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Mutation.ChangeSettings> settings = new ArrayList<>();
  private long drafts;
  private long removed;
  private long failed;

  /** Hears of the work. */
  public interface Listener {
    /** So many entries are restored or removed. */
    void progress(long entries);

    /** An entry stays as it is; the others are still restored. */
    void failed(Difference entry, String reason);

    /** Settings of a directory, given by its path, do not come back. */
    default void skipped(ByteString directory, Set<Setting> settings, String reason) {}
  }

  /** Numbers of directory entries. */
  public record Counts(long restored, long removed, long failed) {}

  private record Step(Difference entry, Mutation mutation) {}

  /** Between the roots of two snapshots of one directory. */
  public TreeRestore(TreeAccess access, InodeId wanted, InodeId current, Listener listener) {
    this.access = access;
    this.current = current;
    this.listener = listener;
    this.scope = new RestoreScope(access, wanted, current);
    this.copy =
        new TreeCopy(access, this::isUnchanged, copied -> listener.progress(copied + removed));
    copy.onDirectory((source, made) -> queueSettings(source, null, made));
  }

  /** Throws ENOENT unless a snapshot has the path. Symbolic links are not followed. */
  public static void requirePath(TreeAccess access, InodeId root, List<FileName> path) {
    InodeId at = root;
    for (FileName name : path) {
      Node next = Node.lookUp(access, at, name);
      if (next == null) {
        throw new FsException(Errno.ENOENT, "the snapshot has no such path");
      }
      at = next.inode();
    }
  }

  /**
   * Lets the session's drafts pass quotas, so that only the result has to fit, which a {@link
   * RestorePlan} must have checked. With a scoped key, the drafts have to fit too.
   */
  public static void passQuotas(TreeAccess access) {
    if (access.scope() == null) {
      access.mutate(new Mutation.SetSessionMode(SessionMode.RESTORING));
    }
  }

  /** Restores what is at a path that the wanted snapshot has; everything if it is empty. */
  public Counts run(List<FileName> path) {
    if (path.isEmpty()) {
      directories.push(scope.top());
    } else {
      restorePath(path);
    }
    while (!directories.isEmpty()) {
      restoreDirectory(directories.pop());
    }
    copy.run();
    sendSettings();
    copy.protect();
    return new Counts(copy.copied(), removed, failed);
  }

  /** Directories on the way are left as they are, or made empty if they are missing. */
  private void restorePath(List<FileName> path) {
    Difference at = scope.top();
    InodeId live = SnapshotIds.live(current);
    for (FileName name : path.subList(0, path.size() - 1)) {
      at = scope.child(at, name);
      if (at.after == null) {
        var node =
            new Mutation.CopyNodes.Node(Objects.requireNonNull(at.before).inode(), live, name);
        live =
            ((Result.Advanced) access.mutate(new Mutation.CopyNodes(List.of(node))))
                .attributes()
                .inode();
        queueSettings(at.before, null, live);
      } else if (at.after.isDirectory()) {
        live = at.after.live();
      } else {
        throw new FsException(
            Errno.ENOTDIR,
            FileName.printable(at.path()) + " is no longer a directory; restore that path");
      }
    }
    restoreEntries(live, List.of(scope.child(at, path.getLast())));
  }

  private void queueSettings(Node wanted, @Nullable Node now, InodeId directory) {
    Map<Setting, Long> missing = scope.missingSettings(wanted, now);
    if (!missing.isEmpty()) {
      settings.add(new Mutation.ChangeSettings(SettingsOwner.of(directory), missing));
    }
  }

  /** Once the copies have their names: a schedule would take snapshots of a draft. */
  private void sendSettings() {
    settings.forEach(this::send);
    settings.clear();
  }

  /** A scoped key brings back those that it may set. */
  private void send(Mutation.ChangeSettings change) {
    Scope confined = access.scope();
    Map<Setting, Long> permitted = new TreeMap<>();
    Map<String, Set<Setting>> refused = new TreeMap<>();
    change
        .values()
        .forEach(
            (setting, value) -> {
              String refusal =
                  confined == null
                      ? null
                      : Need.of(new Mutation.ChangeSettings(change.owner(), Map.of(setting, value)))
                          .refusal(confined);
              if (refusal == null) {
                permitted.put(setting, value);
              } else {
                refused.computeIfAbsent(refusal, _ -> new TreeSet<>()).add(setting);
              }
            });
    if (!permitted.isEmpty()) {
      access.mutateIfThere(new Mutation.ChangeSettings(change.owner(), permitted));
    }
    refused.forEach(
        (reason, skipped) ->
            listener.skipped(pathOf(new InodeId(change.owner().id())), skipped, reason));
  }

  private ByteString pathOf(InodeId directory) {
    try {
      return ((Answer.Bytes) access.query(new Query.GetPath(directory))).bytes();
    } catch (FsException e) {
      if (!MetadataClient.isRefusal(e)) {
        throw e;
      }
      return ByteString.of("inode " + directory); // removed since, or too deep
    }
  }

  private void restoreDirectory(Difference directory) {
    Node now = Objects.requireNonNull(directory.after);
    queueSettings(Objects.requireNonNull(directory.before), now, now.live());
    sendSettings();
    List<Difference> entries = scope.children(directory);
    boolean changes = RestoreScope.changes(directory, entries);
    if (changes && !Protection.isChangeable(now.flags())) {
      fail(directory, Errno.EPERM);
      return;
    }
    restoreEntries(now.live(), entries);
    if (changes) {
      copy.addAttributes(Objects.requireNonNull(directory.before), now.live());
    }
  }

  private void restoreEntries(InodeId directory, List<Difference> entries) {
    List<Difference> changed = new ArrayList<>();
    for (Difference entry : entries) {
      if (entry.isDirectoryInBoth()) {
        directories.push(entry);
      } else if (entry.isChanged()
          && entry.after != null
          && !Protection.isChangeable(entry.after.flags())) {
        fail(entry, Errno.EPERM);
      } else if (entry.isChanged()) {
        changed.add(entry);
      }
    }
    for (int from = 0; from < changed.size(); from += BATCH) {
      long first = drafts;
      long failedBefore = failed;
      try {
        replace(directory, changed.subList(from, Math.min(changed.size(), from + BATCH)));
      } catch (FsException e) {
        try {
          removeDrafts(directory, first);
        } catch (FsException also) {
          e.addSuppressed(also); // the next restore removes them
        }
        throw e;
      }
      if (failed > failedBefore) {
        removeDrafts(directory, first);
      }
      sendSettings();
    }
  }

  private void removeDrafts(InodeId directory, long first) {
    List<Mutation> removals = new ArrayList<>();
    for (long number = first; number < drafts; number++) {
      Node draft = Node.lookUp(access, directory, draftName(number));
      if (draft != null) {
        TreeRemoval.forEach(
            access,
            directory,
            new Difference(null, draftName(number), null, draft),
            (entry, removal) -> {
              copy.forget(Objects.requireNonNull(entry.after));
              removals.add(removal);
              if (removals.size() == BATCH) {
                var _ = access.send(removals);
                removals.clear();
              }
            });
      }
    }
    var _ = access.send(removals);
  }

  /** Each copy is completed under a temporary name before anything is taken away. */
  private void replace(InodeId directory, List<Difference> entries) {
    long first = drafts;
    for (Difference entry : entries) {
      if (entry.before != null) {
        copy.add(entry.before, directory, draftName(drafts++));
      }
    }
    copy.run();
    for (Difference entry : entries) {
      Node before = entry.before;
      Node after = entry.after;
      boolean overwrites =
          before != null && after != null && before.isDirectory() == after.isDirectory();
      if (after != null && !overwrites) {
        TreeRemoval.forEach(access, directory, entry, this::queue);
      }
      if (before != null) {
        queue(
            entry,
            new Mutation.Rename(
                directory,
                draftName(first++),
                directory,
                entry.name(),
                overwrites ? 0 : Mutation.Rename.NO_REPLACE,
                Credentials.ROOT));
      }
    }
    send();
  }

  private FileName draftName(long number) {
    return FileName.of(".distfs-restore-" + SnapshotIds.slot(current) + "-" + number);
  }

  private void queue(Difference entry, Mutation mutation) {
    steps.add(new Step(entry, mutation));
    if (steps.size() >= BATCH) {
      send();
    }
  }

  private void send() {
    Iterator<Outcome> outcomes =
        access.send(steps.stream().map(Step::mutation).toList()).iterator();
    for (Step step : steps) {
      Errno errno = outcomes.next().errno();
      if (errno == Errno.OK) {
        removed += step.mutation() instanceof Mutation.Rename ? 0 : 1;
      } else {
        fail(step.entry(), errno);
      }
    }
    steps.clear();
    listener.progress(copy.copied() + removed);
  }

  private void fail(Difference entry, Errno errno) {
    failed++;
    listener.failed(entry, TreeAccess.reason(errno));
  }

  /** Such a file keeps its other names, which do not differ, so a copy would break the link. */
  private boolean isUnchanged(Node file) {
    try {
      return file.isSame(Node.read(access, SnapshotIds.of(SnapshotIds.slot(current), file.live())));
    } catch (FsException e) {
      if (e.errno() != Errno.ESTALE) {
        throw e;
      }
      return false;
    }
  }
}
