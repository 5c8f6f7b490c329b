package io.distfs.mount.assembly;

import io.distfs.mount.adapter.AdapterKind;
import io.distfs.mount.config.MountKeys;
import io.distfs.mount.config.MountSettings;
import io.distfs.mount.point.Unmounter;
import io.distfs.mount.state.ProcessIdentity;
import io.distfs.shared.inspect.WriteMode;
import io.distfs.shared.libc.KernelRelease;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a mount writes behind. By default it does only if sync(2) and umount(2) wait for
 * the daemon, and unsent changes outlive both the daemon and the job that made them. See
 * docs/internals/decisions/write-mode.md. Immutable.
 */
record WriteModeRule(MountSettings settings, Host host, boolean hasKeeper) {
  /**
   * Where the daemon runs.
   *
   * @param isInContainer whether it is killed when the first process of a PID namespace exits
   * @param kernel as {@code uname -r} prints it
   */
  record Host(boolean isRoot, boolean isInContainer, String kernel) {
    /** The kernel gives it the fixed inode number PROC_PID_INIT_INO. */
    private static final String INITIAL_PID_NAMESPACE = "pid:[4026531836]";

    static Host current() {
      return new Host(
          Unmounter.isRoot(),
          !ProcessIdentity.namespace().equals(INITIAL_PID_NAMESPACE),
          System.getProperty("os.version"));
    }

    /** Since Linux commit d3906d8f3cee. No INIT flag announces it. */
    boolean sendsSyncfsToFuseblk() {
      return KernelRelease.isAtLeast(kernel, 6, 18);
    }
  }

  /**
   * On older kernels fuseblk holds only umount(2), and a frozen container would hold every sync(2)
   * on its host. Only write-behind is worth either.
   */
  boolean prefersBlockDevice() {
    return host.isRoot()
        && isDirect()
        && !settings.options().avoidsBlockDevice()
        && ((host.sendsSyncfsToFuseblk() && !host.isInContainer()) || configured().orElse(false));
  }

  /**
   * The mode of a mount.
   *
   * @param isFuseblk whether it is mounted on a loop device
   * @param isOlder whether version 0.4.0 has mounted it, which wrote behind by default
   */
  WriteMode mode(boolean isFuseblk, boolean isOlder) {
    if (settings.options().isSynchronous()) {
      return new WriteMode(false, "mounted with -o sync or dirsync");
    }
    if (!configured().orElse(true)) {
      return new WriteMode(false, "configured");
    }
    String obstacle = obstacle(isFuseblk);
    if (obstacle == null) {
      return new WriteMode(true, "sync waits, and the mount has a keeper");
    }
    if (configured().isPresent()) {
      return new WriteMode(true, "configured, although " + obstacle);
    }
    return isOlder
        ? new WriteMode(true, "kept from version 0.4.0, although " + obstacle)
        : new WriteMode(false, obstacle);
  }

  /** Why write-behind is unsafe; null if it is safe. */
  private @Nullable String obstacle(boolean isFuseblk) {
    if (!host.isRoot()) {
      return "only root's mounts can hold sync";
    }
    if (!isDirect()) {
      return "the jnr adapter cannot hold sync";
    }
    if (host.isInContainer()) {
      return "the daemon ends with its PID namespace";
    }
    if (!host.sendsSyncfsToFuseblk()) {
      return "Linux before 6.18 does not pass sync to the mount";
    }
    if (!hasKeeper) {
      return "the mount has no keeper";
    }
    // FUSE_HAS_SYNCFS does not replace it: umount(2) waits only for fuseblk.
    return isFuseblk ? null : "the mount has no loop device";
  }

  private boolean isDirect() {
    return settings.config().get(MountKeys.ADAPTER) == AdapterKind.DIRECT;
  }

  private Optional<Boolean> configured() {
    return settings.config().get(MountKeys.WRITE_BEHIND);
  }
}
