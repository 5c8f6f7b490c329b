package io.distfs.rules.query;

import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.LinkGroups;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.ScopeState;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which inodes lie in the tree below a directory, in one view of the state. Inodes carry no label:
 * an inode is inside if a climb from any of its links, or from an orphan's last directory, meets
 * the root. In the trash, a directory that collects the root's removals counts as the root. A
 * snapshot is inside with the directory that it was taken of. Not thread-safe.
 */
public final class Tree {
  private final Records records;
  private final InodeId root;
  private final ReachCache cache;
  private final long moves;

  /** Not in the cache, because removals and the trash change this without a move. */
  private final Set<InodeId> outside = new HashSet<>();

  /** The view must not change while this is in use, except in rows other than those of inodes. */
  public Tree(Records records, InodeId root, ReachCache cache) {
    this.records = records;
    this.root = root;
    this.cache = cache;
    ScopeState state = ScopeState.read(records.reader());
    if (state == null) {
      throw new CorruptStateException("a key has a scope, but no scoped token was ever made");
    }
    this.moves = state.moves();
  }

  /** Whether an existing inode is inside. */
  public boolean contains(Inode inode) {
    if (root.equals(InodeId.ROOT) || inode.id.equals(root)) {
      return true;
    }
    if (SnapshotIds.isVirtual(inode.id)) {
      return containsSnapshots(inode.id);
    }
    if (inode.id.equals(InodeId.ROOT)) {
      return false;
    }
    return containsDirectory(new InodeId(inode.parent), inode.nlink > 0)
        || (inode.isDirectory()
            ? isInOwnTrash(inode.id)
            : inode.nlink > 1 && furtherLink(inode) != null);
  }

  /** Whether an inode exists, and is inside. */
  boolean contains(InodeId id) {
    Inode inode = records.inode(id);
    return inode != null && contains(inode);
  }

  /** The key in {@link Table#LINK} of one of a file's further links that is inside, or null. */
  byte @Nullable [] furtherLink(Inode file) {
    LinkGroups links = Links.near(records.reader(), file, cache.lastLink(root, file.id));
    for (byte[] link; (link = links.next()) != null; ) {
      if (containsDirectory(Links.directory(link), true)) {
        cache.addLink(root, file.id, Links.directory(link));
        return link;
      }
    }
    return null;
  }

  /**
   * A virtual inode exists only in a snapshot that contains it, so its own path does not matter.
   */
  private boolean containsSnapshots(InodeId virtual) {
    int slot = SnapshotIds.slot(virtual);
    return slot == 0 ? contains(SnapshotIds.live(virtual)) : containsSnapshot(slot);
  }

  boolean containsSnapshot(long number) {
    SnapshotRecord snapshot = SnapshotTable.inSlot(records.reader(), SnapshotIds.slot(number));
    return snapshot != null && contains(snapshot.directory());
  }

  boolean containsDirectory(InodeId directory, boolean isLinked) {
    if (outside.contains(directory)) {
      return false;
    }
    if (isBelowRoot(directory, isLinked) || isInOwnTrash(directory)) {
      return true;
    }
    outside.add(directory);
    return false;
  }

  /** The cache is only for linked directories: an orphan's last one may be freed at any time. */
  private boolean isBelowRoot(InodeId start, boolean isLinked) {
    InodeId firstLinked = isLinked ? start : null;
    InodeId at = start;
    while (!at.equals(root) && (firstLinked == null || !cache.has(root, at, moves))) {
      Inode directory = at.equals(InodeId.ROOT) ? null : records.ancestor(at);
      if (directory == null) {
        return false;
      }
      firstLinked = firstLinked == null && directory.nlink > 0 ? at : firstLinked;
      at = new InodeId(directory.parent);
    }
    if (firstLinked != null && !firstLinked.equals(at)) {
      cache.add(root, firstLinked, moves);
    }
    return true;
  }

  /** A directory keeps its record when an administrator moves it out of the trash. */
  private boolean isInOwnTrash(InodeId start) {
    InodeId trash = TrashState.of(records.reader()).rootIn(records);
    boolean hasMetRoot = false;
    InodeId at = start;
    for (int depth = 0; trash != null && depth <= TrashTable.DEPTH_MAX; depth++) {
      Inode directory = at.equals(InodeId.ROOT) ? null : records.ancestor(at);
      if (directory == null || at.equals(trash)) {
        return directory != null && hasMetRoot;
      }
      TrashRecord record = hasMetRoot ? null : TrashTable.record(records.reader(), at);
      hasMetRoot |=
          record != null
              && record.kind() == TrashRecord.Kind.PATH
              && record.origin().inode().equals(root);
      at = new InodeId(directory.parent);
    }
    return false;
  }
}
