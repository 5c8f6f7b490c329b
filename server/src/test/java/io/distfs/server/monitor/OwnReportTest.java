package io.distfs.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.apply.Genesis;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OwnReportTest {
  private static final long MIB = 1 << 20;

  @TempDir private Path directory;
  private final Random random = new Random(1);

  @Test
  void removedRowsDoNotCountAsUsed() {
    try (RocksDbMetaStore store = RocksDbMetaStore.open(directory, StoreSettings.DEFAULT)) {
      Genesis.format(store, Clusters.ofThree(), Level.HIGHEST);
      List<byte[]> keys = Stream.generate(this::bytes).limit(10_000).toList();
      store.write(
          keys.stream().map(key -> new MetaStore.Change(Table.DENTRY, key, bytes())).toList());
      store.flush();
      store.write(keys.stream().map(key -> new MetaStore.Change(Table.DENTRY, key, null)).toList());

      assertThat(store.liveBytesWithoutInline()).isGreaterThan(MIB);
      assertThat(OwnReport.metadataBytes(store)).isLessThan(MIB);
    }
  }

  private byte[] bytes() {
    byte[] bytes = new byte[100];
    random.nextBytes(bytes);
    return bytes;
  }
}
