package io.distfs.mount.direct;

import io.distfs.shared.error.Errno;

/**
 * What a process needs to mount and may lack, as most containers do, in words that name the option
 * which gives it. The options are those of docker, podman and compose files. Stateless.
 */
final class MissingRight {
  private MissingRight() {}

  /** After {@link Device#PATH} could not be opened. */
  static String forDevice(Errno errno) {
    return switch (errno) {
      case ENOENT, ENODEV, ENXIO ->
          "load the module (modprobe fuse); a container needs the option --device " + Device.PATH;
      case EPERM, EACCES -> "a container needs the option --device " + Device.PATH;
      default -> "see the kernel's log (dmesg)";
    };
  }

  /** After mount(2) was refused; empty if no right is missing. */
  static String forMounting(Errno errno) {
    return switch (errno) {
      case EPERM ->
          "; CAP_SYS_ADMIN is required: run the container with --cap-add SYS_ADMIN (or"
              + " --privileged)";
      case EACCES ->
          "; a security module may forbid it: for AppArmor, run the container with"
              + " --security-opt apparmor=unconfined";
      default -> "";
    };
  }
}
