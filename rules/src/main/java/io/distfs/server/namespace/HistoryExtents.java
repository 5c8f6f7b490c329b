package io.distfs.server.namespace;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The live extents and those in {@link Table#HISTORY}; see {@link ExtentTable#withHistory}. */
final class HistoryExtents implements ExtentTable {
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
        if (HistoryKey.table(key) == Table.EXTENT) {
          byte[] value = cursor.value();
          long snapshot =
              containment.newestBetween(
                  HistoryKey.inode(key), Birth.of(value), HistoryKey.last(key));
          if (snapshot > 0) {
            visitor.accept(
                SnapshotIds.of(snapshot, HistoryKey.inode(key)), HistoryKey.extent(key, value));
          }
        }
      }
    }
  }

  @Override
  public Referenced referenced(BlockId block) {
    return live.referenced(block);
  }

  /** The key of the history row with exactly this extent of a file in a snapshot; null if none. */
  static byte @Nullable [] find(MetaReader reader, InodeId virtual, Extent extent) {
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
