package io.distfs.cli.doctor;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.sizing.DiskKind;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Warns of large metadata on a hard disk, where each lookup that misses the caches is a seek. */
final class MetadataDiskCheck {
  /** About ten million files. Less tends to stay in memory. */
  static final long LARGE_BYTES = 2L << 30;

  private MetadataDiskCheck() {}

  static void run(Findings findings, Path data, DiskKind disk) {
    long bytes = disk == DiskKind.ROTATIONAL ? bytesIn(data.resolve("meta").toFile()) : 0;
    if (bytes >= LARGE_BYTES) {
      findings.warning(
          Findings.Code.DATA_FILESYSTEM,
          "%s holds %s of metadata on a disk that the kernel reports as rotational"
              .formatted(data, ByteSize.about(bytes)),
          "unless that is a virtual disk on SSDs, move the data directory to an SSD and list hard disks in 'disks'");
    }
  }

  /** Unlike a walk with NIO, this counts a file that a running server has just deleted as empty. */
  private static long bytesIn(File entry) {
    File[] children = entry.listFiles();
    return children == null
        ? entry.length()
        : Stream.of(children).mapToLong(MetadataDiskCheck::bytesIn).sum();
  }
}
