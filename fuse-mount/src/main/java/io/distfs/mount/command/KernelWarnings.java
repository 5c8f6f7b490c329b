package io.distfs.mount.command;

import io.distfs.mount.option.MountOptions;
import io.distfs.shared.libc.KernelRelease;
import io.distfs.shared.mount.RequestTimeouts;
import java.util.Optional;

/** Where the kernel's version or settings weaken a guarantee of the mount. */
final class KernelWarnings {
  private KernelWarnings() {}

  /** The warning for these options on a kernel release, as {@code uname -r} prints it. */
  static Optional<String> of(MountOptions options, String release) {
    if (!options.forFuse().contains("blkdev") || sendsSyncfs(release)) {
      return Optional.empty();
    }
    return Optional.of(
        "-o blkdev makes sync and syncfs wait only from Linux 6.18, and this is "
            + release
            + "; use 'sync MOUNTPOINT' to make writes durable");
  }

  /**
   * The warning for a mount that has a request timeout. The kernel does not reveal it, so after a
   * take-over this assumes that the sysctls are as they were at the first daemon's start.
   *
   * @param isNegotiated false with libfuse 2, and for a mount that version 0.3.0 has made
   */
  static Optional<String> of(RequestTimeouts timeouts, boolean isNegotiated) {
    long limit = timeouts.limitSeconds(isNegotiated);
    if (limit == 0) {
      return Optional.empty();
    }
    long longest = timeouts.limitSeconds(true);
    String alternative =
        longest > limit ? "; or mount again with the direct adapter, for " + longest + " s" : "";
    return Optional.of(
        timeouts.describe(isNegotiated) + "; " + RequestTimeouts.REMEDY + alternative);
  }

  /** Since Linux commit d3906d8f3cee, fuseblk mounts get FUSE_SYNCFS. No INIT flag announces it. */
  private static boolean sendsSyncfs(String release) {
    return KernelRelease.isAtLeast(release, 6, 18);
  }
}
