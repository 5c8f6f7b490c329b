package io.distfs.client.nio;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock.Kind;
import io.distfs.shared.fs.FileLock.Mode;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.io.IOException;
import java.nio.channels.FileLock;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The record locks of one channel, which all clients of the cluster see. Thread-safe; blocks. */
final class ChannelLocks {
  private static final int PROCESS = (int) ProcessHandle.current().pid();

  private final DistfsChannel channel;
  private final Descriptor descriptor;
  private final LockTable table;
  private final long owner;

  /** An interrupt ends a wait, and closing the channel must not interrupt the caller. */
  private final Set<Thread> waiters = ConcurrentHashMap.newKeySet();

  ChannelLocks(DistfsChannel channel, Descriptor descriptor, LockTable table) {
    this.channel = channel;
    this.descriptor = descriptor;
    this.table = table;
    owner = table.newOwner();
  }

  long owner() {
    return owner;
  }

  /** Null if another client has a conflicting lock, and the caller does not wait. */
  @Nullable FileLock acquire(long position, long size, boolean isShared, boolean waits) {
    Held lock =
        new Held(position, size == 0 ? Long.MAX_VALUE - Math.max(0, position) : size, isShared);
    table.add(descriptor.inode(), lock);
    io.distfs.shared.fs.FileLock wish = lock.as(isShared ? Mode.SHARED : Mode.EXCLUSIVE);
    try {
      if (waits) {
        await(wish);
      } else {
        descriptor.lock(wish, false);
      }
      return lock;
    } catch (FsException e) {
      table.remove(descriptor.inode(), lock::equals);
      if (waits || e.errno() != Errno.EAGAIN) {
        throw e;
      }
      return null;
    }
  }

  private void await(io.distfs.shared.fs.FileLock wish) {
    CompletableFuture<Void> granted = new CompletableFuture<>();
    Thread waiter =
        Scheduler.current()
            .newThread(
                ThreadKind.VIRTUAL,
                "distfs-lock-wait",
                () -> {
                  try {
                    descriptor.lock(wish, true);
                    granted.complete(null);
                  } catch (RuntimeException | Error e) {
                    granted.completeExceptionally(e);
                  }
                });
    waiter.start();
    waiters.add(waiter);
    if (!channel.isOpen()) {
      waiter.interrupt();
    }
    try {
      Void _ = Futures.join(granted);
    } finally {
      waiters.remove(waiter);
    }
  }

  void endWaits() {
    waiters.forEach(Thread::interrupt);
  }

  /** After the descriptor has released them all. */
  void closed() {
    table.remove(descriptor.inode(), lock -> channel.equals(lock.channel()));
  }

  private final class Held extends FileLock {
    private final AtomicBoolean isReleased = new AtomicBoolean();

    Held(long position, long size, boolean isShared) {
      super(channel, position, size, isShared);
    }

    io.distfs.shared.fs.FileLock as(Mode mode) {
      long end = position() + size();
      return new io.distfs.shared.fs.FileLock(
          Kind.RECORD, mode, position(), end == Long.MAX_VALUE ? end : end - 1, owner, PROCESS);
    }

    /** False also once the lock was lost with the session. */
    @Override
    public boolean isValid() {
      return !isReleased.get() && channel.isOpen() && !descriptor.hasLostLocks();
    }

    /** After a failure the lock is still held, and the call can be repeated. */
    @Override
    public void release() throws IOException {
      channel.uninterruptibly(
          () -> {
            if (!isReleased.get() && !descriptor.hasLostLocks()) {
              descriptor.lock(as(Mode.UNLOCK), false);
            }
            isReleased.set(true);
            table.remove(descriptor.inode(), this::equals);
          });
    }
  }
}
