package io.distfs.rules.query;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.VisibleRows;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Where a range of a file lies, a bounded piece at a time. Stateless. */
final class FileMapReader {
  private FileMapReader() {}

  static Answer read(Records records, Query.GetFileMap query) {
    Refusal.when(query.offset() < 0 || query.length() < 1, Errno.EINVAL);
    Inode inode = records.require(query.inode());
    Refusal.when(inode.isDirectory(), Errno.EISDIR);
    Refusal.when(!inode.isRegular(), Errno.EINVAL);
    // A session that was stale may still have it open, and would read the freed part as a hole.
    OrphanRecord orphan = inode.orphanSequence == 0 ? null : records.orphan(inode.orphanSequence);
    Refusal.when(orphan != null && orphan.isLeaving(), Errno.ESTALE);
    return new Answer.Map(map(records, inode, query, FileMap.SEGMENTS_MAX));
  }

  /** Omitted maps count toward the limit too, so that it bounds the work. */
  static Answer readAll(Records records, Query.GetFileMaps query) {
    List<FileMap> maps = new ArrayList<>();
    int bytes = 0;
    for (InodeId id : query.inodes()) {
      Inode inode = records.inode(id);
      if (inode == null || inode.orphanSequence != 0 || !(inode.isRegular() || inode.isSymlink())) {
        continue;
      }
      FileMap map = fromStart(records, inode);
      bytes += map.heapBytes();
      if (bytes > Query.GetFileMaps.BYTES_MAX) {
        break;
      }
      if (map.end() == Long.MAX_VALUE) {
        maps.add(map);
      }
    }
    return new Answer.Maps(maps);
  }

  /**
   * The whole map that comes with attributes; null for other types, and for a large or fragmented
   * file.
   */
  static @Nullable FileMap readSmall(Records records, Inode inode) {
    if (!inode.isRegular()
        || inode.size > Query.SMALL_FILE_BYTES_MAX
        || inode.orphanSequence != 0) {
      return null;
    }
    FileMap map = fromStart(records, inode);
    return map.end() == Long.MAX_VALUE ? map : null;
  }

  static Answer readAttributes(Records records, Query.GetInodes query) {
    List<FileMap> maps = new ArrayList<>();
    for (InodeId id : query.inodes()) {
      Inode inode = records.inode(id);
      if (inode != null && inode.orphanSequence == 0) {
        maps.add(new FileMap(inode.attributes(), List.of(), List.of(), 0));
      }
    }
    return new Answer.Maps(maps);
  }

  private static FileMap fromStart(Records records, Inode inode) {
    if (inode.isSymlink()) {
      Segment target = new InlineSegment(0, inode.target);
      return new FileMap(inode.attributes(), List.of(target), List.of(), Long.MAX_VALUE);
    }
    Query.GetFileMap whole = new Query.GetFileMap(inode.id, 0, Long.MAX_VALUE);
    return map(records, inode, whole, Query.GetFileMaps.SEGMENTS_MAX);
  }

  private static FileMap map(
      Records records, Inode inode, Query.GetFileMap query, int segmentsMax) {
    long end =
        query.offset() > Long.MAX_VALUE - query.length()
            ? Long.MAX_VALUE
            : query.offset() + query.length();
    List<Segment> segments = new ArrayList<>();
    Map<BlockId, BlockInfo> blocks = new LinkedHashMap<>();
    if (inode.allocatedBytes > 0) {
      try (SegmentScan scan = new SegmentScan(records.reader(), inode, query.offset(), end)) {
        for (Segment segment = scan.next(); segment != null; segment = scan.next()) {
          if (segments.size() == segmentsMax) {
            end = segment.offset();
            break;
          }
          if (segment instanceof Extent extent) {
            BlockInfo block = blocks.computeIfAbsent(extent.block(), id -> info(records, id));
            segments.add(
                new Extent(extent.offset(), extent.length(), block.block(), extent.blockOffset()));
          } else {
            segments.add(segment);
          }
        }
      }
    }
    return new FileMap(inode.attributes(), segments, distinct(blocks.values()), end);
  }

  /** Reads only the inline table, so the cost does not grow with the file's extents. */
  static Answer readInline(Records records, InodeId id) {
    Inode inode = records.require(id).requireRegular();
    List<Segment> segments = new ArrayList<>();
    try (MetaReader.Cursor rows =
        VisibleRows.of(records.reader())
            .scan(Table.INLINE, Keys.of(id.value(), 0), Keys.after(id))) {
      while (segments.size() < FileMap.SEGMENTS_MAX && rows.next()) {
        segments.add(SegmentCodec.decodeInline(SegmentScan.lastByte(rows.key()), rows.value()));
      }
    }
    return new Answer.Map(new FileMap(inode.attributes(), segments, List.of(), 0));
  }

  /** Several aliases can have the same original. */
  private static List<BlockInfo> distinct(Collection<BlockInfo> blocks) {
    Map<BlockId, BlockInfo> byId = new LinkedHashMap<>();
    blocks.forEach(block -> byId.put(block.block(), block));
    return List.copyOf(byId.values());
  }

  /** Readers see neither aliases nor the dedup flag. */
  private static BlockInfo info(Records records, BlockId block) {
    BlockRecord record = records.referenced(block);
    BlockInfo info = record.info();
    if (info.location().isMoved()) {
      List<ServerId> gateways =
          Gateways.of(info, records.clusterMap(), ServerStates.read(records.reader()));
      info = info.at(info.location(), gateways);
    }
    return info.withEncoding(info.encoding().withDedup(false));
  }
}
