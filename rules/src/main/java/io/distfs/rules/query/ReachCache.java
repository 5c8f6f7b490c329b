package io.distfs.rules.query;

import io.distfs.shared.id.InodeId;
import org.jspecify.annotations.Nullable;

/**
 * Results of climbs, kept between requests. An entry says that a linked directory lies in a tree as
 * of a {@link ScopeState#moves}, or in a snapshot, whose number takes the place of that count. So
 * it holds in every view of the state with that count or snapshot, and needs no invalidation.
 *
 * <p>Thread-safe without a lock: entries are immutable, and a lost update only costs a climb.
 */
public final class ReachCache {
  private static final int SLOT_BITS = 16;
  private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

  /** Empty until the first use: many filesystems have no scoped key and read no snapshot. */
  private volatile @Nullable Entry[] slots = new Entry[0];

  private record Entry(long root, long directory, long moves, @Nullable InodeId settings) {}

  boolean has(InodeId root, InodeId directory, long moves) {
    return find(root, directory, moves) != null;
  }

  /** The nearest directory with settings at or above one in a snapshot; null if not known. */
  @Nullable InodeId settings(InodeId root, InodeId directory, long snapshot) {
    Entry entry = find(root, directory, snapshot);
    return entry == null ? null : entry.settings;
  }

  private @Nullable Entry find(InodeId root, InodeId directory, long moves) {
    @Nullable Entry[] known = slots;
    Entry entry = known.length == 0 ? null : known[slot(root, directory)];
    return entry != null
            && entry.root == root.value()
            && entry.directory == directory.value()
            && entry.moves == moves
        ? entry
        : null;
  }

  void add(InodeId root, InodeId directory, long moves) {
    if (!has(root, directory, moves)) {
      add(root, directory, moves, null);
    }
  }

  void add(InodeId root, InodeId directory, long moves, @Nullable InodeId settings) {
    @Nullable Entry[] known = slots;
    if (known.length == 0) {
      known = new Entry[1 << SLOT_BITS];
      slots = known;
    }
    known[slot(root, directory)] = new Entry(root.value(), directory.value(), moves, settings);
  }

  /** Where the last search found a link of a file in a tree, or else the root. Only a hint. */
  InodeId lastLink(InodeId root, InodeId file) {
    @Nullable Entry[] known = slots;
    Entry entry = known.length == 0 ? null : known[slot(root, file)];
    return entry != null && entry.directory == file.value() ? new InodeId(entry.moves) : root;
  }

  /** A file is no start of a climb, so its entry can hold a directory in place of the count. */
  void addLink(InodeId root, InodeId file, InodeId directory) {
    add(root, file, directory.value());
  }

  private static int slot(InodeId root, InodeId directory) {
    return (int)
        (((root.value() * GOLDEN_RATIO + directory.value()) * GOLDEN_RATIO)
            >>> (Long.SIZE - SLOT_BITS));
  }
}
