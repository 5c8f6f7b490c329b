package io.distfs.shared.wire;

import static io.distfs.shared.wire.BytesCodec.XATTR_NAME;
import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.CredentialsCodec.CREDENTIALS;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.TimestampCodec.TIME;

import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.DropPrivileges;
import io.distfs.shared.message.Mutation.NoteReads;
import io.distfs.shared.message.Mutation.RemoveXattr;
import io.distfs.shared.message.Mutation.SetAttributes;
import io.distfs.shared.message.Mutation.SetFlags;
import io.distfs.shared.message.Mutation.SetXattr;

/** Bytes of the mutations that change an inode's attributes. Stateless. */
final class InodeMutationCodec {
  private static final Codec<AttributeChange> CHANGE =
      Codec.of(AttributeChangeCodec::write, AttributeChangeCodec::read);

  private InodeMutationCodec() {}

  static SetAttributes setAttributes(FieldIo<SetAttributes> io) {
    return new SetAttributes(
        io.field(INODE, SetAttributes::inode),
        io.field(CHANGE, SetAttributes::change),
        io.field(CREDENTIALS, SetAttributes::credentials));
  }

  static SetFlags setFlags(FieldIo<SetFlags> io) {
    return new SetFlags(
        io.field(INODE, SetFlags::inode),
        io.i32(SetFlags::flags),
        io.field(CREDENTIALS, SetFlags::credentials));
  }

  static SetXattr setXattr(FieldIo<SetXattr> io) {
    return new SetXattr(
        io.field(INODE, SetXattr::inode),
        io.field(XATTR_NAME, SetXattr::name),
        io.field(bytes32("xattr value", WireLimits.XATTR_VALUE_BYTES_MAX), SetXattr::value),
        io.i32(SetXattr::flags),
        io.field(CREDENTIALS, SetXattr::credentials));
  }

  static RemoveXattr removeXattr(FieldIo<RemoveXattr> io) {
    return new RemoveXattr(
        io.field(INODE, RemoveXattr::inode),
        io.field(XATTR_NAME, RemoveXattr::name),
        io.field(CREDENTIALS, RemoveXattr::credentials));
  }

  static Codec<DropPrivileges> dropPrivileges(boolean hasWriter) {
    return io ->
        new DropPrivileges(
            io.field(INODE, DropPrivileges::inode),
            hasWriter ? io.present(CREDENTIALS, DropPrivileges::writer) : null);
  }

  static NoteReads noteReads(FieldIo<NoteReads> io) {
    return new NoteReads(
        io.field(list16("reads", Mutation.READS_MAX, InodeMutationCodec::read), NoteReads::reads));
  }

  private static NoteReads.Read read(FieldIo<NoteReads.Read> io) {
    return new NoteReads.Read(
        io.field(INODE, NoteReads.Read::inode), io.field(TIME, NoteReads.Read::atime));
  }
}
