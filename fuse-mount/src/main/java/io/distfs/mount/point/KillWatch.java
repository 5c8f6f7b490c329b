package io.distfs.mount.point;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Waiting;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.DescriptorSocket;
import io.distfs.shared.libc.LibC;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small process beside the daemon, for the case that the daemon is killed. As a keeper it holds
 * the FUSE device and the mount state, and starts a successor. Thread-safe.
 *
 * <p>A thread that waits in the kernel for a page outlives kill -9, since the response would have
 * to come from its own process. Such a daemon shows itself by its first thread, which is a zombie.
 * A successor frees it; without one the connection is aborted, or all users of the mount would wait
 * for ever.
 *
 * <p>No catchable signal ends it, as a service manager sends the same one to all processes of a
 * mount that still has to save what was written. If it is killed, the daemon replaces it.
 */
public final class KillWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KillWatch.class);
  private static final Duration REPLACEMENT_PAUSE = Duration.ofMillis(200);
  private static final Duration FAILURE_PAUSE = Duration.ofSeconds(30);
  private static final int KILLED = 128 + 9;

  /**
   * Signals to the daemon's process group must not reach it, and ps must not show the mount's
   * arguments twice.
   */
  private static final String LAUNCH =
      """
    exec setsid "$BASH" --norc -c 'exec -a "$0" "$BASH" --norc -s "$1"' "$@" <&3 3>&- >/dev/null
    """;

  private final long daemon;
  private final @Nullable Path abort;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private Plan plan;

  @GuardedBy("lock")
  private @Nullable DescriptorSocket input;

  @GuardedBy("lock")
  private boolean isClosed;

  private volatile int pid;

  /** When it starts a successor. */
  public enum Restarts {
    NEVER,
    /** A supervisor does it otherwise, but waits in vain for the exit of a daemon that is stuck. */
    IF_STUCK,
    ALWAYS
  }

  /**
   * What it does after the daemon's death.
   *
   * @param descriptors the device and the state
   * @param log gets what a successor prints before it serves
   * @param variables overrides of the environment, NAME=VALUE
   */
  public record Plan(
      Restarts restarts,
      List<String> successor,
      List<Integer> descriptors,
      @Nullable Path log,
      List<String> variables) {
    /** It only aborts the connection of a stuck daemon. */
    public static final Plan ABORT =
        new Plan(Restarts.NEVER, List.of(), List.of(), null, List.of());
  }

  private KillWatch(long daemon, @Nullable Path abort, Plan plan) {
    this.daemon = daemon;
    this.abort = abort;
    this.plan = plan;
  }

  /**
   * Watches over this process.
   *
   * @param device the mount's, as {@code major:minor}; null if it is not known
   */
  public static KillWatch of(@Nullable String device, Plan plan) {
    Path abort = null;
    try {
      abort = device == null ? null : FuseConnections.abort(connection(device));
    } catch (IOException e) {
      LOG.info("programs may hang if this mount is killed and has no successor: {}", e.toString());
    }
    return watch(ProcessHandle.current().pid(), abort, plan);
  }

  /** A connection is named by the kernel's internal device number, which has 20 minor bits. */
  static String connection(String device) {
    String[] numbers = device.split(":", 2);
    return Long.toString((Long.parseLong(numbers[0]) << 20) | Long.parseLong(numbers[1]));
  }

  /** Watches over a process; writing to the file aborts its connection. */
  static KillWatch watch(long daemon, @Nullable Path abort, Plan plan) {
    KillWatch watch = new KillWatch(daemon, abort, plan);
    if (abort != null || plan.restarts != Restarts.NEVER) {
      ChildProcess first = watch.start();
      Thread _ =
          Thread.ofPlatform().daemon().name("distfs-keeper").start(() -> watch.supervise(first));
    }
    return watch;
  }

  private void supervise(@Nullable ChildProcess first) {
    for (ChildProcess child = first; ; child = start()) {
      boolean wasKilled = child != null && child.await() == KILLED;
      if (isClosed()) {
        return;
      }
      LOG.warn("the watchdog of this mount is not running; starting another");
      Waiting.pause(wasKilled ? REPLACEMENT_PAUSE : FAILURE_PAUSE);
    }
  }

  private @Nullable ChildProcess start() {
    lock.lock();
    try {
      if (isClosed) {
        return null;
      }
      closeInput();
      DescriptorSocket.Pair sockets = DescriptorSocket.pair(DescriptorSocket.Type.STREAM);
      input = sockets.ours();
      try (DescriptorSocket theirs = sockets.theirs()) {
        String name = plan.restarts == Restarts.ALWAYS ? "distfs-keeper" : "distfs-kill-watch";
        ChildProcess child =
            ChildProcess.bash(
                LAUNCH,
                List.of(name, Long.toString(daemon)),
                Stream.concat(Stream.of(theirs.descriptor()), plan.descriptors.stream()).toList(),
                plan.variables);
        pid = child.pid();
        tell(script(plan));
        return child;
      }
    } catch (IOException | FsException e) {
      LOG.warn("the watchdog of this mount cannot be started: {}", e.getMessage());
      return null;
    } finally {
      lock.unlock();
    }
  }

  private String script(Plan now) throws IOException {
    try (InputStream text =
        Objects.requireNonNull(KillWatch.class.getResourceAsStream("/distfs-keeper.bash"))) {
      return "daemon=%d abort=%s restarts=%s log=%s successor=(%s)%n%s"
          .formatted(
              daemon,
              quoted(Objects.toString(abort, "")),
              now.restarts,
              quoted(Objects.toString(now.log, "")),
              now.successor.stream().map(KillWatch::quoted).collect(Collectors.joining(" ")),
              new String(text.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  @GuardedBy("lock")
  private void tell(String text) {
    try {
      if (input != null) {
        input.send(LibC.bytes(text), List.of());
      }
    } catch (FsException e) {
      LOG.debug("the watchdog has ended by itself", e);
    }
  }

  @GuardedBy("lock")
  private void closeInput() {
    if (input != null) {
      input.close();
      input = null;
    }
  }

  private boolean isClosed() {
    lock.lock();
    try {
      return isClosed;
    } finally {
      lock.unlock();
    }
  }

  /** The process; empty once it has ended. */
  Optional<ProcessHandle> handle() {
    return ProcessHandle.of(pid);
  }

  /** The mount is ending: the keeper closes its descriptors, and starts no successor. */
  public void release() {
    lock.lock();
    try {
      plan = Plan.ABORT;
      tell("release\n");
    } finally {
      lock.unlock();
    }
  }

  /** Ends the process, whatever becomes of the daemon. */
  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      tell("dismiss\n");
      closeInput();
    } finally {
      lock.unlock();
    }
  }
}
