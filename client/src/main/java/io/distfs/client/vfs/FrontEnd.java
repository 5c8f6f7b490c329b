package io.distfs.client.vfs;

import io.distfs.client.call.Waiting;
import io.distfs.client.lease.LeaseKeeper;
import io.distfs.client.namespace.MetadataCache;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Whom the client speaks to unasked, once there is somebody. Thread-safe. */
final class FrontEnd implements LeaseKeeper.FrontEnd, MetadataCache.Subscriber {
  /** What is forgotten of a file may have to wait for servers: others need not wait for that. */
  private static final int FORGOTTEN_AT_ONCE = 64;

  volatile InvalidationListener invalidations = (_, _) -> {};
  volatile NamelessReferences references = (_, _) -> Set.of();
  volatile Supplier<List<InodeId>> openFiles = List::of;
  volatile Predicate<InodeId> isOpen = _ -> false;
  volatile Runnable takeLeases = () -> {};

  /** From now on this one is spoken to. */
  void listen(InvalidationListener listener) {
    invalidations = listener;
    if (listener.takesRecalls()) {
      takeLeases.run();
    }
  }

  @Override
  public void invalidated(InodeId directory, FileName name) {
    invalidations.doubted(directory, name);
  }

  @Override
  public void invalidated(InodeId inode, boolean contentToo) {
    invalidations.doubted(inode, contentToo);
  }

  @Override
  public long forget(InodeId inode) {
    return invalidations.recalled(inode);
  }

  @Override
  public OptionalLong forgetAttributes(InodeId inode) {
    return invalidations.attributesRecalled(inode);
  }

  @Override
  public Set<InodeId> forgetEntries(List<InodeId> inodes) {
    return invalidations.entriesRecalled(inodes);
  }

  @Override
  public void awaitUsers(InodeId inode) {
    invalidations.beforeRecall(inode);
  }

  @Override
  public boolean isOpen(InodeId inode) {
    return isOpen.test(inode);
  }

  @Override
  public void forgetContent() {
    Queue<InodeId> left = new ConcurrentLinkedQueue<>(openFiles.get());
    int threads = Math.min(FORGOTTEN_AT_ONCE, left.size());
    try (ExecutorService each = Scheduler.current().newThreadPerTaskExecutor()) {
      Waiting.until(
          CompletableFuture.allOf(
              IntStream.range(0, threads)
                  .mapToObj(_ -> CompletableFuture.runAsync(() -> forgetAll(left), each))
                  .toArray(CompletableFuture<?>[]::new)));
    }
  }

  private void forgetAll(Queue<InodeId> left) {
    for (InodeId next = left.poll(); next != null; next = left.poll()) {
      long _ = forget(next);
    }
  }
}
