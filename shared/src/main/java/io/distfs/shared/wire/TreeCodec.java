package io.distfs.shared.wire;

import static io.distfs.shared.wire.BytesCodec.NAME;
import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Answer.Changed;
import io.distfs.shared.message.Mutation.CopyAttributes;
import io.distfs.shared.message.Mutation.CopyNodes;
import io.distfs.shared.message.Query.ChangedDirectories;

/** Bytes of the messages that compare and copy trees. Stateless. */
final class TreeCodec {
  private static final Codec<ByteString> POSITION = bytes32("position", 16);

  private TreeCodec() {}

  static CopyNodes copyNodes(FieldIo<CopyNodes> io) {
    return new CopyNodes(
        io.field(list16("nodes", CopyNodes.NODES_MAX, TreeCodec::node), CopyNodes::nodes));
  }

  private static CopyNodes.Node node(FieldIo<CopyNodes.Node> io) {
    return new CopyNodes.Node(
        io.field(INODE, CopyNodes.Node::source),
        io.field(INODE, CopyNodes.Node::directory),
        io.field(NAME, CopyNodes.Node::name));
  }

  static CopyAttributes copyAttributes(FieldIo<CopyAttributes> io) {
    return new CopyAttributes(
        io.field(list16("nodes", CopyNodes.NODES_MAX, TreeCodec::pair), CopyAttributes::pairs));
  }

  private static CopyAttributes.Pair pair(FieldIo<CopyAttributes.Pair> io) {
    return new CopyAttributes.Pair(
        io.field(INODE, CopyAttributes.Pair::source), io.field(INODE, CopyAttributes.Pair::target));
  }

  static ChangedDirectories query(FieldIo<ChangedDirectories> io) {
    return new ChangedDirectories(
        io.field(INODE, ChangedDirectories::older),
        io.field(INODE, ChangedDirectories::newer),
        io.field(POSITION, ChangedDirectories::position));
  }

  static Changed changed(FieldIo<Changed> io) {
    return new Changed(
        io.field(list16("directories", Changed.DIRECTORIES_MAX, INODE), Changed::directories),
        io.field(POSITION, Changed::position));
  }
}
