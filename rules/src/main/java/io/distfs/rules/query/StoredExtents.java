package io.distfs.rules.query;

import io.distfs.rules.row.Alias;
import io.distfs.rules.row.Birth;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.VisibleRows;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** What compaction and scrub read of files and their extents. Thread-safe if its reader is. */
public final class StoredExtents implements ExtentTable {
  private static final int ROWS_PER_CHECK = 4096;

  private final Records records;
  private final Runnable check;

  /** Over a view of the state. */
  public StoredExtents(MetaReader reader) {
    this(reader, () -> {});
  }

  /** With a check that runs now and then during a scan, and ends it by throwing. */
  public StoredExtents(MetaReader reader, Runnable check) {
    this.records = new Records(reader);
    this.check = check;
  }

  @Override
  public void forEach(Inodes inodes, BiConsumer<InodeId, Extent> visitor) {
    try (MetaReader.Cursor cursor =
        visible().scan(Table.EXTENT, Keys.of(inodes.from()), Keys.of(inodes.to()))) {
      for (long rows = 0; cursor.next(); rows++) {
        if (rows % ROWS_PER_CHECK == 0) {
          check.run();
        }
        byte[] key = cursor.key();
        visitor.accept(new InodeId(Keys.numberAt(key, 0)), decode(key, cursor.value()));
      }
    }
  }

  /** Visits the live extents that begin in a range, in order, until the visitor returns false. */
  public void visit(FileRange range, BiPredicate<InodeId, Extent> visitor) {
    try (MetaReader.Cursor rows =
        visible().scan(Table.EXTENT, range.from().key(), Keys.of(range.to().inode() + 1))) {
      boolean goesOn = true;
      while (goesOn && rows.next()) {
        byte[] key = rows.key();
        Extent extent = decode(key, rows.value());
        var start = new FileRange.Position(Keys.numberAt(key, 0), extent.offset());
        goesOn =
            start.isBefore(range.from())
                || (start.isBefore(range.to()) && visitor.test(new InodeId(start.inode()), extent));
      }
    }
  }

  @Override
  public Referenced referenced(BlockId block) {
    BlockRecord record = records.referenced(block);
    BlockInfo info = record.info();
    // The data of an alias is shared, so no count of its extents may seem to cover all references.
    long references = info.block().equals(block) ? record.references() : Long.MAX_VALUE;
    return new Referenced(info.logicalLength(), references, info.length(), record.keepsLayout());
  }

  /** The block that holds an extent's data: its own, or the one that this was merged into. */
  public BlockId holderOf(Extent extent) {
    Alias alias = Alias.read(records.reader(), extent.block());
    return alias == null ? extent.block() : alias.original();
  }

  @Override
  public ExtentTable withHistory() {
    return new HistoryExtents(this, records.reader(), check);
  }

  /** Every block that exists has a lower ID. */
  public long blockLimit() {
    return records.counters().nextBlock;
  }

  /** The attributes of an inode, or null if it is gone. */
  public @Nullable Attributes attributes(InodeId id) {
    Inode inode = records.inode(id);
    return inode == null ? null : inode.attributes();
  }

  /** A path of an inode for people; its number if it has no name, or none is found soon. */
  public String path(InodeId id) {
    return FileName.printable(
        PathReader.describe(new Records(new SnapshotReader(records.reader())), id).toByteArray());
  }

  /**
   * The paths of the first files, live or in snapshots, with data in these blocks. Without the
   * {@link ReferenceTable} it reads all extents.
   */
  public List<String> pathsOf(Set<BlockId> blocks, int countMax) {
    Set<InodeId> files = new HashSet<>();
    if (ReferenceTable.isComplete(records.reader())) {
      BlockOwners owners = new BlockOwners(records.reader());
      for (BlockId block : new TreeSet<>(blocks)) {
        boolean _ =
            owners.visit(
                block,
                owner -> {
                  if (files.size() < countMax) {
                    files.add(owner.file());
                  }
                  return files.size() < countMax;
                });
      }
    } else {
      withHistory()
          .forEach(
              Inodes.ALL,
              (inode, extent) -> {
                if (files.size() < countMax && blocks.contains(holderOf(extent))) {
                  files.add(inode);
                }
              });
    }
    return files.stream().map(this::path).sorted().toList();
  }

  /** What overwrites have left of an extent that was read earlier. */
  public List<Extent> remainsOf(InodeId inode, Extent earlier) {
    if (SnapshotIds.isVirtual(inode)) { // history rows are never cut
      return HistoryExtents.find(records.reader(), inode, earlier) == null
          ? List.of()
          : List.of(earlier);
    }
    return endingIn(inode, earlier, Mutation.Repack.VISITS_MAX).stream()
        .filter(found -> isPartOf(found, earlier))
        .toList();
  }

  /** The first extents whose last byte lies in the file range of another. */
  public List<Extent> endingIn(InodeId inode, Extent range, int countMax) {
    byte[] unchanged = visible().get(Table.EXTENT, Keys.segment(inode, range));
    if (countMax > 0
        && unchanged != null
        && Arrays.equals(Birth.stamp(0, unchanged), SegmentCodec.encodeExtent(range))) {
      return List.of(range); // the usual case, for a fraction of what a cursor costs
    }
    List<Extent> found = new ArrayList<>();
    try (MetaReader.Cursor cursor =
        visible()
            .scan(
                Table.EXTENT,
                Keys.of(inode.value(), range.offset()),
                Keys.of(inode.value(), range.end()))) {
      while (found.size() < countMax && cursor.next()) {
        found.add(decode(cursor.key(), cursor.value()));
      }
    }
    return List.copyOf(found);
  }

  private MetaReader visible() {
    return VisibleRows.of(records.reader());
  }

  /** Whether an extent lies inside another and maps to the same bytes of the same block. */
  public static boolean isPartOf(Extent part, Extent whole) {
    return part.offset() >= whole.offset()
        && part.end() <= whole.end()
        && part.block().equals(whole.block())
        && part.blockOffset() - whole.blockOffset() == part.offset() - whole.offset();
  }

  public static Extent decode(byte[] key, byte[] value) {
    return SegmentCodec.decodeExtent(Keys.numberAt(key, Long.BYTES), value);
  }
}
