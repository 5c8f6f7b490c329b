package io.distfs.rules.apply;

import io.distfs.rules.row.Counters;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.ReservationTable;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Space that is reserved for ranges of files without data: disjoint from each other and from the
 * segments. Whoever puts data there, or cuts the range out, gives the reservation up; see
 * docs/internals/decisions/reservations.md. Stateless.
 */
final class Reservations {

  private Reservations() {}

  /** Stores the number of reserved bytes, if there ever were any. */
  static void writeCounter(MetaTransaction transaction, Counters counters) {
    byte[] stored = transaction.get(Table.META, Keys.META_RESERVED);
    if ((stored == null ? 0 : NumberCodec.decode(stored)) != counters.reservedBytes) {
      transaction.put(Table.META, Keys.META_RESERVED, NumberCodec.encode(counters.reservedBytes));
    }
  }

  /** Reserves space for the holes of {@code from <= x < to}. */
  static void reserve(Transition transition, Inode inode, long from, long to) {
    // The caller has bounded the range, so its records only count toward those of the entry.
    release(
        transition,
        inode,
        from,
        to,
        () -> {
          transition.countCut();
          return true;
        });
    List<ByteRange> holes = new ArrayList<>();
    long at = from;
    try (SegmentScan scan = new SegmentScan(transition.transaction(), inode.id, from, to)) {
      for (Segment segment = scan.next(); segment != null; segment = scan.next()) {
        if (segment.offset() > at) {
          holes.add(new ByteRange(at, segment.offset() - at));
        }
        at = segment.end();
      }
    }
    if (at < to) {
      holes.add(new ByteRange(at, to - at));
    }
    for (ByteRange hole : holes) {
      put(transition, inode, hole);
    }
  }

  /**
   * Gives up what is reserved of {@code from <= x < to}, while the budget allows another record.
   * Returns whether that was all.
   */
  static boolean release(
      Transition transition, Inode inode, long from, long to, BooleanSupplier budget) {
    // The usual filesystem has no reservations, and its writes need no search for them.
    if (transition.counters().reservedBytes == 0 || inode.allocatedBytes == 0) {
      return true;
    }
    try (MetaReader.Cursor rows = ReservationTable.scan(transition.transaction(), inode.id, from)) {
      while (rows.next()) {
        ByteRange range = ReservationTable.decode(rows);
        if (range.offset() >= to) {
          break;
        }
        if (!budget.getAsBoolean()) {
          return false;
        }
        remove(transition, inode, range);
        if (range.offset() < from) {
          put(transition, inode, new ByteRange(range.offset(), from - range.offset()));
        }
        if (range.end() > to) {
          put(transition, inode, new ByteRange(to, range.end() - to));
        }
      }
    }
    return true;
  }

  /** Removes up to so many records, whichever; returns how many. For a file nobody reads. */
  static int drain(Transition transition, Inode inode, int countMax) {
    if (transition.counters().reservedBytes == 0) {
      return 0;
    }
    List<ByteRange> all = new ArrayList<>();
    try (MetaReader.Cursor cursor = ReservationTable.scan(transition.transaction(), inode.id, 0)) {
      while (all.size() < countMax && cursor.next()) {
        all.add(ReservationTable.decode(cursor));
      }
    }
    all.forEach(range -> remove(transition, inode, range));
    return all.size();
  }

  /** As much of a range as lies before the first record that is one too many. */
  static long bounded(Transition transition, Inode inode, long from, long length) {
    if (transition.counters().reservedBytes == 0) {
      return length;
    }
    int count = 0;
    try (MetaReader.Cursor cursor =
        ReservationTable.scan(transition.transaction(), inode.id, from)) {
      while (cursor.next()) {
        ByteRange range = ReservationTable.decode(cursor);
        if (range.offset() >= from + length) {
          break;
        }
        if (count++ == Limits.SEGMENTS_PER_COMMAND_MAX) {
          return range.offset() - from;
        }
      }
    }
    return length;
  }

  private static void put(Transition transition, Inode inode, ByteRange range) {
    DeferredCuts.vacate(transition, inode.id, range.end() - 1);
    inode.allocatedBytes += range.length();
    transition.counters().reservedBytes += range.length();
    ReservationTable.put(transition.transaction(), inode, range);
  }

  private static void remove(Transition transition, Inode inode, ByteRange range) {
    inode.allocatedBytes -= range.length();
    transition.counters().reservedBytes -= range.length();
    ReservationTable.delete(transition.transaction(), inode, range);
  }
}
