package io.distfs.rules.row;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The sums over the {@link SparseTable}: a row of {@link Table#META} unless that is empty.
 * Immutable.
 *
 * @param gainBytes what rewriting all its blocks would free, of one replica
 * @param liveBytes what that would copy, by the referenced tenths of the blocks
 */
public record SparseTotals(long gainBytes, List<Long> liveBytes) {
  public static final SparseTotals NONE =
      new SparseTotals(0, Collections.nCopies(SparseTable.TENTHS, 0L));

  private static final int VERSION = 1;
  private static final byte[] KEY = {Keys.META_SPARSE_TAG};

  public SparseTotals {
    liveBytes = List.copyOf(liveBytes);
  }

  public static SparseTotals read(MetaReader reader) {
    byte[] value = reader.get(Table.META, KEY);
    if (value == null) {
      return NONE;
    }
    ValueReader in = new ValueReader("totals of sparse blocks", VERSION, value);
    long gain = in.i64();
    List<Long> live = new ArrayList<>();
    while (live.size() < SparseTable.TENTHS) {
      live.add(in.i64());
    }
    in.end();
    return new SparseTotals(gain, live);
  }

  /** With a sparse block added (1) or removed (-1). */
  public SparseTotals plus(BlockRecord block, int sign) {
    List<Long> live = new ArrayList<>(liveBytes);
    int tenths = SparseTable.tenths(block);
    live.set(tenths, live.get(tenths) + sign * block.referencedBytes());
    return new SparseTotals(gainBytes + sign * SparseTable.gainBytes(block), live);
  }

  /** The referenced bytes of the blocks with fewer referenced tenths than this. */
  public long liveBytesBelow(int tenths) {
    return liveBytes.stream().limit(tenths).mapToLong(Long::longValue).sum();
  }

  void write(MetaTransaction transaction) {
    if (equals(NONE)) {
      transaction.delete(Table.META, KEY);
      return;
    }
    ValueWriter out =
        new ValueWriter(VERSION, (1 + SparseTable.TENTHS) * Long.BYTES).i64(gainBytes);
    liveBytes.forEach(out::i64);
    transaction.put(Table.META, KEY, out.toBytes());
  }
}
