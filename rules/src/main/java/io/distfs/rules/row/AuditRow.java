package io.distfs.rules.row;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;

/**
 * One row of the {@link AuditTable}. Immutable.
 *
 * @param number its place among the actions and refusals together, from 1
 * @param path of the subject's directory at that time; empty if there was none
 * @param granted the number that the command gave to a token, key, server or snapshot; or 0
 */
public record AuditRow(
    long number,
    long seconds,
    Sender sender,
    AuditSubject subject,
    ByteString path,
    Errno result,
    long granted) {
  private static final int VERSION = 1;
  private static final int BYTES_USUAL = 128;

  /** The key's number and machine are copied, since the log outlives the key. */
  public record Sender(int key, ByteString machine) {
    /** Loopback, the admin socket, or a machine that presents a token. */
    public static final Sender NO_KEY = new Sender(0, ByteString.EMPTY);

    /** The key was removed while its command was in flight. */
    public static final Sender REMOVED_KEY = new Sender(-1, ByteString.EMPTY);
  }

  byte[] encode() {
    ValueWriter out =
        new ValueWriter(VERSION, BYTES_USUAL)
            .i64(number)
            .i64(seconds)
            .i32(sender.key)
            .bytes(sender.machine);
    subject.write(out);
    return out.bytes(path).u16(result.number()).i64(granted).toBytes();
  }

  public static AuditRow decode(byte[] value) {
    ValueReader in = new ValueReader("audit row", VERSION, value);
    AuditRow row =
        new AuditRow(
            in.i64(),
            in.i64(),
            new Sender(in.i32(), in.bytes()),
            AuditSubject.read(in),
            in.bytes(),
            Errno.of(in.u16()),
            in.i64());
    in.end();
    return row;
  }
}
