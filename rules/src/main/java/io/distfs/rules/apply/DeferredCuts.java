package io.distfs.rules.apply;

import io.distfs.rules.row.DeferredCut;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.InodeId;

/**
 * Makes a cut of any size atomic: the command hides the rows that it cannot delete, and the leader
 * has them deleted afterwards. Only new snapshots wait for that, because the history could not tell
 * that they must not show these rows. Stateless.
 */
final class DeferredCuts {
  private DeferredCuts() {}

  /** Takes the rows of {@code from <= x < to} out of the file. None may cross either end. */
  static void defer(Transition transition, Inode inode, long from, long to) {
    MetaTransaction transaction = transition.transaction();
    RowBytes bytes = RowBytes.within(transaction, inode, from, to);
    if (bytes.allocated() == 0) {
      return;
    }
    inode.allocatedBytes -= bytes.allocated();
    inode.inlineBytes -= Math.toIntExact(bytes.inline());
    long first = from;
    long last = to - 1;
    DeferredCut earlier = DeferredCut.overlapping(transaction, inode.id, first, last);
    for (int merged = 0; earlier != null; merged++) {
      Refusal.when(merged == Limits.CUTS_PER_ENTRY_MAX, Errno.E2BIG);
      earlier.remove(transaction);
      first = Math.min(first, earlier.first());
      last = Math.max(last, earlier.last());
      earlier = DeferredCut.overlapping(transaction, inode.id, earlier.last() + 1, to - 1);
    }
    new DeferredCut(inode.id, first, last).add(transaction);
  }

  /** Takes a key out of its deferred cut, if it has one, so that a new row can be stored there. */
  static void vacate(Transition transition, InodeId inode, long lastByte) {
    MetaTransaction transaction = transition.transaction();
    DeferredCut cut = DeferredCut.overlapping(transaction, inode, lastByte, lastByte);
    if (cut == null) {
      return;
    }
    byte[] key = Keys.of(inode.value(), lastByte);
    for (Table table : DeferredCut.TABLES) {
      byte[] value = transaction.get(table, key);
      if (value != null) {
        delete(transition, table, key, value);
      }
    }
    cut.remove(transaction);
    if (cut.first() < lastByte) {
      new DeferredCut(inode, cut.first(), lastByte - 1).add(transaction);
    }
    if (lastByte < cut.last()) {
      new DeferredCut(inode, lastByte + 1, cut.last()).add(transaction);
    }
  }

  /** Deletes about so many hidden rows. */
  static void drain(Transition transition, int rowsMax) {
    MetaTransaction transaction = transition.transaction();
    int left = rowsMax;
    DeferredCut cut = DeferredCut.ceiling(transaction, Keys.FIRST);
    while (cut != null
        && left > 0
        && transition.historyBytes() < Limits.COLLECTED_HISTORY_BYTES_MAX) {
      left -= drain(transition, cut, left) + 1;
      cut = DeferredCut.ceiling(transaction, cut.firstKey());
    }
  }

  /** Moves the start of the cut past the deleted rows, whose tombstones would slow down scans. */
  private static int drain(Transition transition, DeferredCut cut, int rowsPerTableMax) {
    MetaTransaction transaction = transition.transaction();
    long first = Long.MAX_VALUE;
    int deleted = 0;
    for (Table table : DeferredCut.TABLES) {
      try (MetaReader.Cursor rows = transaction.scan(table, cut.firstKey(), cut.endKey())) {
        for (int count = 0; rows.next(); count++) {
          if (count == rowsPerTableMax) {
            first = Math.min(first, SegmentScan.lastByte(rows.key()));
            break;
          }
          delete(transition, table, rows.key(), rows.value());
          deleted++;
        }
      }
    }
    cut.remove(transaction);
    if (first <= cut.last()) {
      new DeferredCut(cut.inode(), first, cut.last()).add(transaction);
    }
    return deleted;
  }

  /** The file's accounts have let go of the row already, but the filesystem's have not. */
  private static void delete(Transition transition, Table table, byte[] key, byte[] value) {
    transition.transaction().delete(table, key);
    if (table == Table.INLINE) {
      transition.counters().inlineBytes -= DeferredCut.rowBytes(table, key, value);
    } else if (table == Table.RESERVED) {
      transition.counters().reservedBytes -= DeferredCut.rowBytes(table, key, value);
    } else {
      Extent extent = SegmentCodec.decodeExtent(SegmentScan.lastByte(key), value);
      if (Blocks.dropReference(transition, extent.block())) {
        transition.noteChurn(new InodeId(Keys.numberAt(key, 0)), extent.length());
      }
    }
  }
}
