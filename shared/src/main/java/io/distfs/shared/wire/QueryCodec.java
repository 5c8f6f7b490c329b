package io.distfs.shared.wire;

import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/** Bytes of a question to the namespace: one byte that says which, then its fields. Stateless. */
public final class QueryCodec {
  private static final int LOOKUP = 1;
  private static final int GET_ATTRIBUTES = 2;
  private static final int READ_DIRECTORY = 3;
  private static final int READ_LINK = 4;
  private static final int GET_XATTR = 5;
  private static final int LIST_XATTRS = 6;
  private static final int STAT_FILESYSTEM = 8;
  private static final int ORPHANS_AFTER = 9;
  private static final int GET_PATH = 10;
  private static final int CHANGED_DIRECTORIES = 40;
  private static final int GET_SETTINGS = 23;
  private static final int GET_INLINE_DATA = 29;
  private static final int GET_USAGE = 60;
  private static final int LIST_QUOTAS = 61;
  private static final int LIST_LIMITS = 62;
  private static final int GET_LIMITS = 63;
  private static final int LIST_TRASH = 64;
  private static final int ROOM_FOR = 25;
  private static final int GET_SAVINGS = 26;
  private static final int LIST_LOST_FILES = 80;
  private static final int FIND_LOCK = 20;
  private static final int LIST_SNAPSHOTS = 30;
  private static final int LIST_INCOMPLETE_SNAPSHOTS = 31;
  private static final int READ_DIRECTORIES = 21;
  private static final int GET_FILE_MAP = 81;
  private static final int GET_FILE_MAPS = 82;
  private static final int GET_LISTINGS = 71;
  private static final int GET_NAMES = 72;
  private static final int GET_INODES = 73;
  private static final int GET_SCOPE = 90;

  /** Only decoded: clients of 0.4.0 send it until their first keep-alive is answered. */
  private static final int GET_FILE_MAPS_PREVIOUS = 70;

  /** Never reused, since a program older than 0.4.0 would misread the response. */
  private static final Set<Integer> RETIRED = Set.of(7, 15, 22, 24);

  /** Offset and length. */
  private static final int RANGE_BYTES = 16;

  /** Length and one byte. */
  private static final int NAME_BYTES_MIN = 2;

  private QueryCodec() {}

  /** The query as a message. */
  public static ByteBuffer encode(Query query) {
    return Decoding.encode(query, QueryCodec::write);
  }

  /**
   * The query of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one query
   */
  public static Query decode(ByteBuffer bytes) {
    return Decoding.decode("query", bytes, QueryCodec::read);
  }

