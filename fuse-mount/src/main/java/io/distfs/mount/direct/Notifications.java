package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.NOTIFY_INVAL_ENTRY_OUT;
import static io.distfs.mount.direct.KernelStructs.NOTIFY_INVAL_INODE_OUT;
import static io.distfs.mount.direct.KernelStructs.NOTIFY_PRUNE_OUT;
import static io.distfs.mount.direct.KernelStructs.OUT_HEADER;
import static io.distfs.mount.direct.KernelStructs.at;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.client.call.Waiting;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.NotificationPool;
import io.distfs.mount.pagecache.KernelCache;
import io.distfs.mount.pagecache.SizeNotification;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint.Entry;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes the notifications to the kernel. Thread-safe.
 *
 * <p>Those about names are sent by a thread of their own, since they wait for a directory's lock,
 * whose holder may wait for the caller. Another worker takes the requests meanwhile.
 */
final class Notifications implements KernelCache, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);

  /** Longer than a change usually takes that holds a directory's lock. */
  private static final Duration SENT_MAX = Duration.ofSeconds(60);

  private static final long LENGTH = at(OUT_HEADER, "len");
  private static final long ERROR = at(OUT_HEADER, "error");
  private static final long INODE = at(NOTIFY_INVAL_INODE_OUT, "ino");
  private static final long OFFSET = at(NOTIFY_INVAL_INODE_OUT, "off");
  private static final long RANGE = at(NOTIFY_INVAL_INODE_OUT, "len");

  private static final long PARENT = at(NOTIFY_INVAL_ENTRY_OUT, "parent");
  private static final long NAME_BYTES = at(NOTIFY_INVAL_ENTRY_OUT, "namelen");
  private static final long FLAGS = at(NOTIFY_INVAL_ENTRY_OUT, "flags");

  /** FUSE_EXPIRE_ONLY. */
  private static final int EXPIRE_ONLY = 1;

  private static final long PRUNED = at(NOTIFY_PRUNE_OUT, "count");

  private final Device device;
  private final DirectoryNodes nodes;
  private final boolean expires;
  private final AtomicInteger invalidations = new AtomicInteger();

  private final ExecutorService threads = NotificationPool.create("fuse-notify");

  /**
   * Over the device.
   *
   * @param expires whether the kernel can expire a name without dropping it
   */
  Notifications(Device device, DirectoryNodes nodes, boolean expires) {
    this.device = device;
    this.nodes = nodes;
    this.expires = expires;
  }

  /**
   * Which inodes the kernel knows, after it has dropped those it only remembers.
   *
   * @param unremembered of these it remembers none, whether it can be told to drop them or not
   */
  Set<InodeId> known(List<InodeId> inodes, Set<InodeId> unremembered) {
    return Waiting.on(
        CompletableFuture.supplyAsync(
            () -> {
              boolean prunes = prune(inodes);
              return inodes.stream()
                  .filter(inode -> prunes || unremembered.contains(inode))
                  .filter(inode -> invalidate(inode, ATTRIBUTES_ONLY, TO_THE_END))
                  .collect(Collectors.toSet());
            },
            threads),
        SENT_MAX,
        "asking the kernel about " + inodes.size() + " inodes");
  }

  /** False on kernels before Linux 6.18, which do not know the message. */
  private boolean prune(List<InodeId> inodes) {
    List<Long> pruned = inodes.stream().flatMap(inode -> nodes.of(inode).stream()).toList();
    long first = OUT_HEADER.byteSize() + NOTIFY_PRUNE_OUT.byteSize();
    long bytes = first + (long) pruned.size() * Long.BYTES;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(bytes, Long.BYTES);
      message.set(JAVA_INT, LENGTH, (int) bytes);
      message.set(JAVA_INT, ERROR, Opcodes.NOTIFY_PRUNE);
      message.set(JAVA_INT, OUT_HEADER.byteSize() + PRUNED, pruned.size());
      long at = first;
      for (long node : pruned) {
        message.set(JAVA_LONG, at, node);
        at += Long.BYTES;
      }
      return device.write(message, bytes) == 0;
    }
  }

  /**
   * {@inheritDoc} It waits for every change under way in the folder. Older kernels would drop the
   * name instead, and unmount what is mounted below.
   */
  @Override
  public void expire(InodeId parent, FileName name) {
    if (expires) {
      var _ =
          Waiting.on(
              expireSoon(List.of(new Entry(parent, name)), _ -> {}),
              SENT_MAX,
              "expiring '" + name + "' in inode " + parent);
    }
  }

  @Override
  public boolean canExpire() {
    return expires;
  }

  @Override
  public Set<Entry> expireWithin(List<Entry> entries, Duration limit) {
    Set<Entry> expired = ConcurrentHashMap.newKeySet();
    try {
      Waiting.upTo(expireSoon(entries, expired::add), limit);
    } catch (FsException e) {
      LOG.debug("dentries are left to their timeout: {}", e.getMessage());
    }
    return Set.copyOf(expired);
  }

  private CompletableFuture<Void> expireSoon(List<Entry> entries, Consumer<Entry> onExpired) {
    try {
      return CompletableFuture.runAsync(
          () -> entries.stream().filter(this::sendExpiry).forEach(onExpired), threads);
    } catch (RejectedExecutionException e) {
      LOG.debug("the mount is ending", e);
      return CompletableFuture.completedFuture(null);
    }
  }

  private boolean sendExpiry(Entry entry) {
    return nodes.of(entry.directory()).stream()
        .allMatch(node -> sendExpiry(node, entry.name().bytes()));
  }

  @Override
  public void close() {
    threads.shutdown();
  }

  /** False if the kernel may still use the dentry. In the message the name ends with a NUL. */
  private boolean sendExpiry(long parent, byte[] name) {
    long first = OUT_HEADER.byteSize() + NOTIFY_INVAL_ENTRY_OUT.byteSize();
    long bytes = first + name.length + 1;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(bytes, Long.BYTES);
      message.set(JAVA_INT, LENGTH, (int) bytes);
      message.set(JAVA_INT, ERROR, Opcodes.NOTIFY_INVAL_ENTRY);
      message.set(JAVA_LONG, OUT_HEADER.byteSize() + PARENT, parent);
      message.set(JAVA_INT, OUT_HEADER.byteSize() + NAME_BYTES, name.length);
      message.set(JAVA_INT, OUT_HEADER.byteSize() + FLAGS, EXPIRE_ONLY);
      MemorySegment.copy(name, 0, message, JAVA_BYTE, first, name.length);
      int refused = device.write(message, bytes);
      if (isUnexpected(refused)) {
        LOG.warn(
            "a dentry in inode {} was not expired: {}",
            nodes.ids().inode(parent),
            Errno.of(refused).words());
      }
      return refused == 0 || refused == Errno.ENOENT.number();
    }
  }

  @Override
  public boolean invalidate(InodeId inode, long offset, long length) {
    return notifyEach(inode, node -> invalidate(node, offset, length));
  }

  @Override
  public boolean raiseSize(InodeId inode, long size) {
    return notifyEach(inode, node -> SizeNotification.send(device.descriptor(), node, size));
  }

  private boolean notifyEach(InodeId inode, LongPredicate notification) {
    invalidations.incrementAndGet();
    try {
      return nodes.notifyEach(inode, notification);
    } finally {
      invalidations.decrementAndGet();
    }
  }

  /** Whether no invalidation waits in the kernel. */
  boolean isIdle() {
    return invalidations.get() == 0;
  }

  private boolean invalidate(long node, long offset, long length) {
    long bytes = OUT_HEADER.byteSize() + NOTIFY_INVAL_INODE_OUT.byteSize();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(bytes, Long.BYTES);
      message.set(JAVA_INT, LENGTH, (int) bytes);
      message.set(JAVA_INT, ERROR, Opcodes.NOTIFY_INVAL_INODE);
      message.set(JAVA_LONG, OUT_HEADER.byteSize() + INODE, node);
      message.set(JAVA_LONG, OUT_HEADER.byteSize() + OFFSET, offset);
      message.set(JAVA_LONG, OUT_HEADER.byteSize() + RANGE, length);
      int refused = device.write(message, bytes);
      if (isUnexpected(refused)) {
        LOG.warn(
            "inode {} was not invalidated: {}", nodes.ids().inode(node), Errno.of(refused).words());
      }
      return refused == 0;
    }
  }

  /** ENOENT: the kernel does not know the inode. EBADF: the mount has ended. */
  private static boolean isUnexpected(int errno) {
    return errno != 0 && errno != Errno.ENOENT.number() && errno != Errno.EBADF.number();
  }
}
