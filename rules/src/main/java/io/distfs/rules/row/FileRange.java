package io.distfs.rules.row;

import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;

/**
 * The file data {@code from <= position < to}, in the order of the keys of {@link Table#EXTENT}: a
 * part of one file, or a run of files. Immutable.
 */
public record FileRange(Position from, Position to) {
  public static final FileRange ALL =
      new FileRange(new Position(0, 0), new Position(Long.MAX_VALUE, 0));

  /** A byte of a live inode. */
  public record Position(long inode, long offset) implements Comparable<Position> {
    public static Position ofKey(byte[] key) {
      return new Position(Keys.numberAt(key, 0), Keys.numberAt(key, Long.BYTES));
    }

    public byte[] key() {
      return Keys.of(inode, offset);
    }

    @Override
    public int compareTo(Position other) {
      return inode == other.inode
          ? Long.compare(offset, other.offset)
          : Long.compare(inode, other.inode);
    }

    public boolean isBefore(Position other) {
      return compareTo(other) < 0;
    }
  }

  /** A whole file. */
  public static FileRange of(InodeId file) {
    return of(file, 0, Long.MAX_VALUE);
  }

  public static FileRange of(InodeId file, Segment segment) {
    return of(file, segment.offset(), segment.end());
  }

  public static FileRange of(InodeId file, long from, long to) {
    return new FileRange(new Position(file.value(), from), new Position(file.value(), to));
  }

  public boolean isEmpty() {
    return !from.isBefore(to);
  }

  public boolean isOneFile() {
    return from.inode == to.inode;
  }

  public FileRange startingAt(Position start) {
    return new FileRange(start, to);
  }

  /** The part that lies in a file which this range touches. */
  public FileRange within(InodeId file) {
    return of(
        file,
        from.inode == file.value() ? from.offset : 0,
        to.inode == file.value() ? to.offset : Long.MAX_VALUE);
  }

  /** The shortest range that covers both. */
  public FileRange span(FileRange other) {
    return new FileRange(
        from.isBefore(other.from) ? from : other.from, to.isBefore(other.to) ? other.to : to);
  }
}
