package io.distfs.rules.query;

import io.distfs.rules.row.Birth;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.RepackGrant;
import io.distfs.rules.row.ReservationTable;
import io.distfs.rules.row.SavingsRow;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;

/** How much space data takes where it is to be written. Stateless. */
public final class RoomReader {
  private RoomReader() {}

  public static SpaceNeed read(Records records, Query.RoomFor query) {
    Refusal.when(
        query.ranges().isEmpty() || query.ranges().size() > Mutation.SEGMENTS_MAX, Errno.EINVAL);
    Inode inode = records.require(query.inode());
    long snapshot =
        inode.allocatedBytes == 0 ? 0 : new Containment(records.reader()).newest(inode.id);
    long all = 0;
    long replaced = 0;
    long kept = 0;
    for (ByteRange range : query.ranges()) {
      all += range.length();
      if (inode.allocatedBytes > 0) {
        replaced += replaced(records.reader(), inode, range, snapshot);
        kept += kept(records.reader(), inode, range);
      }
    }
    long reserved = records.counters().reservedBytes;
    return new SpaceNeed(all - replaced - kept, replaced, kept, reserved);
  }

  /** What an overwrite frees: not the data that the newest snapshot of the file shows. */
  private static long replaced(MetaReader reader, Inode inode, ByteRange range, long snapshot) {
    boolean saves =
        !SavingsRow.read(reader).equals(Answer.Savings.NONE)
            || RepackGrant.ofMoves(reader).end() > 0;
    long bytes = 0;
    try (SegmentScan scan = new SegmentScan(reader, inode.id, range.offset(), range.end())) {
      for (Segment segment = scan.next(); segment != null; segment = scan.next()) {
        Table table = segment instanceof Extent ? Table.EXTENT : Table.INLINE;
        byte[] row = snapshot == 0 ? null : reader.get(table, Keys.segment(inode.id, segment));
        if (row == null || Birth.of(row) > snapshot) {
          long logical = overlap(range, segment.offset(), segment.end());
          bytes +=
              saves && segment instanceof Extent extent ? stored(reader, extent, logical) : logical;
        }
      }
    }
    return bytes;
  }

  /**
   * Compressed bytes free only their share of a block, and deduplicated or moved ones may free
   * nothing.
   */
  private static long stored(MetaReader reader, Extent extent, long logicalBytes) {
    BlockRecord record = new Records(reader).block(extent.block());
    return record == null || record.info().encoding().dedup() || record.info().location().isMoved()
        ? 0
        : logicalBytes * record.info().length() / record.info().logicalLength();
  }

  private static long kept(MetaReader reader, Inode inode, ByteRange range) {
    long bytes = 0;
    for (ByteRange each : ReservationTable.within(reader, inode.id, range.offset(), range.end())) {
      bytes += overlap(range, each.offset(), each.end());
    }
    return bytes;
  }

  private static long overlap(ByteRange range, long from, long to) {
    return Math.min(range.end(), to) - Math.max(range.offset(), from);
  }
}
