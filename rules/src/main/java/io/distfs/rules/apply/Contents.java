package io.distfs.rules.apply;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.VisibleRows;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The segment map of a file: putting runs in, cutting ranges out, and the accounts that go with it
 * (allocated and inline bytes, references of blocks). Stateless.
 */
final class Contents {
  /** Only shorter extents can fragment a file enough for compaction to merge them by itself. */
  private static final int FRAGMENT_BYTES = 16 << 10;

  private Contents() {}

  /**
   * truncate(2): what lies beyond is cut, so that growing again shows zeros. E2BIG as {@link #cut}.
   */
  static void resize(Transition transition, Inode inode, long size) {
    if (size <= inode.size) {
      // With the size it has, too: what is reserved behind the end goes, as in ext4.
      cut(transition, inode, size, Long.MAX_VALUE);
      transition.requireRoomInEntry();
    }
    inode.size = size;
    inode.mtime = transition.now();
    changed(transition, inode);
  }

  /** The content or its placement changed. */
  static void changed(Transition transition, Inode inode) {
    inode.contentVersion++;
    transition.touch(inode);
  }

  /**
   * Makes {@code from <= x < to} a hole, with nothing reserved. Below level 17, E2BIG if it has too
   * many pieces.
   */
  static void cut(Transition transition, Inode inode, long from, long to) {
    if (!cut(transition, inode, from, to, transition::countCut)) {
      // Splits the pieces that cross the ends.
      cut(transition, inode, from, from + 1, () -> true);
      cut(transition, inode, to - 1, to, () -> true);
      DeferredCuts.defer(transition, inode, from, to);
    }
  }

  /** Cuts one piece after the other while the budget allows it; returns whether that was all. */
  private static boolean cut(
      Transition transition, Inode inode, long from, long to, BooleanSupplier budget) {
    if (!Reservations.release(transition, inode, from, to, budget)) {
      return false;
    }
    // Nothing lies beyond the end, so that an append, the usual write, needs no search.
    if (inode.allocatedBytes == 0 || from >= inode.size) {
      return true;
    }
    // Behind the end there may be millions of removed ones to pass, of a file cut step by step.
    long end = Math.min(to, inode.size);
    try (SegmentScan scan = new SegmentScan(transition.transaction(), inode, from, end)) {
      for (Segment segment = scan.next(); segment != null; segment = scan.next()) {
        if (!budget.getAsBoolean()) {
          return false;
        }
        cut(transition, inode, segment, from, to);
      }
    }
    return true;
  }

  private static void cut(Transition transition, Inode inode, Segment segment, long from, long to) {
    List<Segment> rest = new ArrayList<>(2);
    if (segment.offset() < from) {
      rest.add(part(segment, segment.offset(), from));
    }
    if (segment.end() > to) {
      rest.add(part(segment, to, segment.end()));
    }
    // What stays is counted before what goes: the block must not pass through no reference.
    if (segment instanceof Extent extent && !rest.isEmpty()) {
      Blocks.addReferences(transition, extent.block(), rest.size());
    }
    remove(transition, inode, segment);
    for (Segment piece : rest) {
      store(transition, inode, piece);
      if (piece instanceof Extent) {
        transition.noteChurn(inode.id, -piece.length());
      }
    }
  }

  /** Removes up to so many segments, whichever; returns how many. For a file nobody reads. */
  static int drain(Transition transition, Inode inode, int segmentsMax) {
    if (inode.allocatedBytes == 0) {
      return 0;
    }
    if (removeOnly(transition, inode)) {
      return 1;
    }
    List<Segment> segments = new ArrayList<>();
    try (SegmentScan scan =
        new SegmentScan(transition.transaction(), inode.id, 0, Long.MAX_VALUE)) {
      Segment segment = scan.next();
      while (segment != null && segments.size() < segmentsMax) {
        segments.add(segment);
        segment = scan.next();
      }
    }
    for (Segment segment : segments) {
      remove(transition, inode, segment);
    }
    int left = segmentsMax - segments.size();
    return segments.size() + Reservations.drain(transition, inode, left);
  }

  /**
   * Removes the one segment of a file that has no other and nothing reserved, as most have; false
   * for other files. Inline data is not read for it, which may mean a disk access for each file.
   */
  private static boolean removeOnly(Transition transition, Inode inode) {
    MetaTransaction transaction = transition.transaction();
    byte[] last = Keys.of(inode.id.value(), inode.size - 1);
    if (inode.inlineBytes == inode.size && inode.allocatedBytes == inode.size) {
      // Inline from the first byte to the last: in one run, unless another ends before.
      boolean alone = writtenInOneRun(inode) || isAlone(transaction, inode, last);
      if (alone) {
        removeInline(transition, inode, last, inode.inlineBytes);
      }
      return alone;
    }
    byte[] value = transaction.get(Table.EXTENT, last);
    Extent extent = value == null ? null : SegmentCodec.decodeExtent(inode.size - 1, value);
    if (extent == null || extent.length() != inode.allocatedBytes) {
      return false;
    }
    remove(transition, inode, extent);
    return true;
  }

