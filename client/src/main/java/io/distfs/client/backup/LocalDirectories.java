package io.distfs.client.backup;

import io.distfs.shared.cache.LruMap;
import io.distfs.shared.libc.InodeHandle;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Opens the directories that a {@link LocalTree} has made, by their inodes in the backup. Each is
 * reached from its nearest open ancestor, so that deep trees cost no more than wide ones. A handle
 * stays this class's, and is valid until the next call. Not thread-safe.
 */
final class LocalDirectories implements AutoCloseable {
  /** A backup is breadth first, so a parent is still open if its level has no more than these. */
  private static final int OPEN_MAX = 256;

  private static final byte[] PARENT = {'.', '.'};

  private final InodeHandle top;
  private final DirectoryPaths paths;
  private final LruMap<Long, InodeHandle> open =
      new LruMap<>(OPEN_MAX, LruMap.Use.ACCESS, (_, handle) -> handle.close());

  /** The subdirectories of each, as a list that ends with 0. */
  private final DiskMap lastChild = new DiskMap();

  private final DiskMap previousSibling = new DiskMap();

  /** Both stay the caller's. */
  LocalDirectories(InodeHandle top, DirectoryPaths paths) {
    this.top = top;
    this.paths = paths;
  }

  /** A directory was made, and is among the paths. */
  void add(Item.Link directory) {
    previousSibling.put(DiskMap.Key.of(directory.inode()), lastChild(directory.parent()));
    lastChild.put(DiskMap.Key.of(directory.parent()), directory.inode());
  }

  private long lastChild(long directory) {
    return Math.max(0, lastChild.get(DiskMap.Key.of(directory)));
  }

  private boolean isTop(long inode) {
    return inode == Item.TOP || paths.linkOf(inode).parent() == Item.NO_PARENT;
  }

  InodeHandle open(long inode) {
    Deque<Item.Link> way = new ArrayDeque<>();
    long at = inode;
    while (!open.containsKey(at) && !isTop(at)) {
      way.push(paths.linkOf(at));
      at = way.getFirst().parent();
    }
    InodeHandle handle = open.getOrDefault(at, top);
    for (Item.Link step : way) {
      handle = handle.open(step.name().bytes());
      open.put(step.inode(), handle);
    }
    return handle;
  }

  /**
   * As {@link #open}, before its permissions may close the way back. That way is safe, since no
   * other user can move a directory out of a parent that is still private.
   */
  InodeHandle openForLastTime(long inode) {
    InodeHandle handle = open(inode);
    long parent = paths.linkOf(inode).parent();
    if (parent != Item.NO_PARENT && !open.containsKey(parent) && !isTop(parent)) {
      open.put(parent, handle.open(PARENT));
    }
    return handle;
  }

  /** Visits each once, depth first and after its subdirectories; the root last. Used once. */
  void innermostFirst(LongConsumer visitor) {
    for (long start : List.of(Item.TOP, Item.NO_PARENT)) {
      Deque<Long> way = new ArrayDeque<>(List.of(start));
      while (!way.isEmpty()) {
        long child = lastChild(way.getFirst());
        if (child != 0) {
          lastChild.put(DiskMap.Key.of(way.getFirst()), previousSibling.get(DiskMap.Key.of(child)));
          way.push(child);
        } else if (way.size() > 1) {
          visitor.accept(way.pop());
        } else {
          way.clear();
        }
      }
    }
  }

  @Override
  public void close() {
    try (lastChild;
        previousSibling) {
      open.values().forEach(InodeHandle::close);
    }
  }
}
