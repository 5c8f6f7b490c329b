package io.distfs.client.tree;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Setting;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a restore compares: everything but the trash, and the settings of directories. */
final class RestoreScope {
  private static final FileName TRASH = FileName.of(".trash");

  private final TreeAccess access;
  private final TreeDiff diff;
  private final Predicate<Difference> isTrash;

  RestoreScope(TreeAccess access, InodeId wanted, InodeId current) {
    this.access = access;
    this.diff = new TreeDiff(access, wanted, current);
    this.isTrash = SnapshotIds.live(current).equals(InodeId.ROOT) ? findTrash() : _ -> false;
  }

  /** A user may own {@code /.trash}, so the leader names the real one. */
  private Predicate<Difference> findTrash() {
    var query = new Query.ListTrash(InodeId.ROOT, InodeId.ROOT, 0, Credentials.ROOT);
    long root = ((Answer.Trash) access.query(query)).root();
    return entry -> {
      Node node = entry.after != null ? entry.after : entry.before;
      return node != null && (node.live().value() == root || isFormerTrash(entry, node));
    };
  }

  /** Its copy would be an ordinary directory, where nothing expires. */
  private boolean isFormerTrash(Difference entry, Node node) {
    return entry.after == null
        && node.isDirectory()
        && node.uid() == 0
        && Arrays.equals(TRASH.bytes(), entry.path());
  }

  Difference top() {
    return diff.top();
  }

  /** The entry of a name that the wanted snapshot has. */
  Difference child(Difference parent, FileName name) {
    Node before =
        Objects.requireNonNull(
            Node.lookUp(access, Objects.requireNonNull(parent.before).inode(), name));
    return new Difference(
        parent,
        name,
        before,
        parent.after == null || !parent.after.isDirectory()
            ? null
            : Node.lookUp(access, parent.after.inode(), name));
  }

  /** Whether a directory with these children has to change itself. */
  static boolean changes(Difference directory, List<Difference> children) {
    return directory.isChanged() || !children.stream().allMatch(Difference::isDirectoryInBoth);
  }

  List<Difference> children(Difference directory) {
    return diff.children(directory).stream().filter(isTrash.negate()).toList();
  }

  /**
   * The settings of a directory in the snapshot that its live version lacks. Those that were added
   * since stay: a restore must not lift a quota, or end the trash or a schedule.
   *
   * @param now null for a new copy
   */
  Map<Setting, Long> missingSettings(Node wanted, @Nullable Node now) {
    Map<Setting, Long> missing = own(wanted.inode());
    missing.keySet().removeIf(Setting::isOfBackups);
    if (now != null && !missing.isEmpty()) {
      missing.entrySet().removeAll(own(now.inode()).entrySet());
      if (missing.containsKey(Setting.SNAPSHOTS) && hasScheduledSnapshots(now.live())) {
        missing.remove(Setting.SNAPSHOTS); // a shorter schedule would delete them at once
      }
    }
    return missing;
  }

  private boolean hasScheduledSnapshots(InodeId directory) {
    long after = 0;
    while (true) {
      List<SnapshotInfo> page =
          ((Answer.Snapshots) access.query(new Query.ListSnapshots(directory, false, after)))
              .page();
      if (page.isEmpty() || page.stream().anyMatch(one -> SnapshotInfo.isScheduled(one.name()))) {
        return !page.isEmpty();
      }
      after = page.getLast().number();
    }
  }

  private Map<Setting, Long> own(InodeId directory) {
    return ((Answer.Settings) access.query(new Query.GetSettings(directory)))
        .settings()
        .setBy(directory);
  }
}
