package io.distfs.rules.apply;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LinkGroups;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps sessions from storing anything in the trash, where no directory quota applies. No write
 * lease is granted there, so each change is refused before it is acknowledged. From feature level
 * 15. Confined to one command.
 */
final class TrashGuard {
  private final Transition transition;
  private @Nullable InodeId root;
  private final Map<InodeId, Boolean> directories = new HashMap<>();

  TrashGuard(Transition transition) {
    this.transition = transition;
    this.root =
        transition.level() < Level.RESILIENCE
            ? null
            : TrashState.of(transition.transaction()).rootIn(transition.records());
  }

  /** Null if there is no trash to guard. */
  @Nullable InodeId root() {
    return root;
  }

  /** The command at work has made the trash. */
  void rootMade(InodeId directory) {
    root = directory;
  }

  /** Whether the command at work is subject to the guard. */
  boolean isActive() {
    return root != null && transition.hasSession() && !transition.isPromised();
  }

  /** EPERM for a new entry in the trash. */
  void checkAdding(Inode directory) {
    Refusal.when(isActive() && holds(directory), Errno.EPERM);
  }

  /**
   * Refuses new inodes (EPERM) and growth (EDQUOT) in the trash.
   *
   * @return those of the inodes that lie there
   */
  Set<InodeId> admit(List<InodeChange> changes, BooleanSupplier isExempt) {
    Set<InodeId> inside = new HashSet<>();
    for (InodeChange change : changes) {
      Inode before = change.before();
      Inode after = change.after();
      if (isActive() && holds(after)) {
        if (before == null) {
          throw new Refusal(Errno.EPERM);
        }
        boolean grows =
            after.allocatedBytes > before.allocatedBytes
                || after.size > before.size
                || after.xattrBytes > before.xattrBytes;
        Refusal.when(
            grows
                && !hasLinkOutside(after)
                && !TrashedLinks.mayGrow(transition, after)
                && !isExempt.getAsBoolean(),
            Errno.EDQUOT);
        inside.add(after.id);
      }
    }
    return inside;
  }

  /** Whether an inode's primary entry is in the trash, or it is the trash's root. */
  boolean holds(Inode inode) {
    return root != null && (inode.id.equals(root) || holdsDirectory(new InodeId(inode.parent)));
  }

  boolean holdsDirectory(InodeId directory) {
    return root != null && directories.computeIfAbsent(directory, this::leadsToRoot);
  }

  void directoryMoved() {
    directories.clear();
  }

  private boolean leadsToRoot(InodeId directory) {
    InodeId at = directory;
    for (int depth = 0; at != null && depth <= TrashTable.DEPTH_MAX; depth++) {
      if (at.equals(root)) {
        return true;
      }
      at = at.equals(InodeId.ROOT) ? null : UsageRow.parent(transition.peek(at));
    }
    return false;
  }

  /** The primary entry stays in the trash if a tree that left it was too large to search. */
  private boolean hasLinkOutside(Inode file) {
    LinkGroups links = Links.further(transition.transaction(), file.id);
    for (byte[] link; (link = links.next()) != null; ) {
      if (!holdsDirectory(Links.directory(link))) {
        return true;
      }
    }
    return false;
  }
}
