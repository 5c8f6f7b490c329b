package io.distfs.mount.takeover;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.mount.point.MountPoint;
import io.distfs.mount.state.MountState;
import io.distfs.shared.mount.LocalMount;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The successor's side of a take-over or a recovery. Confined to the main thread. */
public sealed interface Predecessor permits LivePredecessor, DeadPredecessor {
  /**
   * The running daemon of the mount point, else what a keeper holds of one.
   *
   * @return null if there is nothing to continue, and the caller is to mount
   */
  static @Nullable Predecessor find(Path point, EndedMounts ended, Duration wait) {
    Supervision supervision = ended.supervision();
    MessageChannel parent = supervision.invocation().predecessor();
    if (parent != null) {
      return LivePredecessor.greet(parent, wait);
    }
    Descriptors passed = supervision.invocation().descriptors();
    if (passed != null) {
      Predecessor dead = DeadPredecessor.of(passed, ended);
      if (dead == null) {
        throw new NotTakenOverException(point + " was unmounted");
      }
      return dead;
    }
    LocalMount mount = RunningDaemon.mountAt(point);
    MessageChannel daemon = mount == null ? null : RunningDaemon.connect(mount);
    if (daemon != null) {
      return LivePredecessor.greet(daemon, wait);
    }
    Descriptors kept = supervision.fetchKept();
    Predecessor dead = kept == null ? null : DeadPredecessor.of(kept, ended);
    if (kept != null && dead != null) {
      if (mount != null && mount.device().equals(dead.state().identity().device())) {
        return dead;
      }
      // Only bind mounts are left of it, and the caller counts on this path.
      ended.finish(kept, dead.state());
    }
    return awaitDaemon(point, wait);
  }

  /** A supervisor restarts a killed daemon while that one's keeper is starting a successor too. */
  private static @Nullable Predecessor awaitDaemon(Path point, Duration wait) {
    Deadline deadline = Deadline.in(ClientClock.system(), wait);
    while (true) {
      MountPoint.removeDead(point);
      LocalMount mount = RunningDaemon.mountAt(point);
      if (mount == null) {
        return null;
      }
      MessageChannel daemon = RunningDaemon.connect(mount);
      if (daemon != null) {
        return LivePredecessor.greet(daemon, wait);
      }
      if (deadline.passed()) {
        throw RunningDaemon.absent(mount);
      }
      Waiting.pause(RunningDaemon.POLL_INTERVAL);
    }
  }

  /** The descriptor of the FUSE device. */
  int device();

  MountState state();

  /**
   * Makes this process the owner, with all handles rebuilt. After an FsException the predecessor is
   * as it was.
   */
  ResumableClient.Reopened succeed(TransferableMount mount);

  /** Returns when its ports and sockets are free, or should be. */
  default void awaitRelease() {}

  /** This process serves, and has published its process ID. */
  default void confirm(int openFiles) {}
}
