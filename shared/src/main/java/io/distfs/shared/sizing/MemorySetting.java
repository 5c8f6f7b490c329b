package io.distfs.shared.sizing;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigKey;
import io.distfs.shared.config.ConfigType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The key {@code memory}, from which the {@link JvmLimits} derive. */
public final class MemorySetting {
  private static final Logger LOG = LoggerFactory.getLogger(MemorySetting.class);
  private static final long AUTO = 0;

  /** The same key for servers and mounts. */
  public static final ConfigKey<Long> KEY =
      ConfigKey.of(
          "memory",
          ConfigType.orWord("auto", AUTO, ConfigType.bytes(Sizes.SMALL.memoryBytes(), 1L << 40)),
          "auto",
          "Memory from which the limits of the heap, network buffers and metadata caches derive; auto is a quarter of the RAM or cgroup limit, at least 1GiB, and for a mount at most 16GiB (2GiB with --embedded).");

  private MemorySetting() {}

  /** The bytes that a configuration gives; for auto, this machine's share up to a maximum. */
  public static long bytes(Config config, long autoBytesMax) {
    long given = config.get(KEY);
    return given != AUTO
        ? given
        : Math.clamp(AutoMemory.ofThisProcess().bytes(), Sizes.SMALL.memoryBytes(), autoBytesMax);
  }

  /** Logs the sizes in effect, followed by those that only this program has. */
  public static void log(Config config, String ownSizes) {
    Sizes sizes = Hardware.sizes();
    LOG.info(
        "sized for {} cores and {} of memory: heap {}, direct memory {}, {}",
        sizes.cores(),
        ByteSize.about(sizes.memoryBytes()),
        ByteSize.about(Runtime.getRuntime().maxMemory()),
        ByteSize.about(Hardware.directBytesMax()),
        ownSizes);
    long given = config.get(KEY);
    if (given != AUTO && Math.abs(given - sizes.memoryBytes()) >= 1 << 20) {
      LOG.warn(
          "{}: memory has no effect, because the launcher has not read it; write 'memory: {}' in a regular file",
          config.source(KEY),
          ByteSize.text(given));
    }
  }
}
