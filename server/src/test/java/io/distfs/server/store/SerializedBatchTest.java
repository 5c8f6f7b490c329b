package io.distfs.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.MetaStore.Change;
import io.distfs.rules.row.Table;
import io.distfs.shared.sizing.DiskKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

class SerializedBatchTest {
  private static final StoreSettings SMALL = new StoreSettings(1 << 20, 1 << 20);

  /** Lengths around those where their number takes a byte more. */
  private static final List<Integer> LENGTHS = List.of(0, 1, 127, 128, 16_383, 16_384, 2_100_000);

  @TempDir private Path folder;

  private final Random random = new Random(7);

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  @Test
  void equalsWhatRocksDbMakes() throws RocksDBException {
    List<Change> changes = new ArrayList<>();
    for (Table table : Table.values()) {
      for (int length : LENGTHS) {
        changes.add(new Change(table, bytes(1 + length % 300), bytes(length)));
        changes.add(new Change(table, bytes(1 + length % 300), null));
      }
    }
    RocksTuning tuning = new RocksTuning(SMALL, 1L << 30, DiskKind.UNKNOWN);
    Generation generation = Generation.open(folder, tuning, new RocksErrors());
    try (WriteBatch expected = new WriteBatch()) {
      for (Change change : changes) {
        byte[] value = change.value();
        if (value == null) {
          expected.delete(generation.handle(change.table()), change.key());
        } else {
          expected.put(generation.handle(change.table()), change.key(), value);
        }
      }
      assertThat(SerializedBatch.of(changes, generation::columnFamily)).isEqualTo(expected.data());
      assertThat(SerializedBatch.of(List.of(), generation::columnFamily))
          .isEqualTo(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0});
    } finally {
      generation.release();
      tuning.close();
    }
  }
}
