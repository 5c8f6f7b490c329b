package io.distfs.rules.query;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.VisibleRows;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import java.util.function.Predicate;

/**
 * Finds the extents of a block, by a complete {@link ReferenceTable}. For one view of the state;
 * not thread-safe.
 */
public final class BlockOwners {
  private final MetaReader reader;
  private final Containment containment;

  /**
   * An extent and its file.
   *
   * @param file for a row of the history, its inode in the newest snapshot that shows the row
   */
  public record Owner(InodeId file, Extent extent) {}

  public BlockOwners(MetaReader reader) {
    this.reader = reader;
    this.containment = new Containment(reader);
  }

  /**
   * Visits the live extents, those in snapshots, and then those of each alias. Leaves out the rows
   * that only wait to be purged. Returns false as soon as the visitor does.
   */
  public boolean visit(BlockId block, Predicate<Owner> visitor) {
    try (MetaReader.Cursor index =
        reader.scan(
            Table.REFERENCE,
            ReferenceTable.first(block.value()),
            ReferenceTable.first(block.value() + 1))) {
      while (index.next()) {
        byte[] key = index.key();
        if (!visitRow(ReferenceTable.table(key), ReferenceTable.rowKey(key), visitor)) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean visitRow(Table table, byte[] key, Predicate<Owner> visitor) {
    long id = Keys.numberAt(key, 0);
    if (table == Table.ALIAS) {
      return visit(new BlockId(id), visitor);
    }
    byte[] row = reader.get(table, key);
    if (row == null) {
      throw new CorruptStateException(
          "the reference index has %s key %s, which does not exist"
              .formatted(table, Keys.hex(key)));
    }
    if (table == Table.EXTENT && VisibleRows.of(reader).get(table, key) == null) {
      return true;
    }
    InodeId file =
        table == Table.HISTORY ? HistoryExtents.file(containment, key, row) : new InodeId(id);
    return file == null || visitor.test(new Owner(file, ReferenceTable.extentOf(table, key, row)));
  }

  /**
   * Whether a file's extents in a block can be merged: they share no data, and may change their
   * layout.
   */
  public boolean isMergeable(InodeId file, BlockId block) {
    BlockRecord row = new Records(reader).referenced(block);
    return !row.keepsLayout()
        && row.referencedBytes() <= row.info().logicalLength()
        && isEmpty(
            ReferenceTable.first(block.value()),
            ReferenceTable.key(block, Table.EXTENT, Keys.of(file)))
        && isEmpty(
            ReferenceTable.key(block, Table.EXTENT, Keys.after(file)),
            ReferenceTable.first(block.value() + 1));
  }

  private boolean isEmpty(byte[] from, byte[] to) {
    try (MetaReader.Cursor index = reader.scan(Table.REFERENCE, from, to)) {
      return !index.next();
    }
  }
}
