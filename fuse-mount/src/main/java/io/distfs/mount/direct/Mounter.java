package io.distfs.mount.direct;

import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.point.LoopDevice;
import io.distfs.mount.point.Unmounter;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import org.jspecify.annotations.Nullable;

/** Mounts, and gives back the device the kernel's requests come from. */
interface Mounter {
  /**
   * Where pages are larger than 4 KiB the kernel would ask for more than an answer has room for,
   * and take a short one for the end of the file.
   */
  String REQUEST_LIMIT = "max_read=" + Negotiation.REQUEST_BYTES_MAX;

  /** FsException with what stood in the way. */
  Device mount(FuseSettings settings);

  /** The way that this user has: the system call for root, else the setuid tool fusermount3. */
  static Mounter forThisUser(@Nullable LoopDevice loop) {
    return Unmounter.isRoot() ? new MountCall(loop) : new Fusermount();
  }

  /** What only libfuse's tools can do. */
  static void refuseUnsupported(FuseSettings settings) {
    if (settings.options().contains("auto_unmount")) {
      throw new FsException(
          Errno.EINVAL,
          "auto_unmount needs libfuse: mount with --adapter jnr, or without it (a mount whose"
              + " process is gone is removed by the next one)");
    }
  }
}
