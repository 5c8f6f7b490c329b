package io.distfs.server.store;

import io.distfs.rules.row.MetaStore.Change;
import io.distfs.rules.row.Table;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Changes as RocksDB keeps a write batch, which is also how its write-ahead log has them ({@code
 * db/write_batch.cc}): handed over in one piece, where each put of its Java API is a call into
 * native code. A test compares with what that API makes.
 *
 * <pre>
 * int64 sequence, 0   int32 changes   then for each, numbers in 7 bits a byte, low ones first:
 * byte 5 put, 4 delete   column family   length, key   for a put: length, value
 * </pre>
 */
final class SerializedBatch {
  private static final int HEADER_BYTES = 12;
  private static final int COUNT_AT = 8;
  private static final byte DELETE = 4;
  private static final byte PUT = 5;
  private static final int SEVEN_BITS = 0x7F;

  private SerializedBatch() {}

  /**
   * The batch of these changes.
   *
   * @param columnFamily RocksDB's number of a table's column family
   */
  static byte[] of(List<Change> changes, ToIntFunction<Table> columnFamily) {
    int bytes = HEADER_BYTES;
    for (Change change : changes) {
      byte[] value = change.value();
      bytes += 1 + numberBytes(columnFamily.applyAsInt(change.table())) + sizedBytes(change.key());
      bytes += value == null ? 0 : sizedBytes(value);
    }
    ByteBuffer batch = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    batch.putInt(COUNT_AT, changes.size()).position(HEADER_BYTES);
    for (Change change : changes) {
      byte[] value = change.value();
      batch.put(value == null ? DELETE : PUT);
      putNumber(batch, columnFamily.applyAsInt(change.table()));
      putSized(batch, change.key());
      if (value != null) {
        putSized(batch, value);
      }
    }
    return batch.array();
  }

  private static int sizedBytes(byte[] content) {
    return numberBytes(content.length) + content.length;
  }

  private static int numberBytes(int number) {
    return 1 + (Integer.SIZE - 1 - Integer.numberOfLeadingZeros(number | 1)) / 7;
  }

  private static void putSized(ByteBuffer batch, byte[] content) {
    putNumber(batch, content.length);
    batch.put(content);
  }

  private static void putNumber(ByteBuffer batch, int number) {
    int left = number;
    while (left > SEVEN_BITS) {
      batch.put((byte) (left | ~SEVEN_BITS));
      left >>>= 7;
    }
    batch.put((byte) left);
  }
}
