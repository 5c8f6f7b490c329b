package io.distfs.shared.wire;

import static io.distfs.shared.wire.BytesCodec.NAME;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.numbered;
import static io.distfs.shared.wire.CredentialsCodec.CREDENTIALS;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.message.Answer.Trash;
import io.distfs.shared.message.Query.ListTrash;
import io.distfs.shared.message.TrashEntry;
import io.distfs.shared.message.TrashEntry.Removal;
import io.distfs.shared.message.TrashEntry.Stored;
import java.util.List;

/** Bytes of {@link ListTrash} and its response. Stateless. */
final class TrashListCodec {
  private static final Codec<TrashEntry.Kind> KIND =
      numbered("kind of entry", 0, List.of(TrashEntry.Kind.values()));

  private TrashListCodec() {}

  static ListTrash query(FieldIo<ListTrash> io) {
    return new ListTrash(
        io.field(INODE, ListTrash::base),
        io.field(INODE, ListTrash::directory),
        io.u63("cookie", ListTrash::cookie),
        io.field(CREDENTIALS, ListTrash::user));
  }

  static Trash page(FieldIo<Trash> io) {
    return new Trash(
        io.field(list16("entries", Trash.ENTRIES_MAX, TrashListCodec::entry), Trash::entries),
        io.u63("cookie", Trash::cookie),
        io.u63("root", Trash::root),
        io.flag("emptying", Trash::isEmptying),
        io.u63("pending", Trash::pending));
  }

  private static TrashEntry entry(FieldIo<TrashEntry> io) {
    return new TrashEntry(
        io.field(TrashListCodec::stored, TrashEntry::stored),
        io.field(KIND, TrashEntry::kind),
        io.field(TrashListCodec::removal, TrashEntry::removal),
        io.i64(TrashEntry::bytes),
        io.flag("restorable", TrashEntry::isRestorable));
  }

  private static Stored stored(FieldIo<Stored> io) {
    return new Stored(
        io.field(INODE, Stored::inode),
        io.u63("cookie", Stored::cookie),
        io.field(NAME, Stored::name));
  }

  private static Removal removal(FieldIo<Removal> io) {
    return new Removal(
        io.field(NAME, Removal::formerName),
        io.u63("sequence", Removal::sequence),
        io.i64(Removal::seconds));
  }
}
