package io.distfs.integration.simulation;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.rules.query.SnapshotReader;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one key reaches, over time. It walks down from the root, whereas the product climbs up.
 * Where the rules are intricate, it is generous: what was removed from the tree stays reached.
 */
final class ReachModel {
  private static final long STILL = Long.MAX_VALUE;

  final InodeId root;

  /** What a walk finds now, with the time since which it has. */
  private final Map<InodeId, Long> linkedSince = new TreeMap<>();

  private final Map<InodeId, Long> reachedUntil = new TreeMap<>();
  private final Set<InodeId> everLive = new HashSet<>();
  private final Set<InodeId> removed = new TreeSet<>();
  private final Map<Long, Set<InodeId>> snapshots = new HashMap<>();

  private Set<InodeId> latest = Set.of();

  ReachModel(InodeId root) {
    this.root = root;
  }

  /** All inodes at and below a directory. */
  static Set<InodeId> walk(MetaReader rows, InodeId top) {
    Set<InodeId> found = new TreeSet<>(Set.of(top));
    Deque<InodeId> open = new ArrayDeque<>(found);
    while (!open.isEmpty()) {
      InodeId directory = open.pop();
      try (MetaReader.Cursor entries =
          rows.scan(Table.DENTRY, Keys.of(directory), Keys.after(directory))) {
        while (entries.next()) {
          InodeId child = DentryCodec.inode(entries.value());
          if (found.add(child) && DentryCodec.type(entries.value()) == FileType.DIRECTORY) {
            open.add(child);
          }
        }
      }
    }
    return found;
  }

  /**
   * After an entry of the log. Returns whether the key reaches other inodes than before.
   *
   * @param orphans of all trees
   * @param trash all that is in it
   */
  @CanIgnoreReturnValue
  boolean update(MetaReader rows, List<Inode> orphans, Set<InodeId> trash, long now) {
    Set<InodeId> inside = walk(rows, root);
    linkedSince.keySet().retainAll(inside);
    inside.forEach(inode -> linkedSince.putIfAbsent(inode, now));
    for (Inode orphan : orphans) {
      InodeId last = new InodeId(orphan.parent);
      if (isReachedSince(orphan.id, now) || inside.contains(last) || removed.contains(last)) {
        removed.add(orphan.id);
      }
    }
    for (InodeId inode : trash) {
      TrashRecord record = TrashTable.record(rows, inode);
      if (everLive.contains(inode)
          || (record != null && everLive.contains(record.origin().inode()))) {
        removed.add(inode);
      }
    }
    inside.addAll(removed);
    for (SnapshotRecord snapshot : SnapshotTable.all(rows)) {
      if (!snapshot.isDeleted() && inside.contains(snapshot.directory())) {
        inside.addAll(
            snapshots.computeIfAbsent(
                snapshot.number(),
                number ->
                    walk(new SnapshotReader(rows), SnapshotIds.of(number, snapshot.directory()))));
      }
    }
    reachedUntil.replaceAll((_, until) -> until == STILL ? now : until);
    inside.forEach(this::reach);
    boolean hasChanged = !inside.equals(latest);
    latest = inside;
    return hasChanged;
  }

  boolean isReachedNow(InodeId inode) {
    return isReachedSince(inode, STILL);
  }

  /** Until the next update. */
  void reach(InodeId inode) {
    reachedUntil.put(inode, STILL);
    everLive.add(SnapshotIds.live(inode));
  }

  /** At any time since then. */
  boolean isReachedSince(InodeId inode, long nanos) {
    return reachedUntil.getOrDefault(
            SnapshotIds.slot(inode) == 0 ? SnapshotIds.live(inode) : inode, Long.MIN_VALUE)
        >= nanos;
  }

  /** Live, or in any snapshot. */
  boolean wasEverReached(InodeId file) {
    return everLive.contains(SnapshotIds.live(file));
  }

  /** All the time since then, by a name in the tree. */
  boolean isLinkedSince(InodeId inode, long nanos) {
    return linkedSince.getOrDefault(inode, Long.MAX_VALUE) < nanos;
  }

  /** All that was ever reached. */
  Set<InodeId> known() {
    return Collections.unmodifiableSet(reachedUntil.keySet());
  }
}
