package io.distfs.rules.check;

import io.distfs.rules.inode.AccessList;
import io.distfs.rules.query.HistoryExtents;
import io.distfs.rules.query.PathReader;
import io.distfs.rules.query.SnapshotReader;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.DeferredCut;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Pin;
import io.distfs.rules.row.ReclaimCodec;
import io.distfs.rules.row.ReclaimTable;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.ReservationTable;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Segment maps, extended attributes, the block table and the reclaim queues. One run. */
final class ContentCheck {
  private static final int PATH_CHARACTERS_MAX = 1000;

  private final Inspection inspection;
  private final Records records;
  private final MergeReader byInode;
  private final Containment containment;
  private final EncodingCheck encodings;
  private final LocationCheck locations;
  private long inlineBytes;

  /** The last file that was found to have lost data: it is named once. */
  private @Nullable InodeId lastLost;

  private long reservedBytes;

  ContentCheck(Inspection inspection) {
    this.inspection = inspection;
    this.encodings = new EncodingCheck(inspection);
    this.locations = new LocationCheck(inspection);
    this.records = inspection.records();
    this.byInode = new MergeReader(records.reader());
    this.containment = new Containment(records.reader());
  }

  void run() {
    try (byInode) {
      inspection.each(Table.INODE, this::inode);
    }
    for (Table table : DeferredCut.TABLES) {
      checkOwners(table, (owners, key) -> segmentOwner(owners, table, key));
    }
    checkOwners(Table.XATTR, this::xattrOwner);
    inspection.each(Table.HISTORY, this::history);
    checkDeferredCuts();
    inspection.compare("reserved bytes", inspection.counters().reservedBytes, reservedBytes);
    inspection.compare("inline bytes", inspection.counters().inlineBytes, inlineBytes);
    Consumer<RowTally> extents = this::countReferences;
    long blocks =
        inspection.eachNamed(
            Table.BLOCK,
            inspection.relations().references,
            extents.andThen(encodings::countAliases),
            this::block);
    encodings.finish(extents);
    locations.finish();
    inspection.compare("number of blocks", inspection.counters().blocks, blocks);
    inspection.each(Table.RECLAIM, this::reclaim);
  }

  private void inode(byte[] key, byte[] value) {
    Inode inode = InodeCodec.decode(new InodeId(Keys.numberAt(key, 0)), value);
    checkXattrs(inode);
    if (inode.isRegular()) {
      checkSegments(inode);
    }
  }

  private void checkSegments(Inode inode) {
    String what = "file " + inode.id;
    long end = 0;
    long allocated = 0;
    long inline = 0;
    try (SegmentScan scan = new SegmentScan(byInode, inode.id, 0, Long.MAX_VALUE)) {
      for (Segment segment = scan.next(); segment != null; segment = scan.next()) {
        if (segment.offset() < end) {
          inspection.problem(
              what
                  + " has a segment at "
                  + segment.offset()
                  + ", before "
                  + end
                  + " where the "
                  + "last one ends");
        }
        end = Math.max(end, segment.end());
        allocated += segment.length();
        switch (segment) {
          case Extent extent -> checkExtent(inode.id, what, extent);
          case InlineSegment run -> inline += run.length();
        }
      }
    }
    allocated += checkReserved(what, inode);
    inlineBytes += inline;
    if (end > inode.size) {
      inspection.problem(what + " of " + inode.size + " bytes has data up to " + end);
    }
    inspection.compare(what + "'s allocated bytes", inode.allocatedBytes, allocated);
    inspection.compare(what + "'s inline bytes", inode.inlineBytes, inline);
    if (inline > InlineSegment.BYTES_MAX) {
      inspection.problem(what + " has " + inline + " inline bytes, over the limit");
    }
  }

  private void checkDeferredCuts() {
    MetaReader reader = records.reader();
    long count = 0;
    DeferredCut cut = DeferredCut.ceiling(reader, Keys.FIRST);
    for (byte[] end = Keys.FIRST; cut != null; cut = DeferredCut.ceiling(reader, end)) {
      count++;
      if (cut.first() > cut.last() || Arrays.compareUnsigned(cut.firstKey(), end) < 0) {
        inspection.problem(cut + " is empty, or overlaps the one before");
      }
      end = cut.endKey();
      for (Table table : DeferredCut.TABLES) {
        inspection.each(
            reader, table, cut.firstKey(), end, (key, value) -> hidden(table, key, value));
      }
    }
    inspection.compare("number of deferred cuts", DeferredCut.count(reader), count);
  }

