package io.distfs.mount.adapter;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.mount.adapter.KernelDirectory.Node;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node IDs of directories so that another mount's move never fails a lookup.
 * Thread-safe; never waits for the kernel.
 *
 * <p>A directory's node has one dentry. When a lookup finds the node in another parent, the kernel
 * moves that dentry ({@code __d_unalias}), but only tries the locks for it. It fails with ESTALE
 * while any rename between directories runs, the caller's own included, and repeats the system call
 * once. Invalidating the old dentry does not help: that needs a lock which the caller may hold, and
 * a working directory keeps its dentry anyway.
 *
 * <pre>
 *   lookup in a new parent     the same node, with expired attributes
 *   the thread uses the node   the dentry has moved, with working directories and submounts
 *   it looks up again instead  the move failed: the directory is split, by a new node ID
 * </pre>
 *
 * <p>The kernel takes the nodes of a split directory for unrelated, so it must cache neither their
 * attributes nor their entries until it has forgotten all but one.
 */
public final class DirectoryNodes {
  /** A directory takes about 256 bytes, and all of them a thirty-second of the heap. */
  private static final long DIRECTORIES_MAX = Runtime.getRuntime().maxMemory() / 32 / 256;

  private static final int NODES_PER_DIRECTORY_MAX = 64;
  private static final int ATTEMPTS_MAX = 4096;

  /** The most components that a path can have. */
  private static final int DEPTH_MAX = 2048;

  /** The kernel's second attempt may first wait for the locks that failed the first. */
  private static final long RETRY_NANOS = Duration.ofSeconds(60).toNanos();

  /** For the rest of the second attempt, in which no further move may fail. */
  private static final long LAST_ATTEMPT_NANOS = Duration.ofSeconds(2).toNanos();

  /** Longer timeouts belong to an unshared mount, and are not waited for. */
  private static final Duration CACHED_MAX = Duration.ofSeconds(1);

  /** The kernel counts in ticks, from when it has the response. */
  private static final Duration TICK = Duration.ofMillis(100);

  private final NodeIds ids;
  private final long cachedNanos;
  private final LongSupplier nanoClock;
  private final StateJournal journal;
  private final ReentrantLock lock = new ReentrantLock();

  /** By thread. Changed under the lock, but every request reads it without. */
  private final Map<Integer, Attempt> attempts = new ConcurrentHashMap<>();

  /** The least recently used comes first. */
  @GuardedBy("lock")
  private final LruMap<InodeId, KernelDirectory> directories;

  /** A move that a thread has attempted; without a node once it is known to have failed. */
  private record Attempt(long node, long parent, long untilNanos) {}

  /**
   * The node for a response.
   *
   * @param delayNanos how long the response must wait for cached data of other nodes to expire
   */
  public record Placement(long node, long delayNanos) {}

  /** For a mount whose kernel knows only the root. */
  public DirectoryNodes(FuseSettings settings) {
    this(settings, StateJournal.NONE);
  }

  /** With a journal for split directories: a successor can derive all other node IDs. */
  public DirectoryNodes(FuseSettings settings, StateJournal journal) {
    this(
        settings.nodes(),
        longestTimeout(settings).plus(TICK),
        DIRECTORIES_MAX,
        System::nanoTime,
        journal);
  }

  DirectoryNodes(
      NodeIds ids,
      Duration cached,
      long directoriesMax,
      LongSupplier nanoClock,
      StateJournal journal) {
    this.journal = journal;
    this.ids = ids;
    this.cachedNanos = cached.toNanos();
    this.directories =
        new LruMap<>(
            directoriesMax,
            LruMap.Use.ACCESS,
            (_, evicted) ->
                evicted.nodes.forEach(
                    node -> journal.remove(StateRecord.DirectoryNode.key(node.id))));
    this.nanoClock = nanoClock;
  }

  private static Duration longestTimeout(FuseSettings settings) {
    long nanos = Math.max(settings.entryTimeout().toNanos(), settings.attributeTimeout().toNanos());
    return Duration.ofNanos(Math.min(nanos, CACHED_MAX.toNanos()));
  }

  public NodeIds ids() {
    return ids;
  }

  /** Continues with a predecessor's node. */
  public void inherit(StateRecord.DirectoryNode left) {
    referenced(left.id(), left.parent());
  }

  /** Before each request. Cheap. */
  public void requested(int thread, long nodeId) {
    Attempt attempt = attempts.isEmpty() ? null : attempts.get(thread);
    if (attempt == null || attempt.node != nodeId || nodeId == NodeIds.NONE) {
      return;
    }
    lock.lock();
    try {
      attempts.remove(thread, attempt);
      Node node = find(nodeId);
      if (node != null && node.parent == attempt.parent) {
        node.settle(attempt.parent);
      }
    } finally {
      lock.unlock();
    }
  }

  /** A thread has looked a directory up, or created it. Counts one reference. */
  public Placement lookedUp(long parent, InodeId inode, int thread) {
    lock.lock();
    try {
      long now = nanoClock.getAsLong();
      KernelDirectory directory = tracked(inode, ids.node(inode), parent);
      Node node = directory.nearest(parent);
      if (node.parent != parent || node.isMoving()) {
        node = moveOrSplit(inode, node, parent, thread);
      }
      node.lookups++;
      long delay = directory.isSplit() ? Math.max(0, directory.cachedUntilNanos - now) : 0;
      return new Placement(node.id, delay);
    } finally {
      lock.unlock();
    }
  }

  /** A listing contains a directory; the kernel ignores a failed move. Counts one reference. */
  public long listed(long parent, InodeId inode) {
    lock.lock();
    try {
      Node node = tracked(inode, ids.node(inode), parent).nearest(parent);
      node.moveTo(parent);
      node.lookups++;
      return node.id;
    } finally {
      lock.unlock();
    }
  }

