package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.READ_IN;
import static io.distfs.mount.direct.KernelStructs.WRITE_IN;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.call.BeforeWait;
import io.distfs.mount.adapter.FailedLookups;
import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.NodeIds;
import io.distfs.mount.adapter.RequestPriority;
import io.distfs.mount.pagecache.IoRequest;
import io.distfs.shared.error.Errno;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that take the kernel's requests. Platform threads, because a read of /dev/fuse pins
 * its carrier. They end when the filesystem is unmounted, by anybody: then the kernel wakes every
 * reader with ENODEV. Thread-safe.
 */
final class Workers {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  /**
   * How many read at once. With more, an INTERRUPT could overtake its lock request, or a lock
   * request an earlier RELEASE.
   */
  private static final int LEADERS = 1;

  /**
   * How many workers may wait, unless the setting is higher. Each takes 2 MiB. One more keeps
   * reading, and passes requests to {@link OverflowRequests}.
   */
  private static final int WAITING_MAX = 64;

  /**
   * While workers become free this often, the mount is busy and not stalled, and needs no overflow.
   */
  private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /** Shorter reads and writes take less time than waking another worker. */
  private static final int LONG_REQUEST_BYTES = 64 << 10;

  private static final long READ_SIZE = at(READ_IN, "size");
  private static final long WRITE_SIZE = at(WRITE_IN, "size");

  private final Device device;
  private final Dispatch dispatch;
  private final Leadership leadership = new Leadership(LEADERS);
  private final RequestGate gate = new RequestGate();
  private final int threadCount;
  private final int threadsMax;
  private final OverflowRequests overflow;
  private final DeferredRequests deferred;
  private final AtomicInteger threads;
  private final AtomicInteger started = new AtomicInteger();
  private final CountDownLatch ended = new CountDownLatch(1);

  /** One permit for each long request that may be in progress beside the leader's. */
  private final Semaphore spareCores;

  private volatile boolean failed;
  private volatile boolean stopped;

  /** Carries out one request and answers it. */
  @FunctionalInterface
  interface Dispatch {
    void handle(Exchange exchange);
  }

  /**
   * How many workers there are.
   *
   * @param busyMax how many of them may work without having blocked
   */
  record Counts(int threads, int busyMax) {}

  Workers(Device device, NodeIds nodes, Dispatch dispatch, KilledCallers killed, Counts counts) {
    this.device = device;

    this.dispatch = dispatch;

    this.threadCount = counts.threads();
    this.threadsMax = Math.max(WAITING_MAX, threadCount) + 1;
    this.overflow =
        new OverflowRequests(killed, (exchange, slot) -> serve(exchange, slot, dispatch));
    this.deferred =
        new DeferredRequests(arena -> new Exchange(device, nodes, arena), killed, Workers::guard);
    this.spareCores = new Semaphore(Math.min(counts.busyMax(), threadCount) - 1);
    this.threads = new AtomicInteger(threadCount);
  }

  RequestGate gate() {
    return gate;
  }

  /** As {@link RequestGate#drain}, and also for the requests that have left their workers. */
  boolean drain() {
    return gate.drain() && overflow.isIdle() && deferred.isIdle();
  }

  /** They read once the {@link #gate} is open. */
  void start() {
    for (int i = 0; i < threadCount; i++) {
      startOne();
    }
  }

