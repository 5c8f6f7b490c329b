package io.distfs.mount.takeover;

import io.distfs.mount.point.ChildProcess;
import io.distfs.mount.point.KillWatch;
import io.distfs.mount.state.MountState;
import io.distfs.mount.state.RecordedSettings;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.DescriptorSocket;
import io.distfs.shared.libc.FileDescriptors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * How this process was started: its arguments, and the descriptors of sd_listen_fds(3).
 * Thread-safe.
 */
public final class Invocation {
  /** The option that makes a process a successor. */
  public static final String TAKE_OVER = "--take-over";

  private static final String PREDECESSOR = "predecessor";

  /** The variable in which a watchdog gives its successor its {@link KillWatch.Restarts}. */
  private static final String WATCHDOG = "DISTFS_KEEPER";

  private final List<String> arguments;
  private final Map<String, Integer> passed = new HashMap<>();
  private final @Nullable MessageChannel predecessor;

  /** Takes over the passed descriptors, so that no child inherits them. */
  public Invocation(List<String> arguments) {
    this.arguments = List.copyOf(arguments);
    if (Long.toString(ProcessHandle.current().pid()).equals(System.getenv("LISTEN_PID"))) {
      int descriptor = ChildProcess.FIRST_DESCRIPTOR;
      for (String name :
          Objects.requireNonNullElse(System.getenv("LISTEN_FDNAMES"), "").split(":", -1)) {
        if (name.equals(PREDECESSOR) || Descriptors.NAMES.contains(name)) {
          passed.put(name, FileDescriptors.duplicate(descriptor));
          FileDescriptors.close(descriptor);
        }
        descriptor++;
      }
    }
    Integer socket = passed.get(PREDECESSOR);
    predecessor =
        socket == null ? null : new MessageChannel(new DescriptorSocket(socket), "the daemon");
  }

  /** The script that has started this JVM; null if none has. */
  public static @Nullable String launcher() {
    return System.getProperty("distfs.launcher");
  }

  /** Whether a daemon or a keeper has passed it a mount. No user waits for it then. */
  public boolean isSuccessor() {
    return !passed.isEmpty();
  }

  /** Whether a dead daemon's watchdog has started it, and waits for its ready line. */
  public boolean isByWatchdog() {
    return isSuccessor() && System.getenv(WATCHDOG) != null;
  }

  /** Whether a watchdog has started it only to fill in until the supervisor starts a daemon. */
  boolean isInterim() {
    return isByWatchdog() && !KillWatch.Restarts.ALWAYS.name().equals(System.getenv(WATCHDOG));
  }

  /** Whether all processes of its container or systemd service end when this one does. */
  boolean isMainProcess() {
    long pid = ProcessHandle.current().pid();
    return pid == 1 || Long.toString(pid).equals(System.getenv("SYSTEMD_EXEC_PID"));
  }

  /** Passes the cause of a failed start to the daemon that has started this process, if one has. */
  public void reportFailure(String cause) {
    if (predecessor != null) {
      predecessor.sendIfConnected(Message.refusal(cause));
    }
  }

  /** What the dead daemon ran with, if its keeper has started this process; otherwise null. */
  public @Nullable RecordedSettings recordedSettings() {
    Descriptors kept = descriptors();
    try {
      return kept == null ? null : MountState.open(kept.state()).settings();
    } catch (FsException e) {
      LoggerFactory.getLogger(Invocation.class)
          .warn("the recorded settings are unreadable; using the files: {}", e.detail());
      return null;
    }
  }

  /** Tells the watchdog, if one has started this process, that no further attempt can succeed. */
  void reportEnd() {
    if (isByWatchdog()) {
      System.out.println("distfs-mount-has-ended");
    }
  }

  /** Tells that watchdog that this process is not stuck, however long it takes from now on. */
  void reportFlush() {
    if (isByWatchdog()) {
      System.out.println("distfs-mount-is-flushing");
    }
  }

  /** Whether it is to continue the mount, if one exists. */
  public boolean takesOver() {
    return arguments.contains(TAKE_OVER);
  }

  @Nullable MessageChannel predecessor() {
    return predecessor;
  }

  @Nullable Descriptors descriptors() {
    Integer device = passed.get(Descriptors.NAMES.get(0));
    Integer state = passed.get(Descriptors.NAMES.get(1));
    return device == null || state == null ? null : new Descriptors(device, state);
  }

  List<String> successorCommand(String launcher) {
    return Stream.concat(
            takesOver() ? Stream.of(launcher) : Stream.of(launcher, TAKE_OVER), arguments.stream())
        .toList();
  }

  /** Starts a successor in this process's cgroup, with its user and limits. */
  ChildProcess spawnSuccessor(String launcher, DescriptorSocket toDaemon, boolean inForeground) {
    // In the background, nothing reads the daemon's standard output any more.
    return ChildProcess.bash(
        """
    export LISTEN_PID=$$ LISTEN_FDS=1 LISTEN_FDNAMES=%s
    unset DISTFS_KEEPER
    exec "$@" </dev/null %s
    """
            .formatted(PREDECESSOR, inForeground ? "" : "&>/dev/null"),
        successorCommand(launcher),
        List.of(toDaemon.descriptor()),
        List.of());
  }
}
