package io.distfs.client.tree;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.rules.Protection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/**
 * Makes a live tree equal to a snapshot by reversing its differences from a second one, taken just
 * before. So it removes only names that the second snapshot has. Not thread-safe; used once.
 */
public final class TreeRestore {
  private static final int BATCH = 256;
  private static final FileName TRASH = FileName.of(".trash");

  private final TreeAccess access;
  private final InodeId current;
  private final Listener listener;
  private final TreeDiff diff;
  private final TreeCopy copy;
  private final ArrayDeque<Difference> directories = new ArrayDeque<>();
  private final List<Step> steps = new ArrayList<>();
  private long drafts;
  private long removed;
  private long failed;

  /** Hears of the work. */
  public interface Listener {
    /** So many entries are restored or removed. */
    void progress(long entries);

    /** An entry stays as it is; the others are still restored. */
    void failed(Difference entry, String reason);
  }

  /** Numbers of directory entries. */
  public record Counts(long restored, long removed, long failed) {}

  private record Step(Difference entry, Mutation mutation) {}

  /** A directory that is being emptied. */
  private record Removal(InodeId parent, Difference entry, Entries entries) {}

  /** Between the roots of two snapshots of one directory. */
  public TreeRestore(TreeAccess access, InodeId wanted, InodeId current, Listener listener) {
    this.access = access;
    this.current = current;
    this.listener = listener;
    this.diff = new TreeDiff(access, wanted, current);
    this.copy =
        new TreeCopy(access, this::isUnchanged, copied -> listener.progress(copied + removed));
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

  /** Restores what is at a path that the wanted snapshot has; everything if it is empty. */
  public Counts run(List<FileName> path) {
    if (path.isEmpty()) {
      directories.push(diff.top());
    } else {
      restorePath(path);
    }
    while (!directories.isEmpty()) {
      restoreDirectory(directories.pop());
    }
    copy.run();
    copy.protect();
    return new Counts(copy.copied(), removed, failed);
  }

  /** Directories on the way are left as they are, or made empty if they are missing. */
  private void restorePath(List<FileName> path) {
    Difference at = diff.top();
    InodeId live = SnapshotIds.live(current);
    for (FileName name : path.subList(0, path.size() - 1)) {
      at = child(at, name);
      if (at.after == null) {
        var node =
            new Mutation.CopyNodes.Node(Objects.requireNonNull(at.before).inode(), live, name);
        live =
            ((Result.Advanced) access.mutate(new Mutation.CopyNodes(List.of(node))))
                .attributes()
                .inode();
      } else if (at.after.isDirectory()) {
        live = at.after.live();
      } else {
        throw new FsException(
            Errno.ENOTDIR,
            FileName.printable(at.path()) + " is no longer a directory; restore that path");
      }
    }
    restoreEntries(live, List.of(child(at, path.getLast())));
  }

  private Difference child(Difference parent, FileName name) {
    Node before =
        Objects.requireNonNull(
            Node.lookUp(access, Objects.requireNonNull(parent.before).inode(), name));
    return new Difference(
        parent,
        name,
        before,
        parent.after == null ? null : Node.lookUp(access, parent.after.inode(), name));
  }

  private void restoreDirectory(Difference directory) {
    Node now = Objects.requireNonNull(directory.after);
    List<Difference> entries =
        diff.children(directory).stream()
            .filter(entry -> !(now.live().equals(InodeId.ROOT) && entry.name().equals(TRASH)))
            .toList();
    boolean changes =
        directory.isChanged() || !entries.stream().allMatch(Difference::isDirectoryInBoth);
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
      } else if (entry.isChanged()) {
        changed.add(entry);
      }
    }
    for (int from = 0; from < changed.size(); from += BATCH) {
      replace(directory, changed.subList(from, Math.min(changed.size(), from + BATCH)));
    }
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
        remove(directory, entry);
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

  private void remove(InodeId directory, Difference top) {
    ArrayDeque<Removal> open =
        new ArrayDeque<>(List.of(new Removal(directory, top, new Entries(access, top.after))));
    while (!open.isEmpty()) {
      Removal at = open.getFirst();
      Node node = Objects.requireNonNull(at.entry().after);
      if (at.entries().hasNext()) {
        DirectoryEntry entry = at.entries().next();
        Node child = Node.of(entry);
        open.push(
            new Removal(
                node.live(),
                new Difference(at.entry(), entry.name(), null, child),
                new Entries(access, child)));
      } else {
        FileName name = open.pop().entry().name();
        queue(
            at.entry(),
            node.isDirectory()
                ? new Mutation.RemoveDirectory(at.parent(), name, Credentials.ROOT)
                : new Mutation.Unlink(at.parent(), name, Credentials.ROOT));
      }
    }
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
      } else if (step.mutation() instanceof Mutation.Rename rename) {
        failed++;
        listener.failed(
            step.entry(),
            TreeAccess.reason(errno) + "; the restored version is beside it, as " + rename.name());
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
