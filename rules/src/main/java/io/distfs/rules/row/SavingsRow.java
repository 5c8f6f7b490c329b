package io.distfs.rules.row;

import io.distfs.shared.message.Answer;

/**
 * The totals of compression and deduplication: a row of {@link Table#META} that exists unless all
 * are zero. Stateless.
 *
 * <pre>
 *  version u8 = 1 | bytes saved by compression i64 | by deduplication i64 | queued blocks i64
 * </pre>
 */
public final class SavingsRow {
  private static final int VERSION = 1;
  private static final byte[] KEY = {Keys.META_SAVINGS_TAG};

  private SavingsRow() {}

  public static Answer.Savings read(MetaReader reader) {
    byte[] value = reader.get(Table.META, KEY);
    if (value == null) {
      return Answer.Savings.NONE;
    }
    ValueReader in = new ValueReader("savings", VERSION, value);
    Answer.Savings savings = new Answer.Savings(in.i64(), in.i64(), in.i64());
    in.end();
    return savings;
  }

  public static void add(MetaTransaction transaction, long compression, long dedup, long pending) {
    Answer.Savings old = read(transaction);
    var sum =
        new Answer.Savings(
            old.compressionBytes() + compression,
            old.dedupBytes() + dedup,
            old.dedupPendingBlocks() + pending);
    if (sum.equals(Answer.Savings.NONE)) {
      transaction.delete(Table.META, KEY);
    } else {
      transaction.put(
          Table.META,
          KEY,
          new ValueWriter(VERSION, 3 * Long.BYTES)
              .i64(sum.compressionBytes())
              .i64(sum.dedupBytes())
              .i64(sum.dedupPendingBlocks())
              .toBytes());
    }
  }
}
