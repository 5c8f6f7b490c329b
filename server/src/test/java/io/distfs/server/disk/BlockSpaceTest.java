package io.distfs.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.block.BlockStoreSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sizes of block files on small and large disks. */
class BlockSpaceTest {
  private static final long GIB = 1L << 30;
  private static final long TIB = 1L << 40;

  private static BlockSpace space(long blockFileBytes) {
    return new BlockSpace(0, blockFileBytes);
  }

  @Test
  void usualDisksHaveFilesOfAGibibyte() {
    assertThat(space(0).of(TIB).blockFileBytes()).isEqualTo(GIB);
    assertThat(space(0).of(8 * TIB).blockFileBytes()).isEqualTo(GIB);
  }

  @ParameterizedTest
  @ValueSource(longs = {9, 31, 32, 100, 128})
  void largeDisksHaveNoMoreFilesThanAProcessCanOpen(long tebibytes) {
    BlockStoreSettings space = space(0).of(tebibytes * TIB);
    assertThat(space.capacityBytes() / space.blockFileBytes()).isBetween(8_000L, 8_200L);
  }

  @Test
  void smallDisksHaveSeveralFiles() {
    BlockStoreSettings space = space(0).of(GIB);
    assertThat(space.capacityBytes() / space.blockFileBytes()).isGreaterThanOrEqualTo(16);
  }

  @Test
  void configuredSizeStays() {
    assertThat(space(2 * GIB).of(100 * TIB).blockFileBytes()).isEqualTo(2 * GIB);
  }
}