  /** Writes a query. */
  public static void write(WireWriter writer, Query query) {
    switch (query) {
      case Query.Lookup lookup -> {
        writer.u8(LOOKUP);
        IdCodec.write(writer, lookup.base());
        writer.count8("names", lookup.names().size(), Query.CHAIN_MAX);
        Decoding.writeAll(writer, lookup.names(), BytesCodec::write);
        writer.u31("page entries", lookup.pageEntries(), Query.PAGE_MAX);
      }
      case Query.GetAttributes get -> inode(writer, GET_ATTRIBUTES, get.inode());
      case Query.ReadDirectory read -> writePage(writer, read);
      case Query.ReadDirectories read -> {
        writer.u8(READ_DIRECTORIES);
        writer.count8("directories", read.directories().size(), Query.DIRECTORIES_MAX);
        Decoding.writeAll(writer, read.directories(), IdCodec::write);
      }
      case Query.ChangedDirectories changed -> {
        writer.u8(CHANGED_DIRECTORIES);
        TreeCodec.write(writer, changed);
      }
      case Query.GetFileMaps get ->
          writePrefetch(writer, GET_FILE_MAPS, get, Query.GetFileMaps.INODES_MAX);
      case Query.GetListings get -> writePrefetch(writer, GET_LISTINGS, get, Query.DIRECTORIES_MAX);
      case Query.GetNames get -> writePrefetch(writer, GET_NAMES, get, Query.DIRECTORIES_MAX);
      case Query.GetInodes get -> writePrefetch(writer, GET_INODES, get, Query.PAGE_MAX);
      case Query.ReadLink read -> inode(writer, READ_LINK, read.inode());
      case Query.GetXattr get -> {
        inode(writer, GET_XATTR, get.inode());
        BytesCodec.write(writer, "xattr name", get.name(), WireLimits.XATTR_NAME_BYTES_MAX);
      }
      case Query.ListXattrs list -> inode(writer, LIST_XATTRS, list.inode());
      case Query.GetFileMap get -> {
        inode(writer, GET_FILE_MAP, get.inode());
        writer.u63("offset", get.offset());
        writer.u63("length", get.length());
      }
      case Query.RoomFor room -> {
        inode(writer, ROOM_FOR, room.inode());
        writer.count16("ranges", room.ranges().size(), Mutation.SEGMENTS_MAX);
        for (ByteRange range : room.ranges()) {
          writer.u63("offset", range.offset());
          writer.u63("length", range.length());
        }
      }
      case Query.ListLostFiles list -> {
        writer.u8(LIST_LOST_FILES);
        LostFilesCodec.writePosition(writer, list.position());
      }
      case Query.GetSavings _ -> writer.u8(GET_SAVINGS);
      case Query.GetScope _ -> writer.u8(GET_SCOPE);
      case Query.StatFilesystem _ -> writer.u8(STAT_FILESYSTEM);
      case Query.OrphansAfter after -> {
        writer.u8(ORPHANS_AFTER);
        writer.u63("orphan sequence", after.orphanSequence());
        writer.u31("orphans", after.countMax(), Mutation.HELD_MAX);
      }
      case Query.GetUsage get -> inode(writer, GET_USAGE, get.inode());
      case Query.ListQuotas list -> {
        writer.u8(LIST_QUOTAS);
        SettingsCodec.write(writer, list.after());
      }
      case Query.ListLimits list -> {
        writer.u8(LIST_LIMITS);
        SettingsCodec.write(writer, list.after());
      }
      case Query.GetLimits get -> {
        writer.u8(GET_LIMITS);
        UsageCodec.write(writer, get);
      }
      case Query.ListTrash list -> {
        writer.u8(LIST_TRASH);
        TrashListCodec.write(writer, list);
      }
      case Query.GetSettings get -> inode(writer, GET_SETTINGS, get.inode());
      case Query.GetInlineData get -> inode(writer, GET_INLINE_DATA, get.inode());
      case Query.GetPath get -> inode(writer, GET_PATH, get.inode());
      case Query.ListIncompleteSnapshots list -> {
        writer.u8(LIST_INCOMPLETE_SNAPSHOTS);
        writer.u63("snapshot", list.after());
      }
      case Query.ListSnapshots list -> {
        writer.u8(LIST_SNAPSHOTS);
        SnapshotCodec.write(writer, list);
      }
      case Query.FindLock find -> {
        writer.u8(FIND_LOCK);
        IdCodec.write(writer, find.session());
        IdCodec.write(writer, find.inode());
        LockCodec.write(writer, find.lock());
      }
    }
  }

