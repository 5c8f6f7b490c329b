package io.distfs.rules.row;

import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.List;

/**
 * Where and when an inode was removed. The row stays until the inode is freed. Immutable.
 *
 * @param sequence the inode's number as an orphan; of a {@link Kind#PATH}, the highest below it
 * @param removedSeconds Unix time
 * @param days for how many whole days it is kept; 0 for a directory that only supplies the path of
 *     others
 */
public record TrashRecord(
    InodeId directory, FileName name, long sequence, long removedSeconds, int days, Origin origin) {
  private static final int VERSION = 1;
  private static final int VERSION_WITH_ORIGIN = 2;
  private static final int FIXED_BYTES = 28;
  private static final int ORIGIN_BYTES = 37;
  private static final long SECONDS_PER_DAY = 86_400;
  private static final List<Kind> KINDS = List.of(Kind.values());

  /** What a record stands for. The order is part of the format. */
  public enum Kind {
    /** From below feature level 15: a removed inode, or any directory of the trash. */
    PLAIN,
    /** A removed inode or hard link. */
    REMOVED,
    /** A directory of the trash that stands for a removed one, with what its run removed. */
    TREE,
    /** A directory of the trash that collects single removals from another. */
    PATH
  }

  /**
   * What feature level 15 adds.
   *
   * @param inode the one that was removed, or that a directory of the trash stands for
   * @param run see {@link Mutation.RemoveDirectory}, like {@code contentRun}
   * @param directoryMtime of the directory just before the removal
   */
  public record Origin(
      Kind kind, InodeId inode, long run, long contentRun, Timestamp directoryMtime) {
    public static final Origin NONE =
        new Origin(Kind.PLAIN, new InodeId(0), 0, 0, new Timestamp(Long.MAX_VALUE, 0));
  }

  /** In the form below feature level 15. */
  public TrashRecord(
      InodeId directory, FileName name, long sequence, long removedSeconds, int days) {
    this(directory, name, sequence, removedSeconds, days, Origin.NONE);
  }

  /** Days since the epoch, in UTC. */
  public static long dayOf(long seconds) {
    return Math.floorDiv(seconds, SECONDS_PER_DAY);
  }

  public long day() {
    return dayOf(removedSeconds);
  }

  /** The last day on which it is kept. */
  public long lastDay() {
    return day() + days;
  }

  public Kind kind() {
    return origin.kind;
  }

  public long run() {
    return origin.run;
  }

  /** The same removal for a directory of the trash, or for an inode that arrives there. */
  public TrashRecord as(Kind kind, InodeId inode) {
    return new TrashRecord(
        directory,
        name,
        sequence,
        removedSeconds,
        days,
        new Origin(kind, inode, origin.run, origin.contentRun, origin.directoryMtime));
  }

  public TrashRecord numbered(long number) {
    return new TrashRecord(directory, name, number, removedSeconds, days, origin);
  }

  /** As if it had been removed together with another. */
  public TrashRecord at(TrashRecord other) {
    return new TrashRecord(directory, name, other.sequence, other.removedSeconds, days, origin);
  }

  public byte[] encode() {
    boolean isPlain = kind() == Kind.PLAIN;
    ValueWriter out =
        isPlain
            ? new ValueWriter(VERSION, FIXED_BYTES + name.length())
            : new ValueWriter(VERSION_WITH_ORIGIN, FIXED_BYTES + ORIGIN_BYTES + name.length());
    out.i64(directory.value()).i64(sequence).i64(removedSeconds).i32(days);
    if (!isPlain) {
      out.u8(KINDS.indexOf(kind())).i64(origin.inode.value());
      out.i64(origin.run).i64(origin.contentRun).time(origin.directoryMtime);
    }
    return out.rest(name.bytes()).toBytes();
  }

  public static TrashRecord decode(byte[] value) {
    boolean hasOrigin = value.length > 0 && value[0] == VERSION_WITH_ORIGIN;
    ValueReader in =
        new ValueReader("trash record", hasOrigin ? VERSION_WITH_ORIGIN : VERSION, value);
    InodeId directory = new InodeId(in.i64());
    long sequence = in.i64();
    long removed = in.i64();
    int days = in.i32();
    Origin origin = hasOrigin ? decodeOrigin(in) : Origin.NONE;
    try {
      return new TrashRecord(directory, FileName.of(in.rest()), sequence, removed, days, origin);
    } catch (FsException e) {
      throw new CorruptStateException("trash record: " + e.getMessage());
    }
  }

  private static Origin decodeOrigin(ValueReader in) {
    int kind = in.u8();
    if (kind == 0 || kind >= KINDS.size()) {
      throw new CorruptStateException("trash record of unknown kind " + kind);
    }
    return new Origin(KINDS.get(kind), new InodeId(in.i64()), in.i64(), in.i64(), in.time());
  }
}
