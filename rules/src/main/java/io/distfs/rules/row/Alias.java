package io.distfs.rules.row;

import io.distfs.shared.id.BlockId;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@link Table#ALIAS}: a block that was merged into an equal one. Extents keep its ID, and
 * it holds one reference on the original, which is never an alias itself.
 *
 * <pre>
 *  key: block i64    value: version u8 = 1 | original i64 | references i64
 * </pre>
 */
public record Alias(BlockId block, BlockId original, long references) {
  private static final int VERSION = 1;

  public static @Nullable Alias read(MetaReader reader, BlockId block) {
    byte[] value = reader.get(Table.ALIAS, Keys.of(block.value()));
    return value == null ? null : decode(block, value);
  }

  public static Alias decode(BlockId block, byte[] value) {
    ValueReader in = new ValueReader("alias", VERSION, value);
    Alias alias = new Alias(block, new BlockId(in.i64()), in.i64());
    in.end();
    return alias;
  }

  public Alias plus(long count) {
    return new Alias(block, original, references + count);
  }

  public void write(MetaTransaction transaction) {
    transaction.put(
        Table.ALIAS,
        Keys.of(block.value()),
        new ValueWriter(VERSION, 2 * Long.BYTES).i64(original.value()).i64(references).toBytes());
  }
}
