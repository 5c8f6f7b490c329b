package io.distfs.mount.adapter;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the kernel's requests answered before work that nobody waits for: uploads, the JVM's
 * compilers, servers on this machine. A program stands still for each answer, and would else stand
 * in line for a processor twice. It takes CAP_SYS_NICE or RLIMIT_NICE; a mount that has neither
 * goes without. See sched(7). Stateless.
 */
public final class RequestPriority {
  private static final Logger LOG = LoggerFactory.getLogger(RequestPriority.class);

  /** Nine times the share of an ordinary thread. */
  private static final int NICE = -10;

  /** SCHED_RESET_ON_FORK: the threads that one starts do not inherit its priority. */
  private static final int RESET_ON_FORK = 0x40000000;

  private static final int PRIO_PROCESS = 0;
  private static final int CALLER = 0;
  private static final int PID = (int) ProcessHandle.current().pid();
  private static final Path AUTOGROUP = ProcessFiles.own("autogroup");

  private static final String COMPILER_NAME = "C2 Compiler";

  private RequestPriority() {}

  /** For the calling thread, counted from the niceness that the mount was started with. */
  public static void takeForThread() {
    try (Arena arena = Arena.ofConfined()) {
      int policy = LibC.SCHED_GETSCHEDULER.call(CALLER) | RESET_ON_FORK;
      LibC.SCHED_SETSCHEDULER.call(CALLER, policy, arena.allocate(JAVA_INT));
      addNiceness(CALLER, NICE);
    } catch (FsException e) {
      LOG.debug("requests have the usual priority: {}", e.getMessage());
    }
  }

  /**
   * For the process: most kernels share processors between sessions first, whatever the niceness of
   * their threads. Not in a session of somebody else's, such as the shell that has started it.
   */
  public static void takeForSession() {
    if (LibC.GETSID.call(CALLER) != PID) {
      return;
    }
    try {
      Files.writeString(AUTOGROUP, Integer.toString(NICE));
    } catch (IOException e) {
      LOG.debug("the mount's session has the usual priority: {}", e.toString());
    }
  }

  /**
   * Has the JVM's optimising compiler give way, which would else have the session's share: what it
   * compiles runs already, and on a young mount it takes as much time as all requests together.
   */
  public static void takeFromCompiler() {
    try {
      ProcessFiles.SELF.threads().stream()
          .filter(RequestPriority::isCompiler)
          .forEach(RequestPriority::lower);
    } catch (IOException e) {
      LOG.debug("the compiler has the usual priority: {}", e.toString());
    }
  }

  private static boolean isCompiler(ProcessFiles thread) {
    try {
      return thread.name().startsWith(COMPILER_NAME);
    } catch (IOException e) {
      LOG.debug("a thread has ended meanwhile: {}", e.toString());
      return false;
    }
  }

  private static void lower(ProcessFiles thread) {
    try {
      addNiceness(thread.id(), -NICE);
    } catch (FsException e) {
      LOG.debug("thread {} has the usual priority: {}", thread.id(), e.getMessage());
    }
  }

  private static void addNiceness(int thread, int change) {
    LibC.SETPRIORITY.call(PRIO_PROCESS, thread, LibC.GETPRIORITY.call(PRIO_PROCESS, PID) + change);
  }
}
