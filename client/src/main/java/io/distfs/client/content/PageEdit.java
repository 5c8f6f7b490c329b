package io.distfs.client.content;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells the bytes that a program has stored into mapped pages from those that the kernel writes
 * back only because they share a page with them. It covers one chunk. Guarded by the lock of its
 * file while the chunk is buffered, and then confined to the thread that commits it.
 */
public final class PageEdit {
  private static final int PAGE_BYTES = 4096;

  private final DirtyChunk chunk;

  /** By index in the chunk: the bytes that are not known to differ from what the kernel read. */
  private final BitSet untouched = new BitSet();

  private final List<Origin> unread = new ArrayList<>();
  private long version = Long.MAX_VALUE;

  /**
   * Where the bytes of a range lay when the kernel read them.
   *
   * @param placed null if that is not known
   */
  public record Origin(Ranges.Range range, CommittedContent.@Nullable Placed placed) {}

  PageEdit(DirtyChunk chunk) {
    this.chunk = chunk;
  }

  /**
   * Called before the chunk takes these pages.
   *
   * @param dirty the parts of their range that this client has written and not committed
   * @param dirtyBytes those parts, at the same indexes as in the pages
   */
  void add(
      Ranges.Range range,
      ByteBuffer pages,
      Ranges dirty,
      ByteBuffer dirtyBytes,
      CommittedContent committed) {
    for (Ranges.Range added : chunk.ranges.gaps(range.from(), range.to())) {
      untouched.set(index(added.from()), index(added.to()));
    }
    for (Ranges.Range part : dirty.all()) {
      int at = (int) (part.from() - range.from());
      int length = (int) part.bytes();
      compare(part, pages.slice(at, length), dirtyBytes.slice(at, length));
    }
    dirty.gaps(range.from(), range.to()).forEach(gap -> unread.addAll(committed.origins(gap)));
    version = Math.min(version, committed.versionOfPages(range));
  }

  /**
   * The content version from which the pages were read, or a negative one if it is outdated. {@link
   * Long#MAX_VALUE} for the pages of a predecessor, whose lease has kept them current.
   */
  public long version() {
    return version;
  }

  /** The ranges that have yet to be {@linkplain #compare compared}. */
  public List<Origin> unread() {
    return List.copyOf(unread);
  }

  /** Compares a range with the bytes that the kernel had read there. */
  public void compare(Origin origin, ByteBuffer old) {
    compare(origin.range(), chunk.view(origin.range()), old);
    unread.remove(origin);
  }

  private void compare(Ranges.Range range, ByteBuffer pages, ByteBuffer old) {
    int first = index(range.from());
    for (int i = 0; i < range.bytes(); i++) {
      if (pages.get(i) != old.get(i)) {
        untouched.clear(first + i);
      }
    }
  }

  /** The bytes of the chunk that lie within a file of this size. */
  public List<Ranges.Range> ranges(long size) {
    return chunk.ranges.within(0, size);
  }

  /** The runs of bytes that the program has stored, once all are compared. */
  public List<Ranges.Range> stores() {
    List<Ranges.Range> stores = new ArrayList<>();
    for (Ranges.Range range : chunk.ranges.all()) {
      int end = index(range.to());
      for (int from = untouched.nextClearBit(index(range.from())); from < end; ) {
        int next = untouched.nextSetBit(from);
        int to = next < 0 ? end : Math.min(next, end);
        stores.add(new Ranges.Range(chunk.base + from, chunk.base + to));
        from = untouched.nextClearBit(to);
      }
    }
    return stores;
  }

  /**
   * Stores the program's bytes into the current content of one of the {@link #ranges}, and returns
   * copies of the pages that differ from the result.
   */
  public List<Segment> mergeInto(Ranges.Range range, ByteBuffer current) {
    int first = index(range.from());
    ByteBuffer pages = chunk.view(range);
    for (int i = 0; i < pages.limit(); i++) {
      if (!untouched.get(first + i)) {
        current.put(i, pages.get(i));
      }
    }
    List<Segment> differing = new ArrayList<>();
    for (int at = 0; at < pages.limit(); at += PAGE_BYTES) {
      ByteBuffer page = pages.slice(at, Math.min(PAGE_BYTES, pages.limit() - at));
      if (!page.equals(current.slice(at, page.limit()))) {
        differing.add(new InlineSegment(range.from() + at, ByteString.copyOf(page)));
      }
    }
    return differing;
  }

  private int index(long offset) {
    return (int) (offset - chunk.base);
  }
}
