package io.distfs.mount.direct;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.libc.LibC;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/** Stops the workers from reading requests, which then queue in the kernel. Thread-safe. */
final class RequestGate {
  /** A real-time signal that neither the JVM nor its libraries use. */
  private static final int SIGNAL = 40;

  /** Also keeps a thread from ending while it is signalled. */
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Set<Pass> passes = new HashSet<>();

  private volatile CompletableFuture<Void> opened = new CompletableFuture<>();

  private enum Activity {
    IDLE,
    READING,
    WORKING
  }

  /** One worker's way through the gate. */
  final class Pass implements AutoCloseable {
    private final long thread = LibC.PTHREAD_SELF.tryCall();
    private volatile Activity activity = Activity.IDLE;

    /** Announces the read before it looks at the gate, so that one side notices the other. */
    void beginRead() {
      activity = Activity.READING;
      while (!opened.isDone()) {
        activity = Activity.IDLE;
        opened.join();
        activity = Activity.READING;
      }
    }

    void beginWork() {
      activity = Activity.WORKING;
    }

    void end() {
      activity = Activity.IDLE;
    }

    @Override
    public void close() {
      lock.lock();
      try {
        passes.remove(this);
      } finally {
        lock.unlock();
      }
    }
  }

  /** For the calling platform thread. */
  Pass register() {
    lock.lock();
    try {
      Pass pass = new Pass();
      passes.add(pass);
      return pass;
    } finally {
      lock.unlock();
    }
  }

  /** A new gate is shut. */
  void open() {
    opened.complete(null);
  }

  void shut() {
    installHandler();
    if (opened.isDone()) {
      opened = new CompletableFuture<>();
    }
  }

  /**
   * Ends the reads in progress with EINTR, and returns whether all workers are idle. A signal may
   * come just before its read, so this is repeated.
   */
  boolean drain() {
    lock.lock();
    try {
      passes.stream()
          .filter(pass -> pass.activity == Activity.READING)
          .forEach(pass -> LibC.PTHREAD_KILL.tryCall(pass.thread, SIGNAL));
      return passes.stream().allMatch(pass -> pass.activity == Activity.IDLE);
    } finally {
      lock.unlock();
    }
  }

  /**
   * The JVM's handlers restart system calls. Any harmless C function will do as one that does not.
   */
  private static void installHandler() {
    long _ = LibC.SIGNAL.tryCall(SIGNAL, LibC.GETPID.address());
    LibC.SIGINTERRUPT.call(SIGNAL, 1);
  }
}