  private void hidden(Table table, byte[] key, byte[] value) {
    if (table == Table.INLINE) {
      inlineBytes += DeferredCut.rowBytes(table, key, value);
    } else if (table == Table.RESERVED) {
      reservedBytes += DeferredCut.rowBytes(table, key, value);
    } else {
      checkExtent(
          null,
          "a deferred cut of file " + Keys.numberAt(key, 0),
          SegmentCodec.decodeExtent(SegmentScan.lastByte(key), value));
    }
  }

  private void history(byte[] key, byte[] value) {
    Table table = HistoryKey.table(key);
    if (table == Table.INLINE) {
      inlineBytes += Pin.of(key, value).bytes();
    } else if (table == Table.EXTENT) {
      checkExtent(
          HistoryExtents.file(containment, key, value),
          "an old version of file " + HistoryKey.inode(key),
          HistoryKey.extent(key, value));
    }
  }

  private long checkReserved(String what, Inode inode) {
    long end = 0;
    long reserved = 0;
    for (ByteRange range : ReservationTable.within(byInode, inode.id, 0, Long.MAX_VALUE)) {
      reserved += range.length();
      if (range.offset() < end) {
        inspection.problem(what + " has space reserved twice at " + range.offset());
      }
      end = range.end();
      try (SegmentScan scan =
          new SegmentScan(records.reader(), inode.id, range.offset(), range.end())) {
        if (scan.next() != null) {
          inspection.problem(what + " has data and reserved space at " + range.offset());
        }
      }
    }
    reservedBytes += reserved;
    return reserved;
  }

  /** The inode is null for an extent that no file shows, whose data cannot be missed. */
  private void checkExtent(@Nullable InodeId inode, String what, Extent extent) {
    if (!inspection.relations().extentEnds.isSuspect(extent.block().value())) {
      return;
    }
    BlockRecord block = records.resolve(extent.block());
    if (block == null) {
      inspection.problem(what + " names block " + extent.block() + ", not in the table");
    } else if (extent.blockOffset() + extent.length() > block.info().logicalLength()) {
      inspection.problem(
          what
              + " names bytes up to "
              + (extent.blockOffset() + extent.length())
              + " of block "
              + extent.block()
              + ", which has "
              + block.info().logicalLength());
    } else if (inode != null && !inode.equals(lastLost) && inspection.isLost(block)) {
      lastLost = inode;
      if (inspection.hasRoom()) {
        inspection.problem(
            path(inode, what) + " has lost data: no server of the cluster has a copy of all of it");
      }
    }
  }

  /** What people call the file. */
  private String path(InodeId inode, String otherwise) {
    return PathReader.find(new Records(new SnapshotReader(records.reader())), inode)
        .map(path -> shortened(FileName.printable(path.toByteArray())))
        .orElse(otherwise);
  }

  /** Its end: that names the file, and a report has so much room for each. */
  private static String shortened(String path) {
    int more = path.length() - PATH_CHARACTERS_MAX;
    return more > 0 ? "..." + path.substring(more) : path;
  }

  private void checkOwners(Table table, BiConsumer<Records, byte[]> check) {
    try (MergeReader inodes = new MergeReader(records.reader())) {
      Records owners = new Records(inodes);
      inspection.each(table, (key, _) -> check.accept(owners, key));
    }
  }

  private void segmentOwner(Records owners, Table table, byte[] key) {
    Keys.checkLength(key, 2 * Long.BYTES);
    Inode inode = owners.inode(new InodeId(Keys.numberAt(key, 0)));
    if (inode == null || !inode.isRegular()) {
      inspection.problem(table + " key " + Keys.hex(key) + " belongs to no regular file");
    }
  }

  private void xattrOwner(Records owners, byte[] key) {
    InodeId id = new InodeId(Keys.numberAt(key, 0));
    if (owners.inode(id) == null) {
      inspection.problem("extended attribute of inode " + id + ", which does not exist");
    }
  }

