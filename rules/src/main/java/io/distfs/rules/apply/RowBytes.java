package io.distfs.rules.apply;

import io.distfs.rules.row.DeferredCut;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.VisibleRows;
import java.util.ArrayDeque;
import java.util.Deque;

/** What some rows of a file add to its accounts. */
record RowBytes(long allocated, long inline) {
  /**
   * Of the rows that end in {@code from <= x < to}. Sums them and all others in turns, and takes
   * whichever side ends first: most large truncations keep little, and need not read the rest.
   */
  static RowBytes within(MetaReader state, Inode inode, long from, long to) {
    MetaReader reader = VisibleRows.of(state);
    byte[] first = Keys.of(inode.id.value(), from);
    byte[] end = Keys.of(inode.id.value(), to);
    Sum inside = new Sum(reader).over(first, end);
    Sum outside = new Sum(reader).over(Keys.of(inode.id), first).over(end, Keys.after(inode.id));
    while (!inside.advance()) {
      if (outside.advance()) {
        return new RowBytes(
            inode.allocatedBytes - outside.allocated, inode.inlineBytes - outside.inline);
      }
    }
    return new RowBytes(inside.allocated, inside.inline);
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  private record Span(Table table, byte[] from, byte[] to) {}

  private static final class Sum {
    private final MetaReader reader;
    private final Deque<Span> unread = new ArrayDeque<>();
    private long allocated;
    private long inline;

    Sum(MetaReader reader) {
      this.reader = reader;
    }

    Sum over(byte[] from, byte[] to) {
      DeferredCut.TABLES.forEach(table -> unread.add(new Span(table, from, to)));
      return this;
    }

    /** Adds some more rows, and returns whether they were the last. */
    boolean advance() {
      int left = Limits.CUTS_PER_COMMAND_MAX;
      for (Span span = unread.poll(); span != null; span = unread.poll()) {
        try (MetaReader.Cursor rows = reader.scan(span.table(), span.from(), span.to())) {
          while (rows.next()) {
            if (left-- == 0) {
              unread.push(new Span(span.table(), rows.key(), span.to()));
              return false;
            }
            long bytes = DeferredCut.rowBytes(span.table(), rows.key(), rows.value());
            allocated += bytes;
            inline += span.table() == Table.INLINE ? bytes : 0;
          }
        }
      }
      return true;
    }
  }
}
