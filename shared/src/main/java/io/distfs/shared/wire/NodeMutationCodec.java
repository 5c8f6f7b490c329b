package io.distfs.shared.wire;

import static io.distfs.shared.wire.BytesCodec.NAME;
import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.CredentialsCodec.CREDENTIALS;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Mutation.Link;
import io.distfs.shared.message.Mutation.MakeNode;
import io.distfs.shared.message.Mutation.MakeUnnamed;
import io.distfs.shared.message.Mutation.RemoveDirectory;
import io.distfs.shared.message.Mutation.Rename;
import io.distfs.shared.message.Mutation.RenameWithWhiteout;
import io.distfs.shared.message.Mutation.Unlink;
import java.util.function.ToLongFunction;

/** Bytes of the mutations that create, move and remove directory entries. Stateless. */
final class NodeMutationCodec {
  private static final int UMASK_MAX = 0777;
  private static final Codec<Integer> MODE = Codec.of(WireWriter::i32, AttributesCodec::readMode);
  private static final Codec<ByteString> TARGET =
      bytes32("link target", WireLimits.TARGET_BYTES_MAX);

  private NodeMutationCodec() {}

  static Codec<MakeNode> makeNode(boolean hasUmask) {
    return io ->
        new MakeNode(
            io.field(INODE, MakeNode::parent),
            io.field(NAME, MakeNode::name),
            io.field(INODE, MakeNode::inode),
            io.field(MODE, MakeNode::mode),
            io.i64(MakeNode::rdev),
            io.field(TARGET, MakeNode::target),
            io.field(CREDENTIALS, MakeNode::credentials),
            io.flag("exclusive", MakeNode::exclusive),
            hasUmask ? umask(io) : 0);
  }

  private static int umask(FieldIo<MakeNode> io) {
    int umask = io.i32(MakeNode::umask);
    if (umask < 1 || umask > UMASK_MAX) {
      io.rejectIfReading("umask: want 1.." + UMASK_MAX + ", have " + umask);
    }
    return umask;
  }

  static Codec<Unlink> unlink(boolean hasRun) {
    return io ->
        new Unlink(
            io.field(INODE, Unlink::parent),
            io.field(NAME, Unlink::name),
            io.field(CREDENTIALS, Unlink::credentials),
            hasRun ? run(io, Unlink::run) : 0);
  }

  static Codec<RemoveDirectory> removeDirectory(boolean hasRuns) {
    return io ->
        new RemoveDirectory(
            io.field(INODE, RemoveDirectory::parent),
            io.field(NAME, RemoveDirectory::name),
            io.field(CREDENTIALS, RemoveDirectory::credentials),
            hasRuns ? run(io, RemoveDirectory::run) : 0,
            hasRuns ? run(io, RemoveDirectory::contentRun) : 0);
  }

  /** A run of 0 has the older tag, so that every mutation has one encoding. */
  private static <T> long run(FieldIo<T> io, ToLongFunction<T> accessor) {
    long run = io.u63("run", accessor);
    if (run == 0) {
      io.rejectIfReading("run: want 1 or more, have 0");
    }
    return run;
  }

  static Rename rename(FieldIo<Rename> io) {
    return new Rename(
        io.field(INODE, Rename::parent),
        io.field(NAME, Rename::name),
        io.field(INODE, Rename::newParent),
        io.field(NAME, Rename::newName),
        io.i32(Rename::flags),
        io.field(CREDENTIALS, Rename::credentials));
  }

  static RenameWithWhiteout renameWithWhiteout(FieldIo<RenameWithWhiteout> io) {
    return new RenameWithWhiteout(
        io.field(INODE, RenameWithWhiteout::parent),
        io.field(NAME, RenameWithWhiteout::name),
        io.field(INODE, RenameWithWhiteout::newParent),
        io.field(NAME, RenameWithWhiteout::newName),
        io.field(INODE, RenameWithWhiteout::whiteout),
        io.i32(RenameWithWhiteout::flags),
        io.field(CREDENTIALS, RenameWithWhiteout::credentials));
  }

  static MakeUnnamed makeUnnamed(FieldIo<MakeUnnamed> io) {
    return new MakeUnnamed(
        io.field(INODE, MakeUnnamed::directory),
        io.field(INODE, MakeUnnamed::inode),
        io.i32(MakeUnnamed::mode),
        io.i32(MakeUnnamed::umask),
        io.field(CREDENTIALS, MakeUnnamed::credentials),
        io.flag("linkable", MakeUnnamed::linkable));
  }

  static Link link(FieldIo<Link> io) {
    return new Link(
        io.field(INODE, Link::inode),
        io.field(INODE, Link::newParent),
        io.field(NAME, Link::newName),
        io.field(CREDENTIALS, Link::credentials));
  }
}
