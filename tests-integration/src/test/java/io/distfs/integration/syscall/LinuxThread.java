package io.distfs.integration.syscall;

import io.distfs.shared.libc.LibC;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A thread of this process, whose calls go to Linux: {@code syscall(2)}. */
public final class LinuxThread implements CallingThread {
  private static final int ARGUMENTS = 6;
  private static final int LIMIT_SECONDS = 10;

  /** A real-time signal nobody else uses. */
  private static final int SIGNAL = 45;

  /** As the kernel numbers it; 0 before it has begun. */
  private volatile long id;

  @Override
  public void begun() {
    id = raw(SystemCall.GETTID);
  }

  @Override
  public CallingThread begin() {
    return new LinuxThread();
  }

  @Override
  public long call(@Nullable User user, SystemCall call, long... arguments) {
    return user == null ? raw(call, arguments) : user.call(call, arguments);
  }

  /** The result of a system call made as this process, or its negative error number. */
  static long raw(SystemCall call, long... arguments) {
    long[] a = java.util.Arrays.copyOf(arguments, ARGUMENTS);
    return LibC.SYSCALL.tryCall(call.number(), a[0], a[1], a[2], a[3], a[4], a[5]);
  }

  // The kernel shows the number of the call a sleeping thread is in, or "running".
  @Override
  public boolean waitsForLock() {
    try {
      String call = Files.readString(Path.of("/proc/self/task/" + id + "/syscall"));
      return call.startsWith(SystemCall.FLOCK.number() + " ")
          || call.startsWith(SystemCall.FCNTL.number() + " ");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void interrupt() {
    Handler.install();
    raw(SystemCall.TGKILL, raw(SystemCall.GETPID), id, SIGNAL);
  }

  // Java's idea of a thread ends a little before the kernel's, whose end is what closes files.
  @Override
  public void end() {
    Path task = Path.of("/proc/self/task/" + id);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    while (Files.exists(task)) {
      if (System.nanoTime() > end) {
        throw new AssertionError("thread " + id + " did not end");
      }
      Thread.onSpinWait();
    }
  }

  /** The handler that makes the signal interrupt: abs(3), which does nothing to anybody. */
  private static final class Handler {
    static {
      set();
    }

    private Handler() {}

    static void install() {
      // done by loading this class, once
    }

    private static void set() {
      if (LibC.SIGNAL.tryCall(SIGNAL, LibC.GETPID.address()) < 0) {
        throw new AssertionError("cannot handle signal " + SIGNAL);
      }
      LibC.SIGINTERRUPT.call(SIGNAL, 1);
    }
  }
}