  /**
   * One command puts its runs in order, and {@link #joined} makes one of them if they are short.
   */
  private static boolean writtenInOneRun(Inode inode) {
    return inode.contentVersion == 1 && inode.inlineBytes <= Limits.INLINE_JOIN_BYTES_MAX;
  }

  private static boolean isAlone(MetaTransaction transaction, Inode inode, byte[] last) {
    int known = transaction.knownLength(Table.INLINE, last);
    return known >= 0
        ? known == SegmentCodec.inlineValueBytes(inode.inlineBytes)
        : isEmpty(transaction, Table.INLINE, Keys.of(inode.id.value(), 0), last);
  }

  private static boolean isEmpty(MetaReader reader, Table table, byte[] from, byte[] to) {
    try (MetaReader.Cursor cursor = reader.scan(table, from, to)) {
      return !cursor.next();
    }
  }

  /** As much of a range as lies before the first segment that is one too many for a command. */
  static long bounded(Transition transition, Inode inode, long from, long length) {
    int count = 0;
    try (SegmentScan scan =
        new SegmentScan(transition.withSnapshots().reader(), inode.id, from, from + length)) {
      for (Segment segment = scan.next(); segment != null; segment = scan.next()) {
        if (count++ == Limits.SEGMENTS_PER_COMMAND_MAX) {
          return segment.offset() - from;
        }
      }
    }
    return length;
  }

  /** Puts a run into a hole. An extent's reference is counted already. */
  static void put(Transition transition, Inode inode, Segment segment) {
    switch (segment) {
      case Extent extent -> {
        store(transition, inode, extent);
        if (extent.length() < FRAGMENT_BYTES) {
          transition.noteChurn(inode.id, 0);
        }
      }
      case InlineSegment inline -> store(transition, inode, joined(transition, inode, inline));
    }
  }

  private static void store(Transition transition, Inode inode, Segment segment) {
    DeferredCuts.vacate(transition, inode.id, segment.end() - 1);
    byte[] key = Keys.segment(inode.id, segment);
    inode.allocatedBytes += segment.length();
    switch (segment) {
      case Extent extent ->
          transition.transaction().put(Table.EXTENT, key, SegmentCodec.encodeExtent(extent));
      case InlineSegment inline -> {
        inode.inlineBytes += inline.length();
        transition.counters().inlineBytes += inline.length();
        transition.transaction().put(Table.INLINE, key, SegmentCodec.encodeInline(inline));
      }
    }
  }

  private static void remove(Transition transition, Inode inode, Segment segment) {
    byte[] key = Keys.segment(inode.id, segment);
    switch (segment) {
      case Extent extent -> {
        inode.allocatedBytes -= extent.length();
        transition.transaction().delete(Table.EXTENT, key);
        if (Blocks.dropReference(transition, extent.block())) {
          transition.noteChurn(inode.id, extent.length());
        }
      }
      case InlineSegment inline -> removeInline(transition, inode, key, inline.length());
    }
  }

  private static void removeInline(Transition transition, Inode inode, byte[] key, int length) {
    inode.allocatedBytes -= length;
    inode.inlineBytes -= length;
    transition.counters().inlineBytes -= length;
    transition.transaction().delete(Table.INLINE, key);
  }

  /** Together with the run right before it, if both are short. */
  private static InlineSegment joined(Transition transition, Inode inode, InlineSegment segment) {
    if (segment.offset() == 0 || inode.inlineBytes == 0) {
      return segment;
    }
    long lastByte = segment.offset() - 1;
    byte[] value =
        VisibleRows.of(transition.transaction())
            .get(Table.INLINE, Keys.of(inode.id.value(), lastByte));
    if (value == null) {
      return segment;
    }
    InlineSegment before = SegmentCodec.decodeInline(lastByte, value);
    if (before.length() + segment.length() > Limits.INLINE_JOIN_BYTES_MAX) {
      return segment;
    }
    remove(transition, inode, before);
    byte[] data = new byte[before.length() + segment.length()];
    before.data().asBuffer().get(data, 0, before.length());
    segment.data().asBuffer().get(data, before.length(), segment.length());
    return new InlineSegment(before.offset(), ByteString.wrap(data));
  }

  static Segment part(Segment segment, long from, long to) {
    int skipped = Math.toIntExact(from - segment.offset());
    int length = Math.toIntExact(to - from);
    return switch (segment) {
      case Extent extent ->
          new Extent(from, length, extent.block(), extent.blockOffset() + skipped);
      case InlineSegment inline ->
          new InlineSegment(from, inline.data().slice(skipped, skipped + length));
    };
  }
}
