package io.distfs.mount.takeover;

import io.distfs.mount.config.KeeperChoice;
import io.distfs.mount.config.MountKeys;
import io.distfs.mount.config.MountSettings;
import io.distfs.mount.point.ChildProcess;
import io.distfs.mount.point.KillWatch;
import io.distfs.mount.state.ProcessIdentity;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.DescriptorSocket;
import io.distfs.shared.systemd.ServiceManager;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who starts the next daemon of this mount, and who holds its descriptors until then. Immutable.
 */
public final class Supervision {
  private final Invocation invocation;
  private final boolean inForeground;
  private final @Nullable Path log;
  private final KeeperChoice keeper;
  private final Path point;
  private final ServiceManager manager = ServiceManager.ofEnvironment();
  private final @Nullable DescriptorStore store;

  /** For this process, with its log file if it has one. */
  public Supervision(
      Invocation invocation, MountSettings settings, boolean inForeground, @Nullable Path log) {
    this.invocation = invocation;
    this.inForeground = inForeground;
    this.log = log;
    this.point = settings.mountPoint();
    // The kernel would serve the entries of lost files for an hour.
    this.keeper =
        settings.config().get(MountKeys.UNSHARED)
            ? KeeperChoice.OFF
            : settings.config().get(MountKeys.KEEPER);
    Path socket = keeper.socket();
    String systemd = manager.socket();
    if (socket != null) {
      store = new SocketStore(socket, settings.mountPoint());
    } else {
      store =
          keeper.isOn() && inForeground && systemd != null && invocation.takesOver()
              ? new SystemdStore(systemd)
              : null;
    }
  }

  public Invocation invocation() {
    return invocation;
  }

  /** Whether another process holds the descriptors of a transferable mount if this one dies. */
  public boolean hasKeeper() {
    return store != null || startsSuccessors();
  }

  /** Whether the watchdog is the keeper. */
  private boolean startsSuccessors() {
    return keeper.isOn()
        && store == null
        && Invocation.launcher() != null
        && !(inForeground && (invocation.isInterim() || invocation.isMainProcess()));
  }

  @Nullable DescriptorStore store() {
    return store;
  }

  /** What a separate keeper holds for the mount point; null if nothing. */
  @Nullable Descriptors fetchKept() {
    return store instanceof SocketStore separate ? separate.fetch() : null;
  }

  /** A daemon that a watchdog has started only fills in until the supervisor starts its own. */
  boolean leavesOnSignal() {
    return keeper.socket() != null || (inForeground && invocation.isInterim());
  }

  /** Kubernetes would restart a daemon that exits, and that one would take the mount back. */
  boolean idlesAfterTakeOver() {
    return keeper.socket() != null && inForeground && !invocation.isByWatchdog();
  }

  KillWatch.Plan watchPlan(Descriptors descriptors) {
    String launcher = Invocation.launcher();
    if (launcher == null || !(hasKeeper() || invocation.isInterim())) {
      return KillWatch.Plan.ABORT;
    }
    return new KillWatch.Plan(
        startsSuccessors() ? KillWatch.Restarts.ALWAYS : KillWatch.Restarts.IF_STUCK,
        invocation.successorCommand(launcher),
        descriptors.list(),
        log == null || log.startsWith(point) ? null : log,
        List.of("PATH=" + pathOutsideMount()));
  }

  private String pathOutsideMount() {
    return Stream.of(System.getenv().getOrDefault("PATH", "/usr/bin:/bin").split(":", -1))
        .filter(directory -> !Path.of(directory).startsWith(point))
        .collect(Collectors.joining(":"));
  }

  ChildProcess spawnSuccessor(String launcher, DescriptorSocket toDaemon) {
    boolean isDetached = invocation.isSuccessor() && startsSuccessors();
    if (inForeground && manager.socket() == null && !isDetached) {
      throw new FsException(
          Errno.EBUSY,
          "the daemon runs with --foreground, and its supervisor would see it exit; have the supervisor start 'distfs-mount --take-over' instead");
    }
    return invocation.spawnSuccessor(launcher, toDaemon, inForeground);
  }

  /** A successor that this process has spawned is the daemon now. */
  void replacedBy(ProcessIdentity successor) {
    if (inForeground) {
      manager.mainProcess(successor.pid());
    }
  }
}
