package io.distfs.rules.row;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A walk over the segments of a file that overlap a range, in order of offset: extents and inline
 * runs merged. Confined to one thread.
 */
public final class SegmentScan implements AutoCloseable {
  private final MetaReader.@Nullable Cursor extents;
  private final MetaReader.@Nullable Cursor inlines;
  private final long to;
  private @Nullable Extent nextExtent;
  private @Nullable InlineSegment nextInline;

  /** Segments with a byte in {@code from <= x < to}. */
  public SegmentScan(MetaReader reader, InodeId inode, long from, long to) {
    this(reader, inode, from, to, EnumSet.of(Table.EXTENT, Table.INLINE));
  }

  /**
   * Skips a table in which the inode's accounts show nothing: a seek costs most of a short scan.
   */
  public SegmentScan(MetaReader reader, Inode inode, long from, long to) {
    this(reader, inode.id, from, to, tablesOf(inode));
  }

  private static Set<Table> tablesOf(Inode inode) {
    if (inode.inlineBytes == 0) {
      return EnumSet.of(Table.EXTENT);
    }
    // Packing leaves the inodes in the history alone, so they may overstate their inline bytes.
    return inode.inlineBytes == inode.allocatedBytes && !SnapshotIds.isVirtual(inode.id)
        ? EnumSet.of(Table.INLINE)
        : EnumSet.of(Table.EXTENT, Table.INLINE);
  }

  private SegmentScan(MetaReader state, InodeId inode, long from, long to, Set<Table> tables) {
    MetaReader reader = VisibleRows.of(state);
    byte[] first = Keys.of(inode.value(), from);
    // A key holds the segment's last byte. Behind there may be millions of removed ones to pass.
    boolean toEnd = to > Long.MAX_VALUE - Extent.BLOCK_BYTES_MAX;
    byte[] end = toEnd ? Keys.after(inode) : Keys.of(inode.value(), to + Extent.BLOCK_BYTES_MAX);
    this.extents = tables.contains(Table.EXTENT) ? reader.scan(Table.EXTENT, first, end) : null;
    this.inlines = tables.contains(Table.INLINE) ? reader.scan(Table.INLINE, first, end) : null;
    this.to = to;
    try {
      stepExtents();
      stepInlines();
    } catch (RuntimeException e) {
      close(); // a cursor that stays open keeps a damaged store from closing
      throw e;
    }
  }

  /** The next segment, or null at the end. */
  public @Nullable Segment next() {
    Extent extent = nextExtent;
    InlineSegment inline = nextInline;
    if (extent != null && (inline == null || extent.offset() < inline.offset())) {
      stepExtents();
      return extent;
    }
    if (inline != null) {
      stepInlines();
    }
    return inline;
  }

  @Override
  public void close() {
    if (extents != null) {
      extents.close();
    }
    if (inlines != null) {
      inlines.close();
    }
  }

  private void stepExtents() {
    nextExtent = null;
    if (extents != null && extents.next()) {
      Extent extent = SegmentCodec.decodeExtent(lastByte(extents.key()), extents.value());
      nextExtent = extent.offset() < to ? extent : null;
    }
  }

  private void stepInlines() {
    nextInline = null;
    if (inlines != null && inlines.next()) {
      InlineSegment inline = SegmentCodec.decodeInline(lastByte(inlines.key()), inlines.value());
      nextInline = inline.offset() < to ? inline : null;
    }
  }

  public static long lastByte(byte[] key) {
    return Keys.numberAt(key, Long.BYTES);
  }
}
