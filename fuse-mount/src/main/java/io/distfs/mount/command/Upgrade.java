package io.distfs.mount.command;

import io.distfs.mount.point.Unmounter;
import io.distfs.mount.takeover.Invocation;
import io.distfs.mount.takeover.NotTakenOverException;
import io.distfs.mount.takeover.RunningDaemon;
import io.distfs.shared.ClassArchive;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.mount.LocalMount;
import io.distfs.shared.mount.MountTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** {@code distfs-mount --upgrade}. Each method returns the exit status. */
record Upgrade(Duration limit) {
  int one(Path point) {
    LocalMount mount = RunningDaemon.mountAt(point);
    if (mount == null) {
      throw new FsException(
          Errno.ENOENT,
          point
              + " is not a DistFS mount point; 'findmnt -t fuse.distfs,fuseblk.distfs' lists them");
    }
    return upgrade(point, mount);
  }

  /** One after the other, since each needs the memory of a second daemon. */
  int all() {
    int status = ExitCodes.OK;
    Set<String> devices = new HashSet<>();
    for (Path point : mountPoints()) {
      LocalMount mount = RunningDaemon.mountAt(point);
      if (mount != null
          && (Unmounter.isRoot() || mount.owner() == Accounts.own())
          && devices.add(mount.device())) {
        status = Math.max(status, upgrade(point, mount));
      }
    }
    return status;
  }

  private static List<Path> mountPoints() {
    try {
      return MountTable.read().all().stream()
          .filter(MountTable.Mounted::isOurs)
          .map(mounted -> Path.of(MountTable.decoded(mounted.point())))
          .toList();
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "the mount table cannot be read: " + Reasons.of(e), e);
    }
  }

  private int upgrade(Path point, LocalMount mount) {
    String launcher = Invocation.launcher();
    if (launcher == null) {
      throw new FsException(Errno.EINVAL, "--upgrade must be run through the distfs-mount script");
    }
    try {
      System.out.println(
          Printable.of(point + ": " + RunningDaemon.upgrade(mount, launcher, limit)));
      ClassArchive.keep();
      return ExitCodes.OK;
    } catch (NotTakenOverException e) {
      System.err.println(
          Printable.of("distfs-mount: " + point + " was not taken over: " + e.getMessage()));
      return ExitCodes.NOT_TAKEN_OVER;
    } catch (FsException e) {
      System.err.println(Printable.of("distfs-mount: " + point + ": " + e.detail()));
      return ExitCodes.of(e);
    }
  }
}
