package io.distfs.mount.command;

import io.distfs.mount.option.MountOptions;
import io.distfs.shared.libc.KernelRelease;
import java.util.Optional;

/** Mount options that an older kernel accepts without giving their guarantee. */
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

  /** Since Linux commit d3906d8f3cee, fuseblk mounts get FUSE_SYNCFS. No INIT flag announces it. */
  private static boolean sendsSyncfs(String release) {
    return KernelRelease.isAtLeast(release, 6, 18);
  }
}
