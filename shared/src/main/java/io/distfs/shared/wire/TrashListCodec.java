package io.distfs.shared.wire;

import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.TrashEntry;
import java.util.List;

/** Bytes of {@link Query.ListTrash} and its response. Stateless. */
final class TrashListCodec {
  private static final int ENTRY_BYTES_MIN = 5 * Long.BYTES + 6;
  private static final List<TrashEntry.Kind> KINDS = List.of(TrashEntry.Kind.values());

  private TrashListCodec() {}

  static void write(WireWriter writer, Query.ListTrash query) {
    IdCodec.write(writer, query.base());
    IdCodec.write(writer, query.directory());
    writer.u63("cookie", query.cookie());
    CredentialsCodec.write(writer, query.user());
  }

  static Query.ListTrash readQuery(WireReader reader) {
    return new Query.ListTrash(
        IdCodec.readInode(reader),
        IdCodec.readInode(reader),
        reader.u63("cookie"),
        CredentialsCodec.read(reader));
  }

  static void write(WireWriter writer, Answer.Trash page) {
    writer.count16("entries", page.entries().size(), Answer.Trash.ENTRIES_MAX);
    Decoding.writeAll(writer, page.entries(), TrashListCodec::writeEntry);
    writer.u63("cookie", page.cookie());
    writer.u63("root", page.root());
    writer.flag(page.isEmptying());
    writer.u63("pending", page.pending());
  }

  static Answer.Trash readAnswer(WireReader reader) {
    return new Answer.Trash(
        Decoding.readAll(
            reader,
            reader.count16("entries", Answer.Trash.ENTRIES_MAX, ENTRY_BYTES_MIN),
            TrashListCodec::readEntry),
        reader.u63("cookie"),
        reader.u63("root"),
        reader.flag("emptying"),
        reader.u63("pending"));
  }

  private static void writeEntry(WireWriter writer, TrashEntry entry) {
    IdCodec.write(writer, entry.stored().inode());
    writer.u63("cookie", entry.stored().cookie());
    BytesCodec.write(writer, entry.stored().name());
    writer.u8(KINDS.indexOf(entry.kind()));
    BytesCodec.write(writer, entry.removal().formerName());
    writer.u63("sequence", entry.removal().sequence());
    writer.i64(entry.removal().seconds());
    writer.i64(entry.bytes());
    writer.flag(entry.isRestorable());
  }

  private static TrashEntry readEntry(WireReader reader) {
    var stored =
        new TrashEntry.Stored(
            IdCodec.readInode(reader), reader.u63("cookie"), BytesCodec.readName(reader));
    int kind = reader.u8();
    if (kind >= KINDS.size()) {
      throw reader.unknown("kind of entry", kind);
    }
    return new TrashEntry(
        stored,
        KINDS.get(kind),
        new TrashEntry.Removal(BytesCodec.readName(reader), reader.u63("sequence"), reader.i64()),
        reader.i64(),
        reader.flag("restorable"));
  }
}
