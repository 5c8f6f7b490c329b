package io.distfs.client.tree;

import io.distfs.rules.inode.Protection;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Works out what a restore would change, and whether the result fits every quota. Changes nothing.
 * Not thread-safe; used once.
 */
public final class RestorePlan {
  private final TreeAccess access;
  private final RestoreScope scope;
  private final InodeId top;
  private final Map<SettingsOwner, Growth> quotas = new HashMap<>();
  private final ArrayDeque<Place> open = new ArrayDeque<>();

  private final Map<InodeId, Linked> added = new HashMap<>();
  private final Map<InodeId, Linked> removed = new HashMap<>();

  /** A file with several links counts once for each quota, and is freed only with its last name. */
  private static final class Linked {
    final Set<Growth> quotas = new HashSet<>();
    final Node node;
    int names;

    Linked(Node node) {
      this.node = node;
    }
  }

  /** An entry with the quotas of the directories above it. */
  private record Place(Difference entry, List<Growth> above) {}

  private static final class Growth {
    final QuotaStatus status;
    long bytes;
    long files;

    /** Limits that the restore replaces: the snapshot's content was allowed under its own. */
    Set<Setting> replaced = Set.of();

    Growth(QuotaStatus status) {
      this.status = status;
    }
  }

  /** Between the roots of two snapshots of one directory. */
  public RestorePlan(TreeAccess access, InodeId wanted, InodeId current) {
    this.access = access;
    this.scope = new RestoreScope(access, wanted, current);
    this.top = SnapshotIds.live(current);
    // The servers still refuse each copy that passes a quota which a scoped key cannot list.
    (access.scope() == null ? QuotaListing.all(access::query) : quotasAbove())
        .forEach(status -> quotas.put(status.quota().owner(), new Growth(status)));
  }

  /** Whether there is a quota to check. */
  public boolean hasQuotas() {
    return !quotas.isEmpty();
  }

  /**
   * Goes through the restore of a path, or of everything if it is empty.
   *
   * @param visitor gets each change, from the present state to the snapshot's; of a directory that
   *     comes or goes, only the directory
   * @throws FsException EDQUOT if the result does not fit
   */
  public void check(List<FileName> path, Consumer<Difference> visitor) {
    open.push(start(path));
    while (!open.isEmpty()) {
      Place next = open.pop();
      if (next.entry.isDirectoryInBoth()) {
        enter(next, visitor);
      } else if (next.entry.isChanged() && !isProtected(next.entry.after)) {
        visitor.accept(next.entry.reversed());
        if (hasQuotas()) {
          walk(next.entry.before, next.above, 1);
          walk(next.entry.after, next.above, -1);
        }
      }
    }
    added.forEach((inode, file) -> settle(file, removed.remove(inode)));
    removed.values().forEach(RestorePlan::free);
    quotas.values().forEach(RestorePlan::requireRoom);
  }

  /** A restore leaves such an entry as it is. */
  private static boolean isProtected(@Nullable Node live) {
    return live != null && !Protection.isChangeable(live.flags());
  }

  /** An unchanged file is linked to again, which adds nothing where it counts already. */
  private void settle(Linked coming, @Nullable Linked going) {
    if (going != null && coming.node.isSame(going.node)) {
      coming.quotas.removeAll(going.quotas);
    } else if (going != null) {
      free(going);
    }
    charge(coming.node, coming.quotas, 1);
  }

  private static void free(Linked file) {
    if (file.names == file.node.links()) {
      charge(file.node, file.quotas, -1);
    }
  }

  private List<QuotaStatus> quotasAbove() {
    return ((Answer.Limits) access.query(new Query.GetLimits(top, null))).quotas();
  }

