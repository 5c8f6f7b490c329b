package io.distfs.rules.query;

import io.distfs.rules.row.Ancestors;
import io.distfs.rules.row.Counters;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SavingsRow;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UnflushedMounts;
import io.distfs.rules.row.XattrNames;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Answers queries from one view of the state; a snapshot of the store, so that all parts of an
 * answer are of one moment. Not thread-safe.
 */
public final class NamespaceReader {
  private final SnapshotReader snapshots;
  private final Records records;

  /** Over a view of the state. */
  public NamespaceReader(MetaReader reader) {
    this(reader, null);
  }

  /** The same, with what earlier requests have found. */
  public NamespaceReader(MetaReader reader, @Nullable ReachCache cache) {
    this.snapshots = new SnapshotReader(reader, cache);
    this.records = new Records(snapshots, new Ancestors());
  }

  /**
   * The answer; a refusal is {@link Answer.Refused}.
   *
   * @param space told by {@link Query.StatFilesystem} and {@link Query.RoomFor}
   */
  public Answer answer(Query query, Space space) {
    return answer(query, space, need -> need.room(space));
  }

  /**
   * As {@link #answer(Query, Space)}.
   *
   * @param rooms judges what {@link Query.RoomFor} asks for
   */
  public Answer answer(Query query, Space space, Function<SpaceNeed, Answer> rooms) {
    try {
      return switch (query) {
        case Query.Lookup lookup -> DirectoryReader.lookup(records, lookup);
        case Query.GetAttributes get -> getAttributes(get);
        case Query.ReadDirectory read -> DirectoryReader.list(records, read);
        case Query.ReadDirectories read -> DirectoryReader.listAll(records, read);
        case Query.ChangedDirectories changed -> ChangeReader.read(records.reader(), changed);
        case Query.GetListings get -> DirectoryReader.listSmall(records, get.inodes(), true);
        case Query.GetNames get -> DirectoryReader.listSmall(records, get.inodes(), false);
        case Query.GetInodes get -> FileMapReader.readAttributes(records, get);
        case Query.GetFileMaps get -> FileMapReader.readAll(records, get);
        case Query.ReadLink read -> readLink(read);
        case Query.GetXattr get -> getXattr(get);
        case Query.ListXattrs list -> listXattrs(list);
        case Query.GetFileMap get -> FileMapReader.read(records, get);
        case Query.ListIncompleteSnapshots list ->
            UnflushedMounts.after(records.reader(), list.after(), _ -> true);
        case Query.GetScope _ -> throw new Refusal(Errno.ENODATA);
        case Query.ListSnapshots list -> new StoredSnapshots(records.reader()).list(list);
        case Query.RoomFor room -> withSettings(rooms.apply(RoomReader.read(records, room)));
        case Query.GetUsage get ->
            new StoredUsage(records.reader()).get(get.inode(), statistics(space).statistics());
        case Query.ListQuotas list ->
            new StoredUsage(records.reader()).list(list.after(), statistics(space).statistics());
        case Query.ListLimits list -> new LimitReader(records.reader()).list(list.after());
        case Query.GetLimits get -> new LimitReader(records.reader()).get(get);
        case Query.ListTrash list -> new TrashReader(records, list).page();
        case Query.ListLostFiles list -> new LostFileReader(records).read(list.position());
        case Query.GetSavings _ -> SavingsRow.read(records.reader());
        case Query.StatFilesystem _ -> statistics(space);
        case Query.OrphansAfter after -> orphansAfter(after);
        case Query.GetInlineData get -> FileMapReader.readInline(records, get.inode());
        case Query.GetSettings get ->
            new Answer.Settings(
                new StoredSettings(snapshots)
                    .effective(records.require(get.inode()).id, snapshots::nextWithSettings));
        case Query.GetPath get -> PathReader.path(records, get.inode());
        case Query.FindLock find ->
            new Answer.Lock(LockReader.find(records, find.session(), find.inode(), find.lock()));
      };
    } catch (Refusal refusal) {
      return new Answer.Refused(refusal.errno());
    }
  }

  private Answer withSettings(Answer answer) {
    return answer instanceof Answer.Room room
        ? new Answer.Room(
            room.spareBytes(), room.newBytes(), new StoredSettings(records.reader()).hasAny())
        : answer;
  }

  private Answer getAttributes(Query.GetAttributes query) {
    Inode inode = records.require(query.inode());
    FileMap map = query.withMap() ? FileMapReader.readSmall(records, inode) : null;
    return map != null ? new Answer.Map(map) : new Answer.Node(inode.attributes());
  }

  private Answer readLink(Query.ReadLink query) {
    Inode inode = records.require(query.inode());
    Refusal.when(!inode.isSymlink(), Errno.EINVAL);
    return new Answer.Bytes(inode.target);
  }

  private Answer getXattr(Query.GetXattr query) {
    XattrNames.check(query.name());
    Inode inode = records.require(query.inode());
    Refusal.when(inode.isSymlink() && AccessListNames.has(query.name()), Errno.EOPNOTSUPP);
    ByteString value = Xattrs.get(records, inode, query.name());
    if (value == null) {
      throw new Refusal(Errno.ENODATA);
    }
    return new Answer.Bytes(value);
  }

  private Answer listXattrs(Query.ListXattrs query) {
    Inode inode = records.require(query.inode());
    List<ByteString> names = new ArrayList<>();
    if (inode.xattrBytes > 0) {
      try (MetaReader.Cursor cursor =
          records.reader().scan(Table.XATTR, Keys.of(inode.id), Keys.after(inode.id))) {
        while (cursor.next()) {
          names.add(ByteString.wrap(Keys.tail(cursor.key())));
        }
      }
    }
    return new Answer.Names(names);
  }

  private Answer.Statistics statistics(Space space) {
    Counters counters = records.counters();
    return new Answer.Statistics(
        new FilesystemStatistics(
            space.usableBytes(),
            Math.max(0, space.spareBytes() - counters.reservedBytes),
            counters.inodes,
            InodeId.NUMBER_MAX - counters.nextInode));
  }

  private Answer orphansAfter(Query.OrphansAfter query) {
    Refusal.when(query.countMax() < 1 || query.orphanSequence() < 0, Errno.EINVAL);
    int limit = Math.min(query.countMax(), Mutation.HELD_MAX);
    List<InodeId> inodes = new ArrayList<>();
    long last = query.orphanSequence();
    try (MetaReader.Cursor cursor =
        records.reader().scan(Table.ORPHAN, Keys.of(query.orphanSequence() + 1), Keys.END)) {
      while (cursor.next()) {
        if (inodes.size() == limit) {
          return new Answer.Orphans(inodes, last);
        }
        last = Keys.numberAt(cursor.key(), 0);
        inodes.add(OrphanRecord.decode(last, cursor.value()).inode());
      }
    }
    return new Answer.Orphans(inodes, records.counters().orphanSequence);
  }
}
