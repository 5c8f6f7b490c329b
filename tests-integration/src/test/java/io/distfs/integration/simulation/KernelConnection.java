package io.distfs.integration.simulation;

import io.distfs.client.call.Waiting;
import io.distfs.client.vfs.InvalidationListener;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.adapter.NodeIds;
import io.distfs.mount.pagecache.Beliefs;
import io.distfs.mount.pagecache.KernelCache;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.mount.pagecache.PageCallers;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The FUSE connection between a simulated page cache and the product's {@link KernelFiles}. A
 * request takes a while to reach its worker, and a response to wake its caller.
 */
final class KernelConnection implements KernelCache, PageCallers {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Of a delay, as a power of two in microseconds: 16 ms. */
  private static final int DELAY_BITS_MAX = 14;

  final Vfs vfs;
  final Linux linux;
  final KernelFiles files;
  final InvalidationListener listener;
  final RandomGenerator random = Scheduler.current().random();

  /** The threads that are in a page fault. */
  final Set<Integer> faulting = new HashSet<>();

  /** Where the threads sleep that read pages. */
  final Map<Integer, Sleep> sleeping = new HashMap<>();

  /** Of the threads that are applying a response. */
  final Map<Integer, State> states = new HashMap<>();

  /** What delays a thread between the steps in which it applies a response. */
  final Map<Integer, Runnable> preemptions = new HashMap<>();

  private final Beliefs beliefs;
  private final Map<InodeId, KernelInode> inodes = new HashMap<>();
  private long handles;

  /** The attributes in a response. */
  record Told(long size, long validNanos) {}

  KernelConnection(Vfs vfs, Linux linux) {
    this.vfs = vfs;
    this.linux = linux;
    var settings =
        new FuseSettings(
            "/mnt",
            "simulated",
            List.of(),
            1,
            TIMEOUT,
            TIMEOUT,
            false,
            false,
            new NodeIds(InodeId.ROOT));
    this.files =
        new KernelFiles(
            vfs,
            settings,
            new KernelFiles.Kernel(
                this, this, Scheduler.current().newThreadPerTaskExecutor(), linux.mapsUncached));
    this.listener = files.listener();
    this.beliefs = files.beliefs(new DirectoryNodes(settings));
  }

  boolean knows(InodeId inode) {
    return inodes.containsKey(inode);
  }

  KernelInode inode(InodeId id) {
    return inodes.computeIfAbsent(id, KernelInode::new);
  }

  long nextHandle() {
    return ++handles;
  }

  Told told(int thread, Attributes attributes) {
    return new Told(attributes.size(), beliefs.attributeNanos(thread, attributes));
  }

  /** Sends a request. Its worker completes the response, unless it throws. */
  <T> CompletableFuture<T> send(Consumer<CompletableFuture<T>> worker) {
    CompletableFuture<T> response = new CompletableFuture<>();
    Thread _ =
        Scheduler.current()
            .start(
                ThreadKind.PLATFORM,
                "fuse",
                () -> {
                  delay();
                  try {
                    worker.accept(response);
                  } catch (FsException e) {
                    response.completeExceptionally(e);
                  }
                });
    return response;
  }

  /** Sends a request and sleeps until its response. */
  <T> T call(Consumer<CompletableFuture<T>> worker) {
    return await(send(worker));
  }

  <T> T await(CompletableFuture<T> response) {
    try {
      return response.join();
    } catch (CompletionException e) {
      throw Waiting.failure(e);
    } finally {
      delay();
    }
  }

  /** Mostly short. */
  private void delay() {
    int bits = random.nextInt(4) == 0 ? random.nextInt(DELAY_BITS_MAX + 1) : 4;
    Cluster.sleep(Duration.ofNanos(1000 * random.nextLong(1L << bits)));
  }

  /** fuse_update_attributes; false if the kernel has ignored the response. */
  boolean updateAttributes(KernelInode inode, int thread) {
    if (inode.hasValidAttributes()) {
      return true;
    }
    long version = inode.version;
    Told told = call(response -> response.complete(told(thread, vfs.getAttributes(inode.id))));
    boolean isAccepted = inode.acceptsSize(version);
    if (isAccepted) {
      takeSize(inode, thread, told);
    }
    return isAccepted;
  }

  void takeSize(KernelInode inode, int thread, Told told) {
    try {
      inode.takeSize(told.size, told.validNanos, () -> preempt(thread));
    } finally {
      states.remove(thread);
    }
  }

  /** Afterwards only the lock of a page delays the thread. */
  void preempt(int thread) {
    states.put(thread, State.RUNNABLE);
    preemptions.getOrDefault(thread, () -> {}).run();
    states.put(thread, State.BLOCKED);
  }

  @Override
  public Progress progressOf(int thread) {
    State otherwise = sleepOf(thread) == Sleep.ON_A_PAGE ? State.BLOCKED : State.IDLE;
    return new Progress(states.getOrDefault(thread, otherwise), 0);
  }

  @Override
  public boolean isAtRest(int thread) {
    return progressOf(thread).state() == State.IDLE;
  }

  @Override
  public boolean invalidate(InodeId id, long offset, long length) {
    KernelInode inode = inode(id);
    RunLog.note(() -> "the kernel invalidates " + length + " bytes at " + offset + " of " + id);
    inode.changed(0);
    if (offset != ATTRIBUTES_ONLY) {
      inode.invalidatePages(offset, length == TO_THE_END ? KernelInode.END : offset + length);
    }
    return true;
  }

  @Override
  public boolean raiseSize(InodeId id, long size) {
    KernelInode inode = inode(id);
    RunLog.note(() -> "the kernel raises " + id + " from " + inode.size + " to " + size);
    if (size > inode.size) {
      inode.changed(size);
    }
    inode.grab(size - 1).unlock();
    return true;
  }

  @Override
  public boolean mayBeFaulting(int thread, InodeId inode) {
    return faulting.contains(thread);
  }

  @Override
  public Sleep sleepOf(int thread) {
    return sleeping.getOrDefault(thread, Sleep.UNKNOWN);
  }

  /** No caller is killed. */
  @Override
  public Watch watch(long unique, int thread) {
    return new Watch() {
      @Override
      public boolean isAbandoned() {
        return false;
      }

      @Override
      public void close() {}
    };
  }
}
