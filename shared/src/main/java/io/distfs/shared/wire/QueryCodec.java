package io.distfs.shared.wire;

import static io.distfs.shared.wire.BytesCodec.NAME;
import static io.distfs.shared.wire.BytesCodec.XATTR_NAME;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.list8;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Query.FindLock;
import io.distfs.shared.message.Query.GetAttributes;
import io.distfs.shared.message.Query.GetFileMap;
import io.distfs.shared.message.Query.GetFileMaps;
import io.distfs.shared.message.Query.GetInlineData;
import io.distfs.shared.message.Query.GetInodes;
import io.distfs.shared.message.Query.GetListings;
import io.distfs.shared.message.Query.GetNames;
import io.distfs.shared.message.Query.GetPath;
import io.distfs.shared.message.Query.GetSettings;
import io.distfs.shared.message.Query.GetUsage;
import io.distfs.shared.message.Query.GetXattr;
import io.distfs.shared.message.Query.ListXattrs;
import io.distfs.shared.message.Query.Lookup;
import io.distfs.shared.message.Query.OrphansAfter;
import io.distfs.shared.message.Query.Prefetch;
import io.distfs.shared.message.Query.ReadDirectories;
import io.distfs.shared.message.Query.ReadDirectory;
import io.distfs.shared.message.Query.ReadLink;
import io.distfs.shared.message.Query.RoomFor;
import java.util.List;

/** Bytes of a query. Stateless. */
public final class QueryCodec {
  static final Union<Query> QUERY =
      Union.of("query", Query.class)
          .add(1, Lookup.class, io -> lookup(io, false))
          .add(2, GetAttributes.class, io -> getAttributes(io, false))
          .add(3, ReadDirectory.class, QueryCodec::readDirectory)
          .add(4, ReadLink.class, io -> new ReadLink(io.field(INODE, ReadLink::inode)))
          .add(5, GetXattr.class, QueryCodec::getXattr)
          .add(6, ListXattrs.class, io -> new ListXattrs(io.field(INODE, ListXattrs::inode)))
          .add(8, Query.StatFilesystem.class, _ -> new Query.StatFilesystem())
          .add(9, OrphansAfter.class, QueryCodec::orphansAfter)
          .add(10, GetPath.class, io -> new GetPath(io.field(INODE, GetPath::inode)))
          .add(20, FindLock.class, QueryCodec::findLock)
          .add(21, ReadDirectories.class, QueryCodec::readDirectories)
          .add(23, GetSettings.class, io -> new GetSettings(io.field(INODE, GetSettings::inode)))
          .add(25, RoomFor.class, QueryCodec::roomFor)
          .add(26, Query.GetSavings.class, _ -> new Query.GetSavings())
          .add(29, GetInlineData.class, QueryCodec::getInlineData)
          .add(30, Query.ListSnapshots.class, SnapshotCodec::list)
          .add(31, Query.ListIncompleteSnapshots.class, SnapshotCodec::listIncomplete)
          .add(40, Query.ChangedDirectories.class, TreeCodec::query)
          .add(60, GetUsage.class, io -> new GetUsage(io.field(INODE, GetUsage::inode)))
          .add(61, Query.ListQuotas.class, UsageCodec::listQuotas)
          .add(62, Query.ListLimits.class, UsageCodec::listLimits)
          .add(63, Query.GetLimits.class, UsageCodec::getLimits)
          .add(64, Query.ListTrash.class, TrashListCodec::query)
          // Only decoded: clients of 0.4.0 send it until their first keep-alive is answered.
          .addIf(70, GetFileMaps.class, _ -> false, QueryCodec::getFileMaps)
          .add(71, GetListings.class, io -> new GetListings(inodes(io, Query.DIRECTORIES_MAX)))
          .add(72, GetNames.class, io -> new GetNames(inodes(io, Query.DIRECTORIES_MAX)))
          .add(73, GetInodes.class, io -> new GetInodes(inodes(io, Query.PAGE_MAX)))
          .add(80, Query.ListLostFiles.class, LostFilesCodec::query)
          .add(81, GetFileMap.class, QueryCodec::getFileMap)
          .add(82, GetFileMaps.class, QueryCodec::getFileMaps)
          .add(90, Query.GetScope.class, _ -> new Query.GetScope())
          .addIf(91, Lookup.class, Lookup::withMap, io -> lookup(io, true))
          .addIf(92, GetAttributes.class, GetAttributes::withMap, io -> getAttributes(io, true))
          .retire(7, 15, 22, 24)
          .build();

