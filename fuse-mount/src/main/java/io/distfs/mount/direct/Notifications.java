package io.distfs.mount.direct;

import static io.distfs.mount.adapter.LeasedKernel.Invalidation.ATTRIBUTES_ONLY;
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
import io.distfs.mount.adapter.LockedPages;
import io.distfs.mount.adapter.NotificationPool;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.LibC;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the kernel to drop what it has cached of an inode. Thread-safe.
 *
 * <p>Sent by a thread of its own: dropping a page waits for whoever has it locked, which may be a
 * read that a worker is to answer; a worker that sent it itself would wait for itself, and not even
 * kill -9 would end that. Who asks waits for the thread, and has another worker take the requests
 * meanwhile. Each has its own: a file whose blocks do not come holds up no other.
 */
final class Notifications implements LockedPages.KernelCache, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);

  /** Longer than a read usually takes that holds a page. */
  private static final Duration SENT_MAX = Duration.ofSeconds(60);

  /** Far longer than a read of what was just written takes. */
  private static final long WRITTEN_MILLIS_MAX = 1000;

  /** From where on pages are dropped; a negative offset keeps them all. */
  private static final long CONTENT_TOO = 0;

  private static final long TO_THE_END = 0;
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
                  .filter(inode -> send(inode, ATTRIBUTES_ONLY, TO_THE_END))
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
      return device.write(LibC.state(arena), message, bytes) == 0;
    }
  }

  /** {@inheritDoc} ETIMEDOUT if the kernel may still have old pages. */
  @Override
  public void drop(InodeId inode, boolean pagesToo) {
    drop(inode, pagesToo ? CONTENT_TOO : ATTRIBUTES_ONLY, TO_THE_END);
  }

  /**
   * Drops the pages that a write has gone past, before it is answered. Not waited for to the end:
   * one may be locked for a read that the kernel holds back until writes are answered. That one
   * will get the new bytes.
   */
  void dropWritten(InodeId inode, long offset, long length) {
    await(
        () ->
            CompletableFuture.supplyAsync(() -> send(inode, offset, length), threads)
                .completeOnTimeout(false, WRITTEN_MILLIS_MAX, TimeUnit.MILLISECONDS),
        "invalidating written pages of inode " + inode);
  }

  /** As {@link #drop(InodeId, boolean)} with the pages of a range only. */
  private void drop(InodeId inode, long offset, long length) {
    sendAndWait(
        () -> {
          boolean _ = send(inode, offset, length);
        },
        "invalidating the kernel's pages of inode " + inode);
  }

  /**
   * {@inheritDoc} It waits for every change under way in the folder. Older kernels would drop the
   * name instead, and unmount what is mounted below.
   */
  @Override
  public void expire(InodeId parent, FileName name) {
    if (expires) {
      sendAndWait(
          () -> nodes.of(parent).forEach(node -> sendExpiry(node, name.bytes())),
          "expiring '" + name + "' in inode " + parent);
    }
  }

  private void sendAndWait(Runnable message, String what) {
    await(() -> CompletableFuture.runAsync(message, threads), what);
  }

  private void await(Supplier<CompletableFuture<?>> sent, String what) {
    try {
      var _ = Waiting.on(sent.get(), SENT_MAX, what);
    } catch (RejectedExecutionException e) {
      LOG.debug("the mount is ending", e);
    }
  }

  /**
   * {@inheritDoc} Or of one that is being opened. May be called by a worker: no page is waited for,
   * and an inode that somebody opens or has open is not on its way out.
   */
  @Override
  public void attributesChanged(InodeId inode) {
    boolean _ = send(inode, ATTRIBUTES_ONLY, TO_THE_END);
  }

  @Override
  public void close() {
    threads.shutdown();
  }

  /** The name ends with a NUL. */
  private void sendExpiry(long parent, byte[] name) {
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
      int refused = device.write(LibC.state(arena), message, bytes);
      if (refused != 0 && refused != Errno.ENOENT.number()) {
        LOG.warn(
            "a dentry in inode {} was not expired: {}",
            nodes.ids().inode(parent),
            Errno.of(refused).words());
      }
    }
  }

  /** False if the kernel does not know the inode. */
  boolean send(InodeId inode, long offset, long length) {
    invalidations.incrementAndGet();
    try {
      return nodes.notifyEach(inode, node -> invalidate(node, offset, length));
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
      int refused = device.write(LibC.state(arena), message, bytes);
      if (refused != 0 && refused != Errno.ENOENT.number()) {
        LOG.warn(
            "inode {} was not invalidated: {}", nodes.ids().inode(node), Errno.of(refused).words());
      }
      return refused == 0;
    }
  }
}
