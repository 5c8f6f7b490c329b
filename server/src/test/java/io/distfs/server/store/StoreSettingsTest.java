package io.distfs.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How large the memtables are. */
class StoreSettingsTest {
  @ParameterizedTest
  @CsvSource({"256, 32", "1024, 32", "2048, 64", "4096, 128", "1000000, 128"})
  void byDefaultAFlushFitsIntoWhatBlocksLeaveFree(long diskMebibytes, long wantedMebibytes) {
    assertThat(StoreSettings.DEFAULT.memtableBytesOn(diskMebibytes << 20))
        .isEqualTo(wantedMebibytes << 20);
  }

  @Test
  void aSizeThatWasSetHoldsOnAnyDisk() {
    assertThat(new StoreSettings(8 << 20, 512 << 20).memtableBytesOn(1 << 30)).isEqualTo(512 << 20);
  }
}
