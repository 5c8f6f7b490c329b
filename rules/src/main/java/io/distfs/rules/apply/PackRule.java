package io.distfs.rules.apply;

import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.Birth;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Pin;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.VersionCursor;
import io.distfs.rules.row.VisibleRows;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Versions;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.PackRange;
import io.distfs.shared.message.Result;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Points ranges of many files at a pack. As in {@link RepackRule}, rows change in place and keep
 * their birth, so snapshots follow, and no time changes. Used for one command.
 */
final class PackRule {
  private final Transition transition;
  private final MetaTransaction transaction;
  private final BlockId pack;
  private final Set<InodeId> files = new HashSet<>();
  private int visitsLeft = Mutation.Repack.VISITS_MAX;

  private PackRule(Transition transition, BlockId pack) {
    this.transition = transition;
    this.transaction = transition.transaction();
    this.pack = pack;
  }

  static Result pack(Transition transition, Mutation.Pack command) {
    BlockInfo block = command.block();
    for (PackRange range : command.ranges()) {
      Refusal.when(
          range.length() < 1 || range.target() + range.length() > block.logicalLength(),
          Errno.EINVAL);
      Refusal.when(
          switch (range) {
            case PackRange.Stored stored -> stored.source().block().equals(block.block());
            case PackRange.Inline inline -> inline.offset() > Long.MAX_VALUE - inline.length();
          },
          Errno.EINVAL);
    }
    PackRule rule = new PackRule(transition, block.block());
    RepackRule.admit(transition, block, () -> rule.repoint(command.ranges()));
    return new Result.Collected(rule.files.size(), false);
  }

  private int repoint(List<PackRange> ranges) {
    int references = 0;
    for (PackRange range : ranges) {
      int made =
          switch (range) {
            case PackRange.Stored stored -> repointExtents(stored);
            case PackRange.Inline inline -> replaceInline(inline) ? 1 : 0;
          };
      if (made > 0) {
        files.add(SnapshotIds.live(range.inode()));
      } else {
        transition.noteChurn(range.inode(), 0); // the pack has dead bytes from the start
      }
      references += made;
    }
    return references;
  }

  private int repointExtents(PackRange.Stored range) {
    Extent source = range.source();
    if (transition.isInSnapshot(range.inode())) {
      return RepackRule.replaceInHistory(transition, range.inode(), source, copyOf(source, range))
          ? 1
          : 0;
    }
    int made = 0;
    for (Extent found :
        new StoredExtents(transaction).endingIn(range.inode(), source, visitsLeft)) {
      visitsLeft--;
      if (StoredExtents.isPartOf(found, source)) {
        byte[] key = Keys.segment(range.inode(), found);
        transaction.putInPlace(
            Table.EXTENT,
            key,
            transaction.birth(Table.EXTENT, key),
            SegmentCodec.encodeExtent(copyOf(found, range)));
        Blocks.dropRepacked(transition, found.block(), 1);
        made++;
      }
    }
    return made;
  }

  private Extent copyOf(Extent part, PackRange.Stored range) {
    return new Extent(
        part.offset(),
        part.length(),
        pack,
        range.target() + (int) (part.offset() - range.source().offset()));
  }

  private boolean replaceInline(PackRange.Inline range) {
    Extent copy = new Extent(range.offset(), range.length(), pack, range.target());
    boolean isReplaced =
        transition.isInSnapshot(range.inode())
            ? replaceInHistory(range.inode(), copy)
            : replaceLive(range, copy);
    if (isReplaced) {
      transition.counters().inlineBytes -= copy.length();
    }
    return isReplaced;
  }

  private boolean replaceLive(PackRange.Inline range, Extent copy) {
    Inode inode = transition.find(range.inode());
    if (inode == null
        || inode.orphanSequence != 0
        || !Versions.areEquivalent(inode.contentVersion, range.contentVersion())) {
      return false;
    }
    byte[] key = Keys.segment(inode.id, copy);
    byte[] row = VisibleRows.of(transaction).get(Table.INLINE, key);
    if (row == null || !hasLength(row, copy)) {
      return false;
    }
    transaction.deleteInPlace(Table.INLINE, key);
    transaction.putInPlace(Table.EXTENT, key, Birth.of(row), SegmentCodec.encodeExtent(copy));
    inode.inlineBytes -= copy.length();
    if (!inode.dirty) {
      // A mount that kept its map, or claimed the file by its old version, would mispredict the
      // inline bytes.
      inode.contentVersion += Versions.PACK_STEP;
      inode.version += Versions.PACK_STEP;
      transition.changeInPlace(inode);
    }
    return true;
  }

  /** A row of the history never changes, so its key identifies its bytes. */
  private boolean replaceInHistory(InodeId virtual, Extent copy) {
    SnapshotRecord snapshot = SnapshotTable.inSlot(transaction, SnapshotIds.slot(virtual));
    if (snapshot == null || snapshot.isDeleted()) {
      return false;
    }
    byte[] liveKey = Keys.segment(SnapshotIds.live(virtual), copy);
    try (MetaReader.Cursor versions =
        VersionCursor.versionsFrom(transaction, snapshot.number(), Table.INLINE, liveKey)) {
      if (!versions.next()) {
        return false;
      }
      byte[] oldKey = versions.key();
      byte[] row = versions.value();
      // Absent while the purge of a newer snapshot has yet to pass it on.
      byte[] pin = transaction.get(Table.PIN, Pin.key(snapshot.number(), oldKey));
      if (pin == null || !hasLength(row, copy)) {
        return false;
      }
      byte[] newKey = HistoryKey.of(Table.EXTENT, liveKey, HistoryKey.last(oldKey));
      transaction.delete(Table.HISTORY, oldKey);
      transaction.delete(Table.PIN, Pin.key(snapshot.number(), oldKey));
      transaction.putInPlace(Table.HISTORY, newKey, Birth.of(row), SegmentCodec.encodeExtent(copy));
      transaction.put(Table.PIN, Pin.key(snapshot.number(), newKey), pin);
      return true;
    }
  }

  private static boolean hasLength(byte[] inlineRow, Extent copy) {
    return Birth.payloadBytes(inlineRow) == SegmentCodec.inlineValueBytes(copy.length());
  }
}
