package io.distfs.rules.plan;

import io.distfs.rules.query.HistoryExtents;
import io.distfs.rules.query.SnapshotReader;
import io.distfs.rules.query.StoragePolicies;
import io.distfs.rules.query.StoragePolicy;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.Alias;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.InodeRows;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Visits the data of all files, lowest inode first, and then the data that only snapshots keep.
 * Each step reads a bounded page from a new view of the state, so a walk of hours pins no old rows.
 * Not thread-safe.
 */
public final class FileWalk {
  private static final int ROWS_PER_PAGE = 2048;

  /** So many inline bytes count as one more row: a page has about 4 MiB at most. */
  private static final int BYTES_PER_ROW = 2048;

  private final InodeId selected;
  private final Visitor visitor;
  private long nextInode;
  private long nextOffset;
  private byte @Nullable [] nextHistoryKey;
  private int rowsLeft;

  /** What keeps a file's data. */
  public enum Role {
    LIVE,
    SNAPSHOT,
    TRASH,
    /** An orphan, or a row of a deleted snapshot. */
    REMOVED
  }

  /** A file that has data. */
  public record File(
      InodeId inode, Role role, StoragePolicy policy, Timestamp ctime, long contentVersion) {}

  /** What a walk tells. */
  public interface Visitor {
    /** Whether to read the file's inline data. */
    boolean wantsInline(File file);

    /** Whether to read its extents. */
    default boolean wantsExtents(File file) {
      return false;
    }

    /** Inline data: all of a live file, or one row of the history. */
    void inline(File file, List<InlineSegment> segments);

    /** One extent, and the rows that it references. */
    default void extent(File file, Extent extent, Target target) {}
  }

  /**
   * The block that holds an extent's data.
   *
   * @param references to the block, of which each alias has one
   * @param aliasReferences to the alias that the extent names; 0 if it names the block
   */
  public record Target(BlockInfo block, long references, long aliasReferences) {}

  /** With the directory for {@link StoragePolicy#isSelected}. */
  public FileWalk(InodeId selected, Visitor visitor) {
    this.selected = selected;
    this.visitor = visitor;
  }

  /** Visits the next page, and returns whether the walk goes on. */
  public boolean step(MetaReader reader) {
    rowsLeft = ROWS_PER_PAGE;
    Records records = new Records(reader);
    StoragePolicies policies = new StoragePolicies(reader, selected);
    if (nextHistoryKey == null) {
      if (stepLive(records, policies)) {
        return true;
      }
      nextHistoryKey = Keys.FIRST;
    }
    return stepHistory(records, policies, nextHistoryKey);
  }

  private boolean stepLive(Records records, StoragePolicies policies) {
    try (MetaReader.Cursor rows = records.reader().scan(Table.INODE, Keys.of(nextInode), Keys.END);
        InodeRows extents = new InodeRows(records.reader(), Table.EXTENT);
        InodeRows inline = new InodeRows(records.reader(), Table.INLINE)) {
      while (rows.next()) {
        Inode inode = InodeCodec.decode(new InodeId(Keys.numberAt(rows.key(), 0)), rows.value());
        nextOffset = inode.id.value() == nextInode ? nextOffset : 0;
        nextInode = inode.id.value();
        if (rowsLeft-- <= 0
            || (inode.allocatedBytes > 0
                && !visitLive(records, inode, policies, extents, inline))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns false if the page ends within the file. */
  private boolean visitLive(
      Records records, Inode inode, StoragePolicies policies, InodeRows extents, InodeRows inline) {
    StoragePolicy policy = inode.nlink == 0 ? StoragePolicy.NONE : policies.of(inode);
    Role role = inode.nlink == 0 ? Role.REMOVED : policy.isInTrash() ? Role.TRASH : Role.LIVE;
    File file = new File(inode.id, role, policy, inode.ctime, inode.contentVersion);
    if (inode.allocatedBytes > inode.inlineBytes
        && visitor.wantsExtents(file)
        && !extents.visit(
            nextInode,
            nextOffset,
            (key, value) -> visitExtent(records, file, StoredExtents.decode(key, value)))) {
      return false;
    }
    if (inode.inlineBytes > 0 && visitor.wantsInline(file)) {
      List<InlineSegment> segments = new ArrayList<>();
      boolean _ =
          inline.visit(
              nextInode,
              0,
              (key, value) ->
                  segments.add(SegmentCodec.decodeInline(SegmentScan.lastByte(key), value)));
      rowsLeft -= segments.size() + inode.inlineBytes / BYTES_PER_ROW;
      visitor.inline(file, segments);
    }
    return true;
  }

  private boolean visitExtent(Records records, File file, Extent extent) {
    if (rowsLeft-- <= 0) {
      return false;
    }
    nextOffset = extent.end();
    visitor.extent(file, extent, targetOf(records, extent));
    return true;
  }

  private boolean stepHistory(Records records, StoragePolicies policies, byte[] from) {
    Containment containment = new Containment(records.reader());
    Records snapshots = new Records(new SnapshotReader(records.reader(), containment));
    try (MetaReader.Cursor rows = records.reader().scan(Table.HISTORY, from, Keys.END)) {
      while (rows.next()) {
        byte[] key = rows.key();
        if (rowsLeft-- <= 0) {
          nextHistoryKey = key;
          return true;
        }
        Table table = HistoryKey.table(key);
        if (table == Table.EXTENT || table == Table.INLINE) {
          byte[] value = rows.value();
          InodeId id = HistoryExtents.file(containment, key, value);
          Inode inode = id == null ? null : snapshots.inode(id);
          File file =
              inode == null
                  ? new File(
                      HistoryKey.inode(key), Role.REMOVED, StoragePolicy.NONE, Timestamp.EPOCH, 0)
                  : new File(
                      inode.id,
                      Role.SNAPSHOT,
                      policies.of(inode),
                      inode.ctime,
                      inode.contentVersion);
          visitHistory(records, file, key, value);
        }
      }
    }
    return false;
  }

  private void visitHistory(Records records, File file, byte[] key, byte[] value) {
    rowsLeft -= value.length / BYTES_PER_ROW;
    if (HistoryKey.table(key) == Table.INLINE) {
      if (visitor.wantsInline(file)) {
        visitor.inline(
            file,
            List.of(
                SegmentCodec.decodeInline(SegmentScan.lastByte(HistoryKey.liveKey(key)), value)));
      }
    } else if (visitor.wantsExtents(file)) {
      Extent extent = HistoryKey.extent(key, value);
      visitor.extent(file, extent, targetOf(records, extent));
    }
  }

  private static Target targetOf(Records records, Extent extent) {
    BlockRecord record = records.referenced(extent.block());
    Alias alias =
        record.info().block().equals(extent.block())
            ? null
            : Alias.read(records.reader(), extent.block());
    return new Target(record.info(), record.references(), alias == null ? 0 : alias.references());
  }
}
