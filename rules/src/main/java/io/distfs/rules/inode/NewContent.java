package io.distfs.rules.inode;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import java.util.List;

/** What becomes of a regular file's attributes when its content changes. Stateless. */
public final class NewContent {
  private NewContent() {}

  /** The attributes after segments were written, in order, where the old ones lay. */
  public static Attributes written(
      Attributes known, List<Segment> old, List<Segment> segments, Timestamp mtime, Timestamp now) {
    Attributes.Content content = known.content();
    for (Segment segment : segments) {
      content =
          with(without(content, old, segment.offset(), segment.end()), segment, segment.length());
    }
    return changed(known, Math.max(known.size(), segments.getLast().end()), content, mtime, now);
  }

  /** The attributes after so many inline bytes were replaced by equal ones in a block. */
  public static Attributes relocated(Attributes known, int bytes) {
    Attributes.Content old = known.content();
    var content =
        new Attributes.Content(old.allocatedBytes(), old.inlineBytes() - bytes, old.version());
    return changed(known, known.size(), content, known.times().mtime(), known.times().ctime());
  }

  /** The attributes after truncate(2), which cuts these segments. */
  public static Attributes resized(Attributes known, List<Segment> old, long size, Timestamp now) {
    return changed(known, size, without(known.content(), old, size, Long.MAX_VALUE), now, now);
  }

  private static Attributes.Content without(
      Attributes.Content before, List<Segment> old, long from, long to) {
    Attributes.Content content = before;
    for (Segment segment : old) {
      long cut = Math.min(to, segment.end()) - Math.max(from, segment.offset());
      content = cut > 0 ? with(content, segment, (int) -cut) : content;
    }
    return content;
  }

  private static Attributes.Content with(Attributes.Content content, Segment of, int bytes) {
    int inline = of instanceof InlineSegment ? bytes : 0;
    return new Attributes.Content(
        content.allocatedBytes() + bytes, content.inlineBytes() + inline, content.version());
  }

  private static Attributes changed(
      Attributes known, long size, Attributes.Content content, Timestamp mtime, Timestamp now) {
    Attributes.Times times = known.times();
    return known
        .next(known.nlink(), new Attributes.Times(times.atime(), mtime, now, times.btime()))
        .withContent(
            size,
            new Attributes.Content(
                content.allocatedBytes(), content.inlineBytes(), content.version() + 1));
  }
}
