package io.distfs.rules.query;

import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SnapshotLinks;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the directories that a comparison of two snapshots has to enter. Every inode of the older
 * one that changed before the newer is pinned under a number from the older up to the newer,
 * exclusive. Numbers are read downwards, because a purge between two pages moves pins that way. One
 * page.
 */
final class ChangeReader {
  private static final int INODES_MAX = 1024;

  private final MetaReader reader;
  private final long older;
  private final long newer;
  private final Set<InodeId> marked = new LinkedHashSet<>();

  private ChangeReader(MetaReader reader, long older, long newer) {
    this.reader = reader;
    this.older = older;
    this.newer = newer;
  }

  static Answer read(MetaReader reader, Query.ChangedDirectories query) {
    long first = number(reader, query.older());
    long second = number(reader, query.newer());
    long top = Math.max(first, second) - 1;
    byte[] position =
        query.position().length() == 0 ? Keys.of(top, 0) : query.position().toByteArray();
    Refusal.when(
        position.length != 2 * Long.BYTES || Keys.numberAt(position, 0) > top, Errno.EINVAL);
    return new ChangeReader(reader, Math.min(first, second), top + 1)
        .page(Keys.numberAt(position, 0), Keys.numberAt(position, Long.BYTES));
  }

  private static long number(MetaReader reader, InodeId root) {
    SnapshotRecord snapshot =
        SnapshotIds.isVirtual(root) ? SnapshotTable.inSlot(reader, SnapshotIds.slot(root)) : null;
    if (snapshot == null || snapshot.isDeleted()) {
      throw new Refusal(Errno.ESTALE);
    }
    return snapshot.number();
  }

  private Answer page(long firstNumber, long firstInode) {
    long number = firstNumber;
    long inode = firstInode;
    for (int seeks = 0; number >= older && seeks < INODES_MAX; seeks++) {
      // A seek for each inode: a large file may have millions of pins.
      try (MetaReader.Cursor pins =
          reader.scan(Table.PIN, Keys.of(number, inode), Keys.of(number + 1))) {
        if (pins.next()) {
          InodeId changed = HistoryKey.inode(Keys.tail(pins.key()));
          markAbove(changed);
          if (HistoryKey.table(Keys.tail(pins.key())) == Table.SETTINGS) {
            marked.add(changed); // it sorts last, so nothing else shows this change
          }
          inode = changed.value() + 1;
        } else {
          number--;
          inode = 0;
        }
      }
    }
    return new Answer.Changed(
        List.copyOf(marked),
        number < older ? ByteString.EMPTY : ByteString.wrap(Keys.of(number, inode)));
  }

  /** A directory that changed itself shows that by its version. */
  private void markAbove(InodeId changed) {
    ArrayDeque<InodeId> open = new ArrayDeque<>(List.of(changed));
    while (!open.isEmpty()) {
      InodeId id = open.pop();
      SnapshotLinks links = new SnapshotLinks(reader, id, new Records(reader).inode(id), older);
      for (SnapshotLinks.Link link; (link = links.next()) != null; ) {
        if (links.shown(link, older) != null && marked.add(link.directory())) {
          Refusal.when(marked.size() > Answer.Changed.DIRECTORIES_MAX, Errno.E2BIG);
          if (!hasChanged(link.directory())) {
            open.push(link.directory());
          }
        }
      }
    }
  }

  /** Then a climb starts there anyway. Otherwise each page of a deep chain would pass all of it. */
  private boolean hasChanged(InodeId directory) {
    byte[] key = Keys.of(directory);
    return reader.firstKey(
            Table.HISTORY,
            HistoryKey.of(Table.INODE, key, older),
            HistoryKey.of(Table.INODE, key, newer))
        != null;
  }
}