  private void checkXattrs(Inode inode) {
    long[] bytes = new long[2];
    long rows =
        inspection.each(
            byInode,
            Table.XATTR,
            Keys.of(inode.id),
            Keys.after(inode.id),
            (key, value) -> {
              int name = Keys.tail(key).length;
              bytes[0] += name + Xattrs.decodeValue(value).length();
              bytes[1] += name + 1;
            });
    if (rows == 0 && inode.xattrBytes == 0 && inode.xattrListBytes == 0) {
      return;
    }
    String what = "inode " + inode.id + "'s extended attribute ";
    inspection.compare(what + "bytes", inode.xattrBytes, bytes[0]);
    inspection.compare(what + "list bytes", inode.xattrListBytes, bytes[1]);
    checkAccessList(inode, AccessListNames.ACCESS);
    checkAccessList(inode, AccessListNames.DEFAULT);
  }

  private void checkAccessList(Inode inode, ByteString name) {
    ByteString value = Xattrs.get(records, inode, name);
    if (value == null) {
      return;
    }
    String what = "inode " + inode.id + "'s access list";
    boolean access = name.equals(AccessListNames.ACCESS);
    try {
      AccessList list = AccessList.parse(value);
      if (list == null || !list.canonical().encode().equals(value)) {
        inspection.problem(what + " is not in canonical form");
      } else if (access && (list.isMinimal() || list.permissions() != (inode.mode & 0777))) {
        inspection.problem(
            what + " says no more, or another, than mode " + Integer.toOctalString(inode.mode));
      } else if (!access && !inode.isDirectory()) {
        inspection.problem(what + " for what is made in it: it is no directory");
      }
    } catch (FsException e) {
      inspection.problem(what + " is none: " + e.errno());
    }
  }

  private void countReferences(RowTally tally) {
    inspection.each(
        Table.HISTORY,
        (key, value) -> {
          if (HistoryKey.table(key) == Table.EXTENT) {
            tally.add(HistoryKey.extent(key, value).block().value());
          }
        });
    inspection.each(
        Table.EXTENT,
        (key, value) ->
            tally.add(
                SegmentCodec.decodeExtent(Keys.numberAt(key, Long.BYTES), value).block().value()));
  }

  private void block(byte[] key, byte[] value, LongUnaryOperator counter) {
    Keys.checkLength(key, Long.BYTES);
    BlockId id = new BlockId(Keys.numberAt(key, 0));
    BlockRecord block = BlockRecord.decode(id, value);
    encodings.block(block.info());
    locations.block(block);
    long counted = counter.applyAsLong(block.references());
    String what = "block " + id;
    inspection.compare(what + "'s reference count", block.references(), counted);
    if (counted == 0 && !(block.info().location() instanceof Location.Shard)) {
      inspection.problem(what + " is in the table but no extent names it");
    }
    if (id.value() < 1 || id.value() >= inspection.counters().nextBlock) {
      inspection.problem(
          what
              + " was never granted: next is "
              + Long.toHexString(inspection.counters().nextBlock));
    }
    Set<ServerId> distinct = new HashSet<>();
    for (ServerId server : block.info().servers()) {
      if (!inspection.isKnown(server) || !distinct.add(server)) {
        inspection.problem(what + " lies on server " + server + ", unknown or listed twice");
      }
    }
  }

  private void reclaim(byte[] key, byte[] value) {
    Keys.checkLength(key, 2 * Long.BYTES);
    long number = Keys.numberAt(key, 0);
    long sequence = Keys.numberAt(key, Long.BYTES);
    BlockId block = ReclaimCodec.decode(sequence, value).block();
    String what = "reclaim record " + sequence + " of server " + number;
    boolean possible = number >= 1 && number <= ServerId.VALUE_MAX;
    ServerId server = possible ? new ServerId((int) number) : null;
    if (server == null || !inspection.isKnown(server)) {
      inspection.problem(what + ": there is no such server");
    } else if (sequence < 1 || sequence > ReclaimTable.newest(records.reader(), server)) {
      inspection.problem(what + " is beyond the server's counter");
    }
    // A move or trim queues the deletion of a live block's replica, and raises the row's version.
    BlockRecord row = records.block(block);
    if (row != null && row.version() == 0) {
      inspection.problem(what + " would delete block " + block + ", which is in the table");
    }
  }
}
