package io.distfs.rules.plan;

import io.distfs.rules.query.HistoryExtents;
import io.distfs.rules.query.SnapshotReader;
import io.distfs.rules.query.StoragePolicies;
import io.distfs.rules.query.StoragePolicy;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.Alias;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.FileRange;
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
import io.distfs.rules.row.VisibleRows;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits the data in some ranges of files, lowest inode first, and then the data that only
 * snapshots keep. Each step reads a bounded page from a new view of the state, so a walk of hours
 * pins no old rows. Not thread-safe.
 */
public final class FileWalk {
  private static final int ROWS_PER_PAGE = 2048;

  /** So many inline bytes count as one more row: a page has about 4 MiB at most. */
  private static final int BYTES_PER_ROW = 2048;

  private final InodeId selected;
  private final Visitor visitor;
  private final List<FileRange> ranges;
  private boolean isInHistory;
  private int rangeIndex;

  /** Where the current range continues, in EXTENT or HISTORY; null at its start. */
  private byte @Nullable [] nextKey;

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
      InodeId inode, Role role, StoragePolicy policy, Timestamp ctime, long contentVersion) {
    /** Of a live inode, or one in a snapshot. */
    static File of(Inode inode, StoragePolicies policies) {
      boolean isLive = !SnapshotIds.isVirtual(inode.id);
      if (isLive && inode.nlink == 0) {
        return new File(
            inode.id, Role.REMOVED, StoragePolicy.NONE, inode.ctime, inode.contentVersion);
      }
      StoragePolicy policy = policies.of(inode);
      Role live = policy.isInTrash() ? Role.TRASH : Role.LIVE;
      return new File(
          inode.id, isLive ? live : Role.SNAPSHOT, policy, inode.ctime, inode.contentVersion);
    }
  }

  /** What a walk tells. */
  public interface Visitor {
    /** Whether to read the file's inline data. */
    boolean wantsInline(File file);

    /** Whether to read its extents. */
    default boolean wantsExtents(File file) {
      return false;
    }

    /** Inline data: all of a live file in the range, or one row of the history. */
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

  /** Over all files, with the directory for {@link StoragePolicy#isSelected}. */
  public FileWalk(InodeId selected, Visitor visitor) {
    this(selected, visitor, List.of(FileRange.ALL));
  }

  /** Over the segments that end in these ranges, which ascend and are disjoint. */
  public FileWalk(InodeId selected, Visitor visitor, List<FileRange> ranges) {
    this.selected = selected;
    this.visitor = visitor;
    this.ranges = ranges;
  }

  /** Where an unfinished walk over all files continues: 1 if in the history, else 0, and a key. */
  public ByteString position() {
    byte[] key = nextKey == null ? Keys.FIRST : nextKey;
    return ByteString.wrap(
        ByteBuffer.allocate(1 + key.length).put((byte) (isInHistory ? 1 : 0)).put(key).array());
  }

  /** Continues at a {@link #position}; the empty one is the start. */
  public void seek(ByteString position) {
    byte[] bytes = position.toByteArray();
    isInHistory = bytes.length > 0 && bytes[0] == 1;
    nextKey = bytes.length > 1 ? Arrays.copyOfRange(bytes, 1, bytes.length) : null;
  }

  /** In a walk over all files, passes the live ones before the next with inline data. */
  public void skipToInline(MetaReader reader) {
    if (!isInHistory) {
      try (MetaReader.Cursor rows =
          reader.scan(Table.INLINE, nextKey == null ? Keys.FIRST : nextKey, Keys.END)) {
        isInHistory = !rows.next();
        nextKey = isInHistory ? null : Keys.of(Keys.numberAt(rows.key(), 0), 0);
      }
    }
  }

  /** The part of a file that is being visited; for a visitor to call. */
  public FileRange rangeOf(File file) {
    return ranges.get(rangeIndex).within(SnapshotIds.live(file.inode));
  }

  /** Visits the next page, and returns whether the walk goes on. */
  public boolean step(MetaReader reader) {
    rowsLeft = ROWS_PER_PAGE;
    Records records = new Records(reader);
    StoragePolicies policies = new StoragePolicies(reader, selected);
    if (!isInHistory) {
      if (stepRanges(range -> stepLive(records, policies, range))) {
        return true;
      }
      isInHistory = true;
      rangeIndex = 0;
    }
    Containment containment = new Containment(reader);
    return containment.counters().stored() > 0
        && stepRanges(range -> stepHistory(containment, policies, range));
  }

  /** Returns true, like the methods for one range, if the page ends before their rows do. */
  private boolean stepRanges(Predicate<FileRange> stepRange) {
    for (; rangeIndex < ranges.size(); rangeIndex++) {
      if (rowsLeft-- <= 0 || stepRange.test(ranges.get(rangeIndex))) {
        return true;
      }
      nextKey = null;
    }
    return false;
  }

  private boolean stepLive(Records records, StoragePolicies policies, FileRange range) {
    FileRange rest = nextKey == null ? range : range.startingAt(FileRange.Position.ofKey(nextKey));
    MetaReader visible = VisibleRows.of(records.reader());
    try (MetaReader.Cursor rows =
            records
                .reader()
                .scan(Table.INODE, Keys.of(rest.from().inode()), Keys.of(rest.to().inode() + 1));
        InodeRows extents = new InodeRows(visible, Table.EXTENT, rest.to().key());
        InodeRows inline = new InodeRows(visible, Table.INLINE, rest.to().key())) {
      while (rows.next()) {
        Inode inode = InodeCodec.decode(new InodeId(Keys.numberAt(rows.key(), 0)), rows.value());
        nextKey = rest.within(inode.id).from().key();
        if (rowsLeft-- <= 0
            || (inode.allocatedBytes > 0
                && !visitLive(records, inode, File.of(inode, policies), extents, inline))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns false if the page ends within the file. */
  private boolean visitLive(
      Records records, Inode inode, File file, InodeRows extents, InodeRows inline) {
    if (inode.allocatedBytes > inode.inlineBytes
        && visitor.wantsExtents(file)
        && !extents.visit(
            inode.id.value(),
            FileRange.Position.ofKey(Objects.requireNonNull(nextKey)).offset(),
            (key, value) -> visitExtent(records, file, StoredExtents.decode(key, value)))) {
      return false;
    }
    if (inode.inlineBytes > 0 && visitor.wantsInline(file)) {
      List<InlineSegment> segments = new ArrayList<>();
      boolean _ =
          inline.visit(
              inode.id.value(),
              rangeOf(file).from().offset(),
              (key, value) ->
                  segments.add(SegmentCodec.decodeInline(SegmentScan.lastByte(key), value)));
      rowsLeft -= segments.size() + inode.inlineBytes / BYTES_PER_ROW;
      if (!segments.isEmpty()) {
        visitor.inline(file, segments);
      }
    }
    return true;
  }

  private boolean visitExtent(Records records, File file, Extent extent) {
    if (rowsLeft-- <= 0) {
      return false;
    }
    nextKey = Keys.of(file.inode.value(), extent.end());
    visitor.extent(file, extent, targetOf(records, extent));
    return true;
  }

  /**
   * An inode's inline rows follow all its extents, so those of the range's last file need a scan of
   * their own.
   */
  private boolean stepHistory(Containment containment, StoragePolicies policies, FileRange range) {
    FileRange last = range.within(new InodeId(range.to().inode()));
    return scanHistory(containment, policies, Table.EXTENT, range)
        || scanHistory(containment, policies, Table.INLINE, last);
  }

  private boolean scanHistory(
      Containment containment, StoragePolicies policies, Table bounding, FileRange range) {
    byte[] start = HistoryKey.bound(bounding, range.from().key());
    byte[] from = nextKey != null && Arrays.compareUnsigned(nextKey, start) > 0 ? nextKey : start;
    byte[] to = HistoryKey.bound(bounding, range.to().key());
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return false;
    }
    Records records = new Records(containment.reader());
    Records snapshots = new Records(new SnapshotReader(records.reader(), containment));
    try (MetaReader.Cursor rows = records.reader().scan(Table.HISTORY, from, to)) {
      while (rows.next()) {
        byte[] key = rows.key();
        if (rowsLeft-- <= 0) {
          nextKey = key;
          return true;
        }
        Table table = HistoryKey.table(key);
        if ((table == Table.EXTENT || table == Table.INLINE)
            && !FileRange.Position.ofKey(HistoryKey.liveKey(key)).isBefore(range.from())) {
          byte[] value = rows.value();
          InodeId id = HistoryExtents.file(containment, key, value);
          Inode inode = id == null ? null : snapshots.inode(id);
          File file =
              inode == null
                  ? new File(
                      HistoryKey.inode(key), Role.REMOVED, StoragePolicy.NONE, Timestamp.EPOCH, 0)
                  : File.of(inode, policies);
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
