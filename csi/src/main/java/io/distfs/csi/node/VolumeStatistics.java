package io.distfs.csi.node;

import io.distfs.csi.proto.VolumeUsage;
import io.distfs.shared.libc.LibC;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.List;

/**
 * statfs(2) of a volume, which shows its quota. Java's own FileStore has no inode counts.
 * Stateless.
 */
final class VolumeStatistics {
  // Indexes of the 64-bit words of struct statfs.
  private static final int BLOCKS = 2;
  private static final int BLOCKS_AVAILABLE = 4;
  private static final int FILES = 5;
  private static final int FILES_FREE = 6;
  private static final int FRAGMENT_BYTES = 9;
  private static final int WORDS = 15;

  private VolumeStatistics() {}

  static List<VolumeUsage> of(Path path) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment result = arena.allocate(ValueLayout.JAVA_LONG, WORDS);
      LibC.STATFS.call(path, result);
      long[] words = result.toArray(ValueLayout.JAVA_LONG);
      return List.of(
          usage(
              VolumeUsage.Unit.BYTES,
              words[BLOCKS] * words[FRAGMENT_BYTES],
              words[BLOCKS_AVAILABLE] * words[FRAGMENT_BYTES]),
          usage(VolumeUsage.Unit.INODES, words[FILES], words[FILES_FREE]));
    }
  }

  private static VolumeUsage usage(VolumeUsage.Unit unit, long total, long available) {
    return VolumeUsage.newBuilder()
        .setUnit(unit)
        .setTotal(total)
        .setAvailable(available)
        .setUsed(total - available)
        .build();
  }
}
