package io.distfs.client.meta;

import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tail of the dirty queue that must not be sent yet. A barrier keeps the position of a closed
 * file whose blocks are in flight. Confined to the lock of its pipeline.
 *
 * <pre>
 *   released │ barrier of A │ held changes │ barrier of B │ held changes │
 *            ^ content of A                ^ content of B                ^ all others
 * </pre>
 *
 * <p>Every change of a file's content precedes that file's barrier. So its upload never depends on
 * anything behind the barrier, and the first barrier can always be lifted. Its renames and new
 * attributes <em>follow</em> the barrier.
 */
final class QueueBarriers<T> {
  private final List<Barrier<T>> barriers = new ArrayList<>();
  private final Consumer<T> release;

  private static final class Barrier<T> {
    final InodeId file;
    final List<T> held = new ArrayList<>();
    int closeCount;
    boolean isFollowed;

    Barrier(InodeId file) {
      this.file = file;
    }
  }

  /** The consumer receives each change, in order, once no barrier precedes it. */
  QueueBarriers(Consumer<T> release) {
    this.release = release;
  }

  /** Appends a barrier. If the file has one, that stays in place until it is lifted once more. */
  void raise(InodeId file) {
    int index = positionOf(file);
    if (index == barriers.size()) {
      barriers.add(new Barrier<>(file));
    }
    barriers.get(index).closeCount++;
  }

  /** Undoes one {@link #raise}. */
  void lift(InodeId file) {
    int index = positionOf(file);
    if (--barriers.get(index).closeCount == 0) {
      remove(index);
    }
  }

  boolean has(InodeId file) {
    return positionOf(file) < barriers.size();
  }

  /** Releases everything. */
  void liftAll() {
    while (!barriers.isEmpty()) {
      remove(0);
    }
  }

  /**
   * Adds a change of these inodes. False if it has no valid position: it would have to precede the
   * barrier of one inode and follow the held changes of another.
   */
  boolean add(T change, List<InodeId> inodes) {
    int index = barriers.size();
    for (InodeId inode : inodes) {
      index = Math.min(index, positionOf(inode));
    }
    if (index < barriers.size() && inodes.size() > 1) {
      return false;
    }
    insertBefore(index, change);
    return true;
  }

  /** Adds a change after all others, and after the content of these inodes. */
  void append(T change, List<InodeId> inodes) {
    barriers.forEach(barrier -> barrier.isFollowed |= inodes.contains(barrier.file));
    insertBefore(barriers.size(), change);
  }

  /** Whether a change of this file is held behind its own barrier. */
  boolean isFollowed(InodeId file) {
    int index = positionOf(file);
    return index < barriers.size() && barriers.get(index).isFollowed;
  }

  /** The file of the first barrier; null without barriers. */
  @Nullable InodeId firstFile() {
    return barriers.isEmpty() ? null : barriers.getFirst().file;
  }

  /** The last held change before a file's barrier, or of all if it has none; null if none is. */
  @Nullable T lastBefore(@Nullable InodeId file) {
    for (Barrier<T> barrier : barriers.subList(0, positionOf(file)).reversed()) {
      if (!barrier.held.isEmpty()) {
        return barrier.held.getLast();
      }
    }
    return null;
  }

  /** All held changes. */
  Stream<T> held() {
    return barriers.stream().flatMap(barrier -> barrier.held.stream());
  }

  private void remove(int index) {
    barriers.remove(index).held.forEach(change -> insertBefore(index, change));
  }

  private void insertBefore(int index, T change) {
    if (index == 0) {
      release.accept(change);
    } else {
      barriers.get(index - 1).held.add(change);
    }
  }

  /** The index of the file's barrier, or the end. */
  private int positionOf(@Nullable InodeId file) {
    int index = 0;
    while (index < barriers.size() && !barriers.get(index).file.equals(file)) {
      index++;
    }
    return index;
  }
}