  private void startOne() {
    Thread _ =
        Thread.ofPlatform().daemon().name("fuse-" + started.getAndIncrement()).start(this::run);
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

  /** One more, if there may be: every worker waits for something. */
  private void reinforce() {
    if (threads.getAndUpdate(now -> now < threadsMax ? now + 1 : now) >= threadsMax) {
      return;
    }
    try {
      startOne();
    } catch (OutOfMemoryError e) { // how the JVM says that the system gives it no thread
      int _ = threads.decrementAndGet();
      LOG.warn("all workers are blocked, and no thread can be started: {}", e.getMessage());
    }
  }

  /** Memory for a worker's requests; null for one more than are wanted, where there is none. */
  private DeferredRequests.@Nullable Context context() {
    try {
      return deferred.newContext();
    } catch (OutOfMemoryError e) {
      if (!isOneTooMany()) {
        throw e;
      }
      LOG.warn("no memory for one more worker: {}", e.getMessage());
      return null;
    }
  }

  /** Whether there is a worker more than are wanted; it counts no more then, and has to end. */
  private boolean isOneTooMany() {
    int now = threads.get();
    return now > threadCount && threads.compareAndSet(now, now - 1);
  }

  private void run() {
    boolean spare = false;
    try (RequestGate.Pass pass = gate.register()) {
      DeferredRequests.Context first = context();
      spare = first == null || new Worker(first, pass).runAndClose();
    } catch (RuntimeException | Error e) {
      failed = true;
      LOG.error("a worker failed unexpectedly; stopping the mount", e);
    } finally {

      if (!spare) {
        leadership.end(); // this one ends with the mount, or with an error that ends it
        stopped = true;
        if (threads.decrementAndGet() == 0) {
          overflow.awaitIdle();
          deferred.awaitIdle();
          ended.countDown();
        }
      }
    }
  }

  /** One thread's part. Confined to it. */
  private final class Worker implements Dispatch {
    private final Supplier<IoRequest.@Nullable Deferral> deferral = this::defer;
    private final Leadership.Follower follower = new Leadership.Follower();
    private final RequestGate.Pass pass;
    private DeferredRequests.Context context;
    private boolean leading;

    Worker(DeferredRequests.Context context, RequestGate.Pass pass) {
      this.pass = pass;
      this.context = context;
    }

    /** True if it ends because there are enough others, false if the mount does. */
    boolean runAndClose() {
      try {
        return run();
      } finally {
        context.close();
      }
    }

    private boolean run() {
      RequestPriority.takeForThread();
      BeforeWait.run(this::handLeadOn);
      while (true) {
        if (!leading) {
          switch (leadership.acquire(follower, IDLE_NANOS_MAX)) {
            case LEADS -> leading = true;
            case OVER -> {
              return false;
            }
            case IDLE -> {
              deferred.trim();
              if (isOneTooMany()) {
                if (!leadership.isVacant()) {
                  return true;
                }
                int _ = threads.incrementAndGet(); // who began to wait just now counted on it
              }
              continue;
            }
          }
        }
        pass.beginRead();
        Exchange exchange = context.exchange;
        int received = exchange.receive();
        if (received >= 0) {
          pass.beginWork();
          if (!mustKeepReading() || !overflow.tryServe(exchange)) {
            serveOrDefer();
          }
          pass.end();
        } else if (!isTransient(-received)) {
          if (-received != Errno.ENODEV.number()) {
            failed = true;
            LOG.error(
                "reading requests failed: {}; stopping the mount", Errno.of(-received).words());
          }
          return false;
        }
      }
    }

    private void serveOrDefer() {
      DeferredRequests.Context served = context;
      served.exchange.deferWith(deferral);
      begin(served.exchange, served.slot, this);
      if (served.equals(context)) {
        served.slot.end();
      }
    }

    private IoRequest.@Nullable Deferral defer() {
      DeferredRequests.Context next = deferred.acquireReplacement();
      if (next == null) {
        return null;
      }
      DeferredRequests.Context served = context;
      context = next;
      return deferred.defer(served);
    }

    private void handLeadOn() {
      if (leading) {
        boolean taken = leadership.release();
        leading = false; // now: two that lead do no harm, a mount that nobody leads stands still
        if (!taken) {
          reinforce();
        }
      }
    }

    /** Whether the request could leave the device without a reader. */
    private boolean mustKeepReading() {
      return threads.get() >= threadsMax
          && mayWait(context.exchange.opcode())
          && !leadership.awaitFollower(PROGRESS_NANOS);
    }

    @Override
    public void handle(Exchange exchange) {
      boolean hasSpareCore = isLong(exchange) && spareCores.tryAcquire();
      try {
        if (hasSpareCore && device.hasRequest()) {
          handLeadOn();
        }
        dispatch.handle(exchange);
      } finally {
        if (hasSpareCore) {
          spareCores.release();
        }
      }
    }
  }

  private static void serve(Exchange exchange, KilledCallers.Slot slot, Dispatch dispatch) {
    begin(exchange, slot, dispatch);
    slot.end();
  }

  private static void begin(Exchange exchange, KilledCallers.Slot slot, Dispatch dispatch) {
    slot.begin(exchange.unique(), exchange.pid(), asks(exchange.opcode()));
    slot.bindToThread();
    guard(exchange, () -> dispatch.handle(exchange));
  }

  private static void guard(Exchange exchange, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      // The top of a request: going further would leave the caller waiting and end the mount for
      // all, for what may pass (a thread that cannot be started) or concern one request only.
      boolean asksForName = exchange.opcode() == Opcodes.LOOKUP;
      Errno errno = asksForName ? FailedLookups.UNJUDGED : Errno.EIO;
      LOG.error("request {} failed unexpectedly; the caller gets {}", exchange.opcode(), errno, e);
      exchange.errorUnlessAnswered(errno);
    }
  }

  private static boolean mayWait(int opcode) {
    return opcode != Opcodes.INTERRUPT
        && opcode != Opcodes.FORGET
        && opcode != Opcodes.BATCH_FORGET;
  }

  /** These may block at any time, so no later request relies on their order. */
  private static boolean isLong(Exchange exchange) {
    return switch (exchange.opcode()) {
      case Opcodes.READ -> exchange.intAt(READ_SIZE) >= LONG_REQUEST_BYTES;
      case Opcodes.WRITE -> exchange.intAt(WRITE_SIZE) >= LONG_REQUEST_BYTES;
      case Opcodes.READDIR, Opcodes.READDIRPLUS -> true;
      default -> false;
    };
  }

  private static KilledCallers.Asks asks(int opcode) {
    return switch (opcode) {
      case Opcodes.LOOKUP -> KilledCallers.Asks.FOR_A_NAME;
      case Opcodes.FLUSH -> KilledCallers.Asks.TO_CLOSE;
      default -> KilledCallers.Asks.ELSE;
    };
  }

  /** ENOENT: the request was interrupted before it could be read. */
  private static boolean isTransient(int errno) {
    return errno == Errno.EINTR.number()
        || errno == Errno.EAGAIN.number()
        || errno == Errno.ENOENT.number();
  }
}
