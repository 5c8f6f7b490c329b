package io.distfs.server.namespace;

import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;

/**
 * Where and when an inode was removed. The row stays until the inode is freed. A directory of the
 * trash has that of the entry that it was created for. Immutable.
 *
 * @param sequence the inode's number as an orphan
 * @param removedSeconds Unix time
 * @param days for how many whole days it is kept; 0 for a directory that only supplies the path of
 *     others
 */
record TrashRecord(InodeId directory, FileName name, long sequence, long removedSeconds, int days) {
  private static final int VERSION = 1;
  private static final int FIXED_BYTES = 28;
  private static final long SECONDS_PER_DAY = 86_400;

  /** Days since the epoch, in UTC. */
  static long dayOf(long seconds) {
    return Math.floorDiv(seconds, SECONDS_PER_DAY);
  }

  long day() {
    return dayOf(removedSeconds);
  }

  /** The last day on which it is kept. */
  long lastDay() {
    return day() + days;
  }

  byte[] encode() {
    return new ValueWriter(VERSION, FIXED_BYTES + name.length())
        .i64(directory.value())
        .i64(sequence)
        .i64(removedSeconds)
        .i32(days)
        .rest(name.bytes())
        .toBytes();
  }

  static TrashRecord decode(byte[] value) {
    ValueReader in = new ValueReader("trash record", VERSION, value);
    InodeId directory = new InodeId(in.i64());
    long sequence = in.i64();
    long removed = in.i64();
    int days = in.i32();
    try {
      return new TrashRecord(directory, FileName.of(in.rest()), sequence, removed, days);
    } catch (FsException e) {
      throw new CorruptStateException("trash record: " + e.getMessage());
    }
  }
}