  /** The kernel gets a directory's node without a name, for a file handle. Counts one reference. */
  public void referenced(long nodeId) {
    referenced(nodeId, NodeIds.NONE);
  }

  private void referenced(long nodeId, long parent) {
    lock.lock();
    try {
      KernelDirectory directory = tracked(ids.inode(nodeId), nodeId, parent);
      Node node = directory.withId(nodeId);
      (node != null ? node : directory.add(nodeId, parent)).lookups++;
    } finally {
      lock.unlock();
    }
  }

  /**
   * This mount has renamed an inode, so the kernel moves the dentry under its own locks.
   *
   * @param moved null if unknown; the next lookup then takes the rename for another mount's
   */
  public void renamed(@Nullable Attributes moved, long fromParent, long toParent) {
    lock.lock();
    try {
      KernelDirectory directory = moved == null ? null : directories.get(moved.inode());
      if (directory != null) {
        Node node = directory.nearest(fromParent);
        node.settle(toParent);
        directory.nodes.remove(node);
        directory.nodes.addFirst(node);
      }
    } finally {
      lock.unlock();
    }
  }

  /** FUSE_FORGET of any node. */
  public void forgotten(long nodeId, long count) {
    InodeId inode = ids.inode(nodeId);
    lock.lock();
    try {
      KernelDirectory directory = directories.get(inode);
      Node node = directory == null ? null : directory.withId(nodeId);
      if (directory == null || node == null) {
        return;
      }
      node.lookups -= count;
      if (node.lookups <= 0) {
        journal.remove(StateRecord.DirectoryNode.key(nodeId));
        directory.nodes.remove(node);
      }
      if (directory.nodes.isEmpty()) {
        directories.remove(inode);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether the kernel may cache a directory's attributes or one of its entries; notes it if so.
   */
  public boolean admitsCaching(InodeId inode) {
    lock.lock();
    try {
      KernelDirectory directory = directories.get(inode);
      if (directory == null) {
        return true;
      }
      if (directory.isSplit() || directory.nodes.getFirst().isMoving()) {
        return false;
      }
      directory.cachedUntilNanos = nanoClock.getAsLong() + cachedNanos;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** The node IDs under which the kernel may know any inode, the newest first; at least one. */
  public List<Long> of(InodeId inode) {
    lock.lock();
    try {
      KernelDirectory directory = directories.get(inode);
      return directory == null
          ? List.of(ids.node(inode))
          : directory.nodes.stream().map(node -> node.id).toList();
    } finally {
      lock.unlock();
    }
  }

  /** Sends a notification to every node of an inode; returns whether the kernel knew any. */
  public boolean notifyEach(InodeId inode, LongPredicate notification) {
    boolean isKnown = false;
    for (long node : of(inode)) {
      isKnown |= notification.test(node);
    }
    return isKnown;
  }

  @GuardedBy("lock")
  private Node moveOrSplit(InodeId inode, Node node, long parent, int thread) {
    long now = nanoClock.getAsLong();
    Attempt before = attempts.get(thread);
    boolean isRetry = before != null && before.untilNanos - now > 0;
    // The kernel refuses to move a dentry below itself with ELOOP, and does not retry.
    Node alias = isRetry || isWithin(parent, node) ? split(inode, node, parent) : null;
    if (alias == null) {
      node.moveTo(parent);
      remember(thread, new Attempt(node.id, parent, now + RETRY_NANOS));
      return node;
    }
    if (before != null && before.node != NodeIds.NONE) {
      remember(thread, new Attempt(NodeIds.NONE, parent, now + LAST_ATTEMPT_NANOS));
    }
    return alias;
  }

  @GuardedBy("lock")
  private KernelDirectory tracked(InodeId inode, long firstNode, long parent) {
    KernelDirectory directory = directories.get(inode);
    if (directory == null) {
      directory = new KernelDirectory(nanoClock.getAsLong());
      Node _ = directory.add(firstNode, parent);
      directories.put(inode, directory);
    }
    return directory;
  }

  @GuardedBy("lock")
  private @Nullable Node find(long nodeId) {
    KernelDirectory directory = directories.get(ids.inode(nodeId));
    return directory == null ? null : directory.withId(nodeId);
  }

  @GuardedBy("lock")
  private boolean isWithin(long nodeId, Node ancestor) {
    Node at = find(nodeId);
    for (int depth = 0; at != null && depth < DEPTH_MAX; depth++) {
      if (at.id == ancestor.id) {
        return true;
      }
      at = find(at.parent);
    }
    return false;
  }

  /** Adds a node in the parent, in place of one that stays behind; null if no ID is left. */
  @GuardedBy("lock")
  private @Nullable Node split(InodeId inode, Node stuck, long parent) {
    KernelDirectory directory = tracked(inode, stuck.id, parent);
    for (int index = 0; index < NODES_PER_DIRECTORY_MAX; index++) {
      long id = ids.node(inode, index);
      if (id != NodeIds.NONE && directory.withId(id) == null) {
        if (stuck.parent == parent) {
          stuck.settle(stuck.formerParent);
        }
        Node alias = directory.add(id, parent);
        directory.nodes.forEach(
            node -> journal.put(new StateRecord.DirectoryNode(node.id, node.parent)));
        return alias;
      }
    }
    return null;
  }

  @GuardedBy("lock")
  private void remember(int thread, Attempt attempt) {
    if (attempts.size() >= ATTEMPTS_MAX) {
      long now = nanoClock.getAsLong();
      attempts.values().removeIf(old -> old.untilNanos - now <= 0);
    }
    if (attempts.size() < ATTEMPTS_MAX || attempts.containsKey(thread)) {
      attempts.put(thread, attempt);
    }
  }
}
