package io.distfs.mount.command;

import io.distfs.mount.option.MountOptions;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Mount options that an older kernel accepts without giving their guarantee. */
final class KernelWarnings {
  private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})");

  /** Since Linux commit d3906d8f3cee, fuseblk mounts get FUSE_SYNCFS. No INIT flag announces it. */
  private static final int[] SYNCFS_SINCE = {6, 18};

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

  private static boolean sendsSyncfs(String release) {
    Matcher numbers = VERSION.matcher(release);
    if (!numbers.lookingAt()) {
      return false;
    }
    int[] version = {Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2))};
    return Arrays.compare(version, SYNCFS_SINCE) >= 0;
  }
}
