package io.distfs.server.store;

import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.function.BooleanSupplier;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads every row of a database, which makes RocksDB verify each checksum. RocksDB's own {@code
 * verifyChecksum} skips blob files, and cannot be cancelled. Stateless.
 */
final class ChecksumScan {
  private ChecksumScan() {}

  /**
   * @throws FsException as {@link RocksErrors#mapped}; EINTR if cancelled
   */
  static void run(Generation generation, BooleanSupplier isCancelled) {
    try (ReadOptions options = new ReadOptions().setFillCache(false).setTotalOrderSeek(true)) {
      for (Table table : Table.values()) {
        try (RocksIterator rows =
            generation.database().newIterator(generation.readHandle(table), options)) {
          for (rows.seekToFirst(); rows.isValid(); rows.next()) {
            if (isCancelled.getAsBoolean()) {
              throw new FsException(Errno.EINTR, "the verification of the metadata was cancelled");
            }
          }
          rows.status();
        }
      }
    } catch (RocksDBException e) {
      throw generation.failure("verifying the state in " + generation.folder(), e);
    }
  }
}
