package io.distfs.rules.row;

/**
 * The row of {@link Table#META} with the orphan sequence that all sessions have passed by their
 * keep-alives, whatever their own rows say. Absent below feature level 16. Stateless.
 */
public final class OrphanFloor {
  private OrphanFloor() {}

  /** 0 if there is no row. */
  public static long read(MetaReader reader) {
    byte[] value = reader.get(Table.META, Keys.META_ORPHAN_FLOOR);
    return value == null ? 0 : NumberCodec.decode(value);
  }

  public static void write(MetaTransaction transaction, long orphanSequence) {
    transaction.put(Table.META, Keys.META_ORPHAN_FLOOR, NumberCodec.encode(orphanSequence));
  }
}
