package io.distfs.mount.assembly;

import io.distfs.mount.point.LoopDevice;
import io.distfs.mount.point.Unmounter;
import io.distfs.shared.mount.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far ahead the kernel reads on a mount. At its default of 128 KiB a sequential reader has
 * never more than one request in flight, and no request is larger than that.
 */
final class KernelReadahead {
  private static final Logger LOG = LoggerFactory.getLogger(KernelReadahead.class);

  /** Eight requests of libfuse 2. */
  static final int KIBIBYTES_JNR = 1024;

  /** Four requests of the direct adapter. */
  static final int KIBIBYTES_DIRECT = 4096;

  private KernelReadahead() {}

  /** Raises it; only the superuser may, others go without. */
  static void raise(Path point, int kibibytes) {
    if (!Unmounter.isRoot()) {
      return;
    }
    try {
      String device =
          MountTable.deviceOn(point).orElseThrow(() -> new NoSuchFileException(point.toString()));
      String name = LoopDevice.isBehind(device) ? device + "-fuseblk" : device;
      Path file = Path.of("/sys/class/bdi", name, "read_ahead_kb");
      Files.writeString(file, Integer.toString(kibibytes));
    } catch (IOException e) {
      // As in every container, whose /sys is read-only.
      LOG.info("the kernel's readahead stays at its default: {}", e.toString());
    }
  }
}
