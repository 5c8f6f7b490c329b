package io.distfs.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import io.distfs.server.Polling;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TombstonesTest {
  @Test
  void emptiedDirectoryIsCompactedAway(@TempDir Path directory) {
    try (var store = RocksDbMetaStore.open(directory, StoreSettings.DEFAULT)) {
      setEntries(store, new byte[8]);
      assertThat(store.liveBytesWithoutInline()).isPositive();
      setEntries(store, null);
      Polling.untilAsserted(
          Duration.ofSeconds(20), () -> assertThat(store.liveBytesWithoutInline()).isZero());
    }
  }

  private static void setEntries(RocksDbMetaStore store, byte @Nullable [] value) {
    store.write(
        IntStream.range(0, 20_000)
            .mapToObj(entry -> ByteBuffer.allocate(16).putLong(1).putLong(entry).array())
            .map(key -> new MetaStore.Change(Table.COOKIE, key, value))
            .toList());
    store.flush();
  }
}
