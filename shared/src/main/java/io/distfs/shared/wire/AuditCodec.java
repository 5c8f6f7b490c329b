package io.distfs.shared.wire;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AuditEntry;
import io.distfs.shared.message.Mutation;

/** Bytes of a page of the audit log, and of a refusal that goes into it. Stateless. */
final class AuditCodec {
  /** Number, seconds, empty action, key, no machine, empty path, empty detail, errno. */
  private static final int ENTRY_BYTES_MIN = 8 + 8 + 2 + 4 + 1 + 4 + 2 + 2;

  private AuditCodec() {}

  static void write(WireWriter writer, Mutation.Denied denied) {
    ErrnoCodec.write(writer, denied.errno());
    writer.flag(denied.refused() != null);
    if (denied.refused() != null) {
      MutationCodec.write(writer, denied.refused());
    }
  }

  static Mutation.Denied readDenied(WireReader reader) {
    Errno errno = ErrnoCodec.read(reader);
    Mutation refused = reader.flag("is audited") ? MutationCodec.readRefused(reader) : null;
    if (errno == Errno.OK || (refused != null && !Mutation.Denied.takes(refused))) {
      throw reader.invalid("want an error and an audited mutation", null);
    }
    return new Mutation.Denied(errno, refused);
  }

  static void write(WireWriter writer, AdminAnswer.Audit page) {
    TimestampCodec.write(writer, page.now());
    writer.u63("newest entry", page.newest());
    writer.u63("dropped entries", page.dropped());
    writer.count16("entries", page.entries().size(), AdminAnswer.Audit.COUNT_MAX);
    Decoding.writeAll(writer, page.entries(), AuditCodec::write);
  }

  static AdminAnswer.Audit readPage(WireReader reader) {
    return new AdminAnswer.Audit(
        TimestampCodec.read(reader),
        reader.u63("newest entry"),
        reader.u63("dropped entries"),
        Decoding.readAll(
            reader,
            reader.count16("entries", AdminAnswer.Audit.COUNT_MAX, ENTRY_BYTES_MIN),
            AuditCodec::readEntry));
  }

  private static void write(WireWriter writer, AuditEntry entry) {
    writer.u63("number", entry.number());
    writer.i64(entry.seconds());
    writer.text("action", entry.action());
    writer.i32(entry.key() == null ? 0 : entry.key());
    writer.flag(entry.machine() != null);
    if (entry.machine() != null) {
      writer.text("machine", entry.machine());
    }
    ByteString path = entry.path() == null ? ByteString.EMPTY : entry.path();
    BytesCodec.write(writer, "path", path, AuditEntry.PATH_BYTES_MAX);
    writer.text("detail", entry.detail());
    ErrnoCodec.write(writer, entry.result());
  }

  private static AuditEntry readEntry(WireReader reader) {
    long number = reader.u63("number");
    long seconds = reader.i64();
    String action = reader.text("action");
    int key = reader.i32();
    String machine = reader.flag("has a machine") ? reader.text("machine") : null;
    ByteString path = BytesCodec.read(reader, "path", AuditEntry.PATH_BYTES_MAX);
    return new AuditEntry(
        number,
        seconds,
        action,
        key == 0 ? null : key,
        machine,
        path.length() == 0 ? null : path,
        reader.text("detail"),
        ErrnoCodec.read(reader));
  }
}
