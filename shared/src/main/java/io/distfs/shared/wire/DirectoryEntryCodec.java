package io.distfs.shared.wire;

import static io.distfs.shared.wire.AttributesCodec.ATTRIBUTES;
import static io.distfs.shared.wire.BytesCodec.NAME;
import static io.distfs.shared.wire.Codecs.byTag;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.message.Query;
import java.util.List;

/** Bytes of directory entries. Stateless. */
final class DirectoryEntryCodec {
  static final Codec<List<DirectoryEntry>> PAGE =
      list16("directory entries", Query.PAGE_MAX, DirectoryEntryCodec::entry);

  private static final int TYPE_SHIFT = 12;
  private static final int TYPE_MAX = 15;
  private static final Codec<FileType> TYPE =
      byTag(
          "file type",
          FileType::directoryType,
          tag -> tag > TYPE_MAX ? null : FileType.ofMode(tag << TYPE_SHIFT));

  private DirectoryEntryCodec() {}

  private static DirectoryEntry entry(FieldIo<DirectoryEntry> io) {
    return new DirectoryEntry(
        io.field(NAME, DirectoryEntry::name),
        io.i64(DirectoryEntry::cookie),
        io.field(INODE, DirectoryEntry::inode),
        io.field(TYPE, DirectoryEntry::type),
        io.optional("attributes present", ATTRIBUTES, DirectoryEntry::attributes));
  }
}