  /** Reads a query. */
  public static Query read(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case LOOKUP -> readLookup(reader);
      case GET_ATTRIBUTES -> new Query.GetAttributes(IdCodec.readInode(reader));
      case READ_DIRECTORY -> readPage(reader);
      case READ_DIRECTORIES -> readDirectories(reader);
      case CHANGED_DIRECTORIES -> TreeCodec.readQuery(reader);
      case GET_FILE_MAPS, GET_FILE_MAPS_PREVIOUS ->
          new Query.GetFileMaps(readInodes(reader, Query.GetFileMaps.INODES_MAX));
      case GET_LISTINGS -> new Query.GetListings(readInodes(reader, Query.DIRECTORIES_MAX));
      case GET_NAMES -> new Query.GetNames(readInodes(reader, Query.DIRECTORIES_MAX));
      case GET_INODES -> new Query.GetInodes(readInodes(reader, Query.PAGE_MAX));
      case READ_LINK -> new Query.ReadLink(IdCodec.readInode(reader));
      case GET_XATTR ->
          new Query.GetXattr(
              IdCodec.readInode(reader),
              BytesCodec.read(reader, "xattr name", WireLimits.XATTR_NAME_BYTES_MAX));
      case LIST_XATTRS -> new Query.ListXattrs(IdCodec.readInode(reader));
      case GET_FILE_MAP ->
          new Query.GetFileMap(
              IdCodec.readInode(reader), reader.u63("offset"), reader.u63("length"));
      case ROOM_FOR -> readRoomFor(reader);
      case LIST_LOST_FILES -> new Query.ListLostFiles(LostFilesCodec.readPosition(reader));
      case GET_SAVINGS -> new Query.GetSavings();
      case GET_SCOPE -> new Query.GetScope();
      case STAT_FILESYSTEM -> new Query.StatFilesystem();
      case ORPHANS_AFTER ->
          new Query.OrphansAfter(
              reader.u63("orphan sequence"), reader.u31("orphans", Mutation.HELD_MAX));
      case GET_USAGE -> new Query.GetUsage(IdCodec.readInode(reader));
      case LIST_QUOTAS -> new Query.ListQuotas(SettingsCodec.readOwner(reader));
      case LIST_LIMITS -> new Query.ListLimits(SettingsCodec.readOwner(reader));
      case GET_LIMITS -> UsageCodec.readQuery(reader);
      case LIST_TRASH -> TrashListCodec.readQuery(reader);
      case GET_SETTINGS -> new Query.GetSettings(IdCodec.readInode(reader));
      case GET_INLINE_DATA -> new Query.GetInlineData(IdCodec.readInode(reader));
      case GET_PATH -> new Query.GetPath(IdCodec.readInode(reader));
      case LIST_INCOMPLETE_SNAPSHOTS -> new Query.ListIncompleteSnapshots(reader.u63("snapshot"));
      case LIST_SNAPSHOTS -> SnapshotCodec.readList(reader);
      case FIND_LOCK ->
          new Query.FindLock(
              IdCodec.readSession(reader), IdCodec.readInode(reader), LockCodec.read(reader));
      default ->
          throw RETIRED.contains(tag) ? reader.retired("query", tag) : reader.unknown("query", tag);
    };
  }

  private static void writePrefetch(
      WireWriter writer, int tag, Query.Prefetch query, int countMax) {
    writer.u8(tag);
    writer.count16("inodes", query.inodes().size(), countMax);
    Decoding.writeAll(writer, query.inodes(), IdCodec::write);
  }

  private static List<InodeId> readInodes(WireReader reader, int countMax) {
    int count = reader.count16("inodes", countMax, Long.BYTES);
    return Decoding.readAll(reader, count, IdCodec::readInode);
  }

  private static void writePage(WireWriter writer, Query.ReadDirectory read) {
    inode(writer, READ_DIRECTORY, read.directory());
    writer.i64(read.cookie());
    writer.u31("entries", read.entriesMax(), Query.PAGE_MAX);
    writer.flag(read.withAttributes());
  }

  private static Query.ReadDirectory readPage(WireReader reader) {
    return new Query.ReadDirectory(
        IdCodec.readInode(reader),
        reader.i64(),
        reader.u31("entries", Query.PAGE_MAX),
        reader.flag("with attributes"));
  }

  private static Query.ReadDirectories readDirectories(WireReader reader) {
    int count = reader.count8("directories", Query.DIRECTORIES_MAX, Long.BYTES);
    return new Query.ReadDirectories(Decoding.readAll(reader, count, IdCodec::readInode));
  }

  private static Query.RoomFor readRoomFor(WireReader reader) {
    InodeId inode = IdCodec.readInode(reader);
    int count = reader.count16("ranges", Mutation.SEGMENTS_MAX, RANGE_BYTES);
    return new Query.RoomFor(inode, Decoding.readAll(reader, count, QueryCodec::readRange));
  }

  private static ByteRange readRange(WireReader reader) {
    long offset = reader.u63("offset");
    long length = reader.u63("length");
    try {
      return new ByteRange(offset, length);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a range", e);
    }
  }

  private static Query.Lookup readLookup(WireReader reader) {
    InodeId base = IdCodec.readInode(reader);
    int count = reader.count8("names", Query.CHAIN_MAX, NAME_BYTES_MIN);
    if (count == 0) {
      throw reader.invalid("names: want 1.." + Query.CHAIN_MAX + ", have 0", null);
    }
    List<FileName> names = Decoding.readAll(reader, count, BytesCodec::readName);
    return new Query.Lookup(base, names, reader.u31("page entries", Query.PAGE_MAX));
  }

  private static void inode(WireWriter writer, int tag, InodeId inode) {
    writer.u8(tag);
    IdCodec.write(writer, inode);
  }
}
