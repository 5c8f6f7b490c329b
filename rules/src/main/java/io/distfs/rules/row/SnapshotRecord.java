package io.distfs.rules.row;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import org.jspecify.annotations.Nullable;

/**
 * A stored snapshot. Immutable.
 *
 * @param heldBytes sum of its pins
 * @param taker the session that took it; a temporary snapshot ends with it
 * @param name null for a temporary snapshot
 */
public record SnapshotRecord(
    long number,
    InodeId directory,
    Timestamp created,
    long heldBytes,
    boolean isDeleted,
    SessionId taker,
    @Nullable FileName name) {
  private static final int VERSION = 1;
  private static final int FIXED_BYTES = 45;

  public SnapshotRecord holding(long moreBytes) {
    return new SnapshotRecord(
        number, directory, created, heldBytes + moreBytes, isDeleted, taker, name);
  }

  public SnapshotRecord deleted() {
    return new SnapshotRecord(number, directory, created, heldBytes, true, taker, name);
  }

  byte[] encode() {
    byte[] text = name == null ? new byte[0] : name.bytes();
    return new ValueWriter(VERSION, FIXED_BYTES + text.length)
        .i64(number)
        .i64(directory.value())
        .time(created)
        .i64(heldBytes)
        .u8(isDeleted ? 1 : 0)
        .i64(taker.value())
        .rest(text)
        .toBytes();
  }

  static SnapshotRecord decode(byte[] value) {
    ValueReader in = new ValueReader("snapshot", VERSION, value);
    return new SnapshotRecord(
        in.i64(),
        new InodeId(in.i64()),
        in.time(),
        in.i64(),
        in.u8() != 0,
        new SessionId(in.i64()),
        in.hasMore() ? DentryCodec.name(in.rest()) : null);
  }
}