  private Place start(List<FileName> path) {
    List<Growth> above = new ArrayList<>();
    if (hasQuotas()) {
      for (QuotaStatus status : quotasAbove()) {
        SettingsOwner owner = status.quota().owner();
        if (!owner.equals(SettingsOwner.of(top))) {
          above.add(quotas.computeIfAbsent(owner, _ -> new Growth(status)));
        }
      }
    }
    Place at = new Place(scope.top(), above);
    for (FileName name : path) {
      if (at.entry.after == null) {
        count(Objects.requireNonNull(at.entry.before), at.above, 1);
      }
      at = new Place(scope.child(at.entry, name), within(at));
    }
    return at;
  }

  private List<Growth> within(Place directory) {
    Node live = directory.entry.after;
    Growth own = live == null ? null : quotas.get(SettingsOwner.of(live.live()));
    return own == null
        ? directory.above
        : Stream.concat(directory.above.stream(), Stream.of(own)).toList();
  }

  private void enter(Place directory, Consumer<Difference> visitor) {
    Node before = Objects.requireNonNull(directory.entry.before);
    Node after = Objects.requireNonNull(directory.entry.after);
    Map<Setting, Long> settings = scope.missingSettings(before, after);
    if (directory.entry.isChanged() || !settings.isEmpty()) {
      visitor.accept(directory.entry.reversed());
    }
    if (directory.entry.isChanged() && hasQuotas()) { // its owner may change
      count(before, List.of(), 1);
      count(after, List.of(), -1);
    }
    Growth own = quotas.get(SettingsOwner.of(after.live()));
    if (own != null) {
      own.replaced = settings.keySet();
    }
    List<Growth> above = within(directory);
    List<Difference> entries = scope.children(directory.entry);
    if (!isProtected(after) || !RestoreScope.changes(directory.entry, entries)) {
      entries.reversed().forEach(child -> open.push(new Place(child, above)));
    }
  }

  /** Adds (1) or subtracts (-1) a file or a whole tree. */
  private void walk(@Nullable Node root, List<Growth> above, int sign) {
    if (root == null) {
      return;
    }
    count(root, above, sign);
    ArrayDeque<Entries> directories = new ArrayDeque<>(List.of(new Entries(access, root)));
    while (!directories.isEmpty()) {
      if (directories.getFirst().hasNext()) {
        Node child = Node.of(directories.getFirst().next());
        if (sign > 0 || !isProtected(child)) {
          count(child, above, sign);
          directories.push(new Entries(access, child));
        }
      } else {
        directories.pop();
      }
    }
  }

  private void count(Node node, List<Growth> above, int sign) {
    Set<Growth> affected = new HashSet<>(above);
    Stream.of(SettingsOwner.user(node.uid()), SettingsOwner.group(node.gid()))
        .map(quotas::get)
        .filter(Objects::nonNull)
        .forEach(affected::add);
    if (node.isLinked()) {
      Linked file =
          (sign > 0 ? added : removed).computeIfAbsent(node.live(), _ -> new Linked(node));
      file.quotas.addAll(affected);
      file.names++;
    } else {
      charge(node, affected, sign);
    }
  }

  private static void charge(Node node, Set<Growth> affected, int sign) {
    for (Growth growth : affected) {
      growth.bytes += sign * node.allocatedBytes();
      growth.files += sign;
    }
  }

  private static void requireRoom(Growth growth) {
    Quota quota = growth.status.quota();
    String excess = null;
    if (growth.bytes > Math.max(0, quota.bytesLeft()) && !growth.replaced.contains(Setting.QUOTA)) {
      excess =
          "%s, and allows %s"
              .formatted(
                  ByteSize.about(quota.bytes() + growth.bytes), ByteSize.about(quota.bytesLimit()));
    } else if (growth.files > Math.max(0, quota.filesLeft())
        && !growth.replaced.contains(Setting.QUOTA_FILES)) {
      excess =
          "%d files, and allows %d".formatted(quota.files() + growth.files, quota.filesLimit());
    }
    if (excess != null) {
      throw new FsException(
          Errno.EDQUOT,
          "the quota of %s would have to hold %s; raise it, or restore a part"
              .formatted(growth.status.ownerName(), excess));
    }
  }
}
