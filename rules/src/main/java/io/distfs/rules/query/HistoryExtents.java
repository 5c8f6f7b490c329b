package io.distfs.rules.query;

import io.distfs.rules.row.Birth;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.VersionCursor;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The live extents and those in {@link Table#HISTORY}; see {@link ExtentTable#withHistory}. */
public final class HistoryExtents implements ExtentTable {
  private static final int ROWS_PER_CHECK = 4096;

  private final ExtentTable live;
  private final MetaReader reader;
  private final Runnable check;

  HistoryExtents(ExtentTable live, MetaReader reader, Runnable check) {
    this.live = live;
    this.reader = reader;
    this.check = check;
  }

  /** Leaves out the rows that only wait to be purged. */
  @Override
  public void forEach(Inodes inodes, BiConsumer<InodeId, Extent> visitor) {
    live.forEach(inodes, visitor);
    Containment containment = new Containment(reader);
    try (MetaReader.Cursor cursor =
        reader.scan(Table.HISTORY, Keys.of(inodes.from()), Keys.of(inodes.to()))) {
      for (long rows = 0; cursor.next(); rows++) {
        if (rows % ROWS_PER_CHECK == 0) {
          check.run();
        }
        byte[] key = cursor.key();
        visitRow(containment, key, cursor::value, visitor);
      }
    }
  }

  /** Visits a history row if it is an extent that a snapshot shows. */
  static void visitRow(
      Containment containment,
      byte[] key,
      Supplier<byte[]> row,
      BiConsumer<InodeId, Extent> visitor) {
    if (HistoryKey.table(key) == Table.EXTENT) {
      byte[] value = row.get();
      InodeId file = file(containment, key, value);
      if (file != null) {
        visitor.accept(file, HistoryKey.extent(key, value));
      }
    }
  }

  /** A row's file in the newest snapshot that shows the row; null if it only waits to be purged. */
  public static @Nullable InodeId file(Containment containment, byte[] key, byte[] value) {
    InodeId live = HistoryKey.inode(key);
    long snapshot = containment.newestBetween(live, Birth.of(value), HistoryKey.last(key));
    return snapshot > 0 ? SnapshotIds.of(snapshot, live) : null;
  }

  @Override
  public Referenced referenced(BlockId block) {
    return live.referenced(block);
  }

  /** The key of the history row with exactly this extent of a file in a snapshot; null if none. */
  public static byte @Nullable [] find(MetaReader reader, InodeId virtual, Extent extent) {
    SnapshotRecord snapshot = SnapshotTable.inSlot(reader, SnapshotIds.slot(virtual));
    if (snapshot == null) {
      return null;
    }
    byte[] liveKey = Keys.segment(SnapshotIds.live(virtual), extent);
    try (MetaReader.Cursor versions =
        VersionCursor.versionsFrom(reader, snapshot.number(), Table.EXTENT, liveKey)) {
      return versions.next() && HistoryKey.extent(versions.key(), versions.value()).equals(extent)
          ? versions.key()
          : null;
    }
  }
}
