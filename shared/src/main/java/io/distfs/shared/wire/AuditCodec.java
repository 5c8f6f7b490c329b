package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.ErrnoCodec.ERRNO;
import static io.distfs.shared.wire.TimestampCodec.TIME;
import static java.util.Objects.requireNonNullElse;

import io.distfs.shared.error.Errno;
import io.distfs.shared.message.AdminAnswer.Audit;
import io.distfs.shared.message.AuditEntry;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.Denied;

/** Bytes of a page of the audit log, and of a refusal that goes into it. Stateless. */
final class AuditCodec {
  private AuditCodec() {}

  static Denied denied(FieldIo<Denied> io) {
    Errno errno = io.field(ERRNO, Denied::errno);
    Mutation refused = io.optional("is audited", MutationCodec.REFUSED, Denied::refused);
    if (errno == Errno.OK || (refused != null && !Denied.takes(refused))) {
      io.rejectIfReading("want an error and an audited mutation");
    }
    return new Denied(errno, refused);
  }

  static Audit page(FieldIo<Audit> io) {
    return new Audit(
        io.field(TIME, Audit::now),
        io.u63("newest entry", Audit::newest),
        io.u63("dropped entries", Audit::dropped),
        io.field(list16("entries", Audit.COUNT_MAX, AuditCodec::entry), Audit::entries));
  }

  private static AuditEntry entry(FieldIo<AuditEntry> io) {
    long number = io.u63("number", AuditEntry::number);
    long seconds = io.i64(AuditEntry::seconds);
    String action = io.text("action", AuditEntry::action);
    int key = io.i32(entry -> requireNonNullElse(entry.key(), 0));
    return new AuditEntry(
        number,
        seconds,
        action,
        key == 0 ? null : key,
        io.optional("has a machine", Codecs.text("machine"), AuditEntry::machine),
        BytesCodec.pathOrNull(io, AuditEntry.PATH_BYTES_MAX, AuditEntry::path),
        io.text("detail", AuditEntry::detail),
        io.field(ERRNO, AuditEntry::result));
  }
}