  public static final WireCodec<Query> MESSAGE = WireCodec.of("query", QUERY);

  private QueryCodec() {}

  private static Lookup lookup(FieldIo<Lookup> io, boolean withMap) {
    InodeId base = io.field(INODE, Lookup::base);
    List<FileName> names = io.field(list8("names", Query.CHAIN_MAX, NAME), Lookup::names);
    if (names.isEmpty()) {
      io.rejectIfReading("names: want 1.." + Query.CHAIN_MAX + ", have 0");
    }
    return new Lookup(
        base, names, io.u31("page entries", Query.PAGE_MAX, Lookup::pageEntries), withMap);
  }

  private static GetAttributes getAttributes(FieldIo<GetAttributes> io, boolean withMap) {
    return new GetAttributes(io.field(INODE, GetAttributes::inode), withMap);
  }

  private static ReadDirectory readDirectory(FieldIo<ReadDirectory> io) {
    return new ReadDirectory(
        io.field(INODE, ReadDirectory::directory),
        io.i64(ReadDirectory::cookie),
        io.u31("entries", Query.PAGE_MAX, ReadDirectory::entriesMax),
        io.flag("with attributes", ReadDirectory::withAttributes));
  }

  private static GetXattr getXattr(FieldIo<GetXattr> io) {
    return new GetXattr(io.field(INODE, GetXattr::inode), io.field(XATTR_NAME, GetXattr::name));
  }

  private static OrphansAfter orphansAfter(FieldIo<OrphansAfter> io) {
    return new OrphansAfter(
        io.u63("orphan sequence", OrphansAfter::orphanSequence),
        io.u31("orphans", Mutation.HELD_MAX, OrphansAfter::countMax));
  }

  private static FindLock findLock(FieldIo<FindLock> io) {
    return new FindLock(
        io.field(SESSION, FindLock::session),
        io.field(INODE, FindLock::inode),
        io.field(LockCodec.LOCK, FindLock::lock));
  }

  private static ReadDirectories readDirectories(FieldIo<ReadDirectories> io) {
    return new ReadDirectories(
        io.field(list8("directories", Query.DIRECTORIES_MAX, INODE), ReadDirectories::directories));
  }

  private static RoomFor roomFor(FieldIo<RoomFor> io) {
    return new RoomFor(
        io.field(INODE, RoomFor::inode),
        io.field(list16("ranges", Mutation.SEGMENTS_MAX, QueryCodec::range), RoomFor::ranges));
  }

  private static ByteRange range(FieldIo<ByteRange> io) {
    return new ByteRange(io.u63("offset", ByteRange::offset), io.u63("length", ByteRange::length));
  }

  private static GetInlineData getInlineData(FieldIo<GetInlineData> io) {
    return new GetInlineData(io.field(INODE, GetInlineData::inode));
  }

  private static GetFileMap getFileMap(FieldIo<GetFileMap> io) {
    return new GetFileMap(
        io.field(INODE, GetFileMap::inode),
        io.u63("offset", GetFileMap::offset),
        io.u63("length", GetFileMap::length));
  }

  private static GetFileMaps getFileMaps(FieldIo<GetFileMaps> io) {
    return new GetFileMaps(inodes(io, GetFileMaps.INODES_MAX));
  }

  private static <Q extends Prefetch> List<InodeId> inodes(FieldIo<Q> io, int limit) {
    return io.field(list16("inodes", limit, INODE), Prefetch::inodes);
  }
}
