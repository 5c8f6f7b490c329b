package io.distfs.rules.query;

import io.distfs.rules.inode.NewNode;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.SnapshotCounters;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The rows of a {@code .snapshots} directory, made up from {@link SnapshotTable}. Stateless. */
public final class SnapshotDirectory {
  private static final int MODE = 0555;

  /** The cookie of {@code .snapshots} in its parent; no listing gets that far. */
  private static final long OWN_COOKIE = Long.MAX_VALUE;

  private static final byte[] NAME = SnapshotInfo.DIRECTORY_NAME.bytes();

  private SnapshotDirectory() {}

  /** The cookie of a snapshot's entry. */
  public static long cookie(long snapshot) {
    return DirectoryEntry.FIRST_COOKIE + snapshot;
  }

  /** The entry {@code .snapshots}, if that is what a key in a live directory asks for. */
  static byte @Nullable [] ownEntry(MetaReader reader, Table table, byte[] key) {
    boolean isAsked =
        table == Table.DENTRY
            ? Arrays.equals(key, Long.BYTES, key.length, NAME, 0, NAME.length)
            : table == Table.COOKIE && Keys.numberAt(key, Long.BYTES) == OWN_COOKIE;
    InodeId directory = new InodeId(Keys.numberAt(key, 0));
    return isAsked && SnapshotTable.hasNamed(reader, directory)
        ? encode(
            table,
            new Dentry(
                SnapshotInfo.DIRECTORY_NAME,
                SnapshotIds.listOf(directory),
                FileType.DIRECTORY,
                OWN_COOKIE))
        : null;
  }

  static byte @Nullable [] get(MetaReader reader, InodeId directory, Table table, byte[] key) {
    if (table == Table.INODE) {
      return inode(reader, directory);
    }
    SnapshotRecord snapshot = null;
    if (table == Table.DENTRY) {
      snapshot = SnapshotTable.named(reader, directory, DentryCodec.name(Keys.tail(key)));
    } else if (table == Table.COOKIE) {
      long number = Keys.numberAt(key, Long.BYTES) - DirectoryEntry.FIRST_COOKIE;
      snapshot = SnapshotTable.inSlot(reader, SnapshotIds.slot(number));
      if (snapshot != null
          && (snapshot.number() != number || !snapshot.directory().equals(directory))) {
        return null;
      }
    }
    return snapshot == null || snapshot.isDeleted() || snapshot.name() == null
        ? null
        : encode(table, entry(directory, snapshot.number(), snapshot.name()));
  }

  static MetaReader.Cursor scan(
      MetaReader reader, InodeId directory, Table table, byte[] from, byte[] to) {
    MetaTransaction rows = new MetaTransaction(reader); // never written: only sorts them
    if (table == Table.DENTRY || table == Table.COOKIE) {
      InodeId list = SnapshotIds.listOf(directory);
      for (SnapshotInfo snapshot : SnapshotTable.namedOf(reader, directory)) {
        Dentry entry = entry(directory, snapshot.number(), snapshot.name());
        byte[] key =
            table == Table.DENTRY
                ? Keys.dentry(list, entry.name())
                : Keys.cookie(list, entry.cookie());
        rows.put(table, key, encode(table, entry));
      }
    }
    return rows.scan(table, from, to);
  }

  private static byte @Nullable [] inode(MetaReader reader, InodeId directory) {
    if (!SnapshotTable.hasNamed(reader, directory)) {
      return null;
    }
    long newest = SnapshotTable.newest(reader, directory, Long.MAX_VALUE);
    Timestamp time = SnapshotTable.existing(reader, newest).created();
    Inode inode = new Inode(SnapshotIds.listOf(directory));
    inode.mode = FileType.DIRECTORY.modeBits() | MODE;
    inode.nlink = 1; // "subdirectories are not counted", as on btrfs
    inode.size = NewNode.DIRECTORY_BYTES;
    inode.atime = time;
    inode.mtime = time;
    inode.ctime = time;
    inode.btime = time;
    inode.version = SnapshotCounters.read(reader).version();
    inode.parent = directory.value();
    inode.parentCookie = OWN_COOKIE;
    inode.nextCookie = cookie(newest) + 1;
    return InodeCodec.encode(inode);
  }

  private static Dentry entry(InodeId directory, long number, FileName name) {
    return new Dentry(name, SnapshotIds.of(number, directory), FileType.DIRECTORY, cookie(number));
  }

  private static byte[] encode(Table table, Dentry entry) {
    return table == Table.DENTRY
        ? DentryCodec.encodeDentry(entry)
        : DentryCodec.encodeCookie(entry);
  }
}
