package io.distfs.mount.jnr;

import io.distfs.client.call.BeforeWait;
import io.distfs.client.trace.CallTrace;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.RequestPriority;
import io.distfs.mount.monitor.CallMonitor;
import io.distfs.shared.error.Errno;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the kernel's requests and has libfuse carry them out, on Java threads: an upcall on a
 * thread that libfuse made would first attach it to the JVM and detach it after, a thread started
 * and ended for each request. This is what {@code fuse_session_loop_mt} does, on threads of our
 * own.
 *
 * <p>Platform threads, because a read of /dev/fuse pins its carrier. They end when the filesystem
 * is unmounted, by anybody: then the kernel wakes every reader with ENODEV.
 */
final class SessionLoop {
  private static final Logger LOG = LoggerFactory.getLogger(SessionLoop.class);
  private static final long PAGE_BYTES = 4096;

  /**
   * Most threads, whatever the setting says. More are made when all wait, for servers mostly: else
   * nobody would read of interrupts, nor what memory can answer.
   */
  private static final int THREADS_MAX = 64;

  private final Session session;
  private final KilledCallers killed;
  private final CallMonitor calls;
  private final LockThreads locks;
  private final int threadCount;
  private final AtomicInteger threads;
  private final AtomicInteger started = new AtomicInteger();

  /** Threads whose request waits for something. */
  private final AtomicInteger waiting = new AtomicInteger();

  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean failed;
  private volatile boolean stopped;

  /**
   * What the workers use.
   *
   * @param address of libfuse's session
   * @param channel address of libfuse's channel
   * @param keptAlive whose native memory libfuse points to
   */
  record Session(
      LibFuse fuse, long address, long channel, DirectoryNodes nodes, List<Object> keptAlive) {}

  SessionLoop(
      Session session,
      LockThreads locks,
      KilledCallers killed,
      CallMonitor calls,
      int threadCount) {
    this.session = session;
    this.locks = locks;
    this.killed = killed;
    this.calls = calls;
    this.threadCount = threadCount;
    this.threads = new AtomicInteger(threadCount);
  }

  void start() {
    for (int i = 0; i < threadCount; i++) {
      startOne();
    }
  }

  private void startOne() {
    Thread _ =
        Thread.ofPlatform().daemon().name("fuse-" + started.getAndIncrement()).start(this::run);
  }

  private void startOneMore() {
    try {
      startOne();
    } catch (OutOfMemoryError e) { // how the JVM says that the system gives it no thread
      int _ = threads.decrementAndGet();
      LOG.warn("all workers are blocked, and no thread can be started: {}", e.getMessage());
    }
  }

  /** Waits until the filesystem is unmounted and every request answered; false on timeout. */
  boolean awaitEnd(Duration atMost) throws InterruptedException {
    return ended.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
  }

  boolean hasStopped() {
    return stopped;
  }

  /** Whether a worker ended for another reason than the unmount, and the mount with it. */
  boolean hasFailed() {
    return failed;
  }

  private void run() {
    try (Arena arena = Arena.ofConfined()) {
      serve(arena, killed.slot());
    } catch (RuntimeException | Error e) {
      failed = true;
      LOG.error("a worker failed unexpectedly; stopping the mount", e);
      session.fuse().fuse_session_exit(session.address());
    } finally {
      killed.close(); // the mount is ending: every worker is about to
      locks.close();
      stopped = true;
      if (threads.decrementAndGet() == 0) {
        ended.countDown();
      }
      Reference.reachabilityFence(session.keptAlive());
    }
  }

  /** Whether the request of one thread waits. Confined to it. */
  private final class Waiter {
    private boolean waits;

    void begins() {
      if (!waits) {
        waits = true;
        int now = threads.get();
        if (waiting.incrementAndGet() >= now
            && now < THREADS_MAX
            && threads.compareAndSet(now, now + 1)) {
          startOneMore();
        }
      }
    }

    void ends() {
      if (waits) {
        waits = false;
        int _ = waiting.decrementAndGet();
      }
    }
  }

  private void serve(Arena arena, KilledCallers.Slot slot) {
    RequestPriority.takeForThread();
    Waiter waiter = new Waiter();
    BeforeWait.run(waiter::begins);
    LibFuse fuse = session.fuse();
    long bytes = fuse.fuse_chan_bufsize(session.channel());
    long buffer = arena.allocate(bytes, PAGE_BYTES).address();
    long channelPointer = arena.allocate(Long.BYTES, Long.BYTES).address();
    while (fuse.fuse_session_exited(session.address()) == 0) {
      Memory.putLong(channelPointer, session.channel());
      int received = fuse.fuse_chan_recv(channelPointer, buffer, bytes);
      if (received > 0) {
        process(buffer, received, slot);
        waiter.ends();
      } else if (received == 0 || !isTransient(-received)) {
        end(received);
      }
    }
  }

  private void process(long request, int bytes, KilledCallers.Slot slot) {
    if (RequestHeader.isInterrupt(request)) {
      killed.interrupted(RequestHeader.interrupted(request));
      locks.interrupted(RequestHeader.interrupted(request));
    }
    CurrentRequest.begin(request);
    session.nodes().requested(RequestHeader.pid(request), RequestHeader.node(request));
    RequestHeader.passOnForgets(request, bytes, session.nodes());
    RequestHeader.translateNodes(request, session.nodes().ids());
    long unique = RequestHeader.unique(request);
    calls.begin(
        RequestHeader.opcode(request), RequestHeader.pid(request), RequestHeader.node(request));
    slot.begin(unique, RequestHeader.pid(request), RequestHeader.asks(request));
    slot.bindToThread();
    try {
      session.fuse().fuse_session_process(session.address(), request, bytes, session.channel());
    } finally {
      slot.end();
      CallTrace.end();
    }
  }

  private void end(int received) {
    if (received < 0) {
      failed = true;
      LOG.error("reading requests failed: {}; stopping the mount", Errno.of(-received).words());
    }
    session.fuse().fuse_session_exit(session.address());
  }

  private static boolean isTransient(int errno) {
    return errno == Errno.EINTR.number() || errno == Errno.EAGAIN.number();
  }
}
