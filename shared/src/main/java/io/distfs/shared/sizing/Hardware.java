package io.distfs.shared.sizing;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.distfs.shared.runtime.Schedulers;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the resources of this process. A simulation sees the same small machine everywhere, so
 * that a seed replays. Thread-safe.
 */
public final class Hardware {
  /**
   * The memory, in bytes, for which the launcher has set the JVM's limits. Without it the JVM
   * belongs to an application, and DistFS takes as little as it can.
   */
  static final String MEMORY_PROPERTY = "distfs.memory";

  /** {@link Sizes#networkBytesMax}, if the user has limited direct memory. */
  static final String NETWORK_PROPERTY = "distfs.networkMemoryMax";

  private static final Logger LOG = LoggerFactory.getLogger(Hardware.class);
  private static final boolean IS_SIMULATED = Boolean.getBoolean(Schedulers.PROPERTY);
  private static final Sizes SIZES =
      IS_SIMULATED
          ? Sizes.SMALL
          : new Sizes(
              Runtime.getRuntime().availableProcessors(),
              Long.getLong(MEMORY_PROPERTY, Sizes.SMALL.memoryBytes()),
              Long.getLong(NETWORK_PROPERTY, Long.MAX_VALUE));

  private Hardware() {}

  /** The sizes for this process. They follow its cgroup and {@code -XX:ActiveProcessorCount}. */
  public static Sizes sizes() {
    return SIZES;
  }

  /** The JVM's limit on direct memory, which by default is that of its heap. */
  public static long directBytesMax() {
    long given =
        Long.parseLong(
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
    return given > 0 ? given : Runtime.getRuntime().maxMemory();
  }

  /** The limit on open files; 0 if it is unknown. */
  public static long descriptorsMax() {
    return !IS_SIMULATED
            && ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : 0;
  }

  /** The kind of disk that holds an existing file or directory. Never fails. */
  public static DiskKind diskOf(Path path) {
    return IS_SIMULATED ? DiskKind.UNKNOWN : diskOf(path, Path.of("/sys"));
  }

  /** The same, according to the given sysfs. */
  public static DiskKind diskOf(Path path, Path sysfs) {
    try {
      long device = (Long) Files.getAttribute(path, "unix:dev");
      if (major(device) == 0) { // anonymous, as on btrfs: the mount's source may be the disk
        String source = Files.getFileStore(path).name();
        if (source.startsWith("/dev/")) {
          device = (Long) Files.getAttribute(Path.of(source), "unix:rdev");
        }
      }
      return kindOf(device, sysfs);
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("cannot tell the kind of disk under {}: {}", path, e.toString());
      return DiskKind.UNKNOWN;
    }
  }

  static DiskKind kindOf(long device, Path sysfs) throws IOException {
    Path entry = sysfs.resolve("dev/block/" + major(device) + ":" + minor(device));
    Path disk = Files.exists(entry.resolve("partition")) ? entry.resolve("..") : entry;
    return Files.readAllLines(disk.resolve("queue/rotational")).contains("0")
        ? DiskKind.SOLID_STATE
        : DiskKind.ROTATIONAL;
  }

  /** See makedev(3). */
  private static long major(long device) {
    return ((device >>> 8) & 0xfff) | ((device >>> 32) & 0xfffff000L);
  }

  private static long minor(long device) {
    return (device & 0xff) | ((device >>> 12) & 0xffffff00L);
  }
}
