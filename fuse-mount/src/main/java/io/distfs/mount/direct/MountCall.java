package io.distfs.mount.direct;

import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.adapter.SecurityLabels;
import io.distfs.mount.point.LoopDevice;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.libc.RawFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Mounting by mount(2), for the superuser.
 *
 * @param loop the device for type fuseblk; null for type fuse
 */
record MountCall(@Nullable LoopDevice loop) implements Mounter {
  /** MS_ flags of sys/mount.h. */
  private static final Map<String, Long> FLAGS =
      Map.of(
          "ro", 1L,
          "nosuid", 2L,
          "nodev", 4L,
          "noexec", 8L,
          "sync", 16L,
          "dirsync", 128L,
          "nosymfollow", 256L,
          "noatime", 1024L,
          "nodiratime", 2048L,
          "strictatime", 1L << 24);

  @Override
  public Device mount(FuseSettings settings) {
    Mounter.refuseUnsupported(settings);
    Device device = Device.open();
    boolean mounted = false;
    try {
      String data = data(settings.options(), device);
      if (loop != null) {
        String blockData = data + ",blksize=" + RawFile.pageBytes();
        LoopDevice.holdMountNamespace();
        loop.mountAs(settings.source(), () -> call(settings, LoopDevice.TYPE, blockData));
      } else {
        call(settings, "fuse." + FuseSettings.SUBTYPE, data);
      }
      mounted = true;
      return device;
    } finally {
      if (!mounted) {
        device.close();
      }
    }
  }

  private static void call(FuseSettings settings, String type, String data) {
    long result =
        LibC.MOUNT.tryCall(
            settings.source(), settings.mountPoint(), type, flags(settings.options()), data);
    if (result < 0) {
      Errno errno = LibC.errno(result);
      throw new FsException(
          errno,
          "mount of "
              + settings.source()
              + " on "
              + settings.mountPoint()
              + " with options "
              + String.join(",", settings.options())
              + ": "
              + errno.words()
              + MissingRight.forMounting(errno));
    }
  }

  private static long flags(List<String> options) {
    long flags = 0;
    for (String option : options) {
      flags |= FLAGS.getOrDefault(option, 0L);
    }
    return flags;
  }

  /** What fuse's own mount options are: see Documentation/filesystems/fuse of the kernel. */
  private static String data(List<String> options, Device device) {
    List<String> words = new ArrayList<>();
    words.add("fd=" + device.descriptor());
    words.add("rootmode=40000");
    words.add("user_id=0");
    words.add("group_id=0");
    words.add(Mounter.REQUEST_LIMIT);
    if (options.contains("default_permissions")) {
      words.add("default_permissions");
    }
    if (options.contains("allow_other") || options.contains("allow_root")) {
      words.add("allow_other");
    }
    options.stream().filter(SecurityLabels::areSetBy).forEach(words::add);
    return String.join(",", words);
  }
}
