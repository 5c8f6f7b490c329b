package io.distfs.shared.wire;

import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;

/** Bytes of the messages that compare and copy trees. Stateless. */
final class TreeCodec {
  private static final int POSITION_BYTES_MAX = 16;

  private TreeCodec() {}

  static void write(WireWriter writer, Mutation.CopyNodes copy) {
    writer.count16("nodes", copy.nodes().size(), Mutation.CopyNodes.NODES_MAX);
    for (Mutation.CopyNodes.Node node : copy.nodes()) {
      IdCodec.write(writer, node.source());
      IdCodec.write(writer, node.directory());
      BytesCodec.write(writer, node.name());
    }
  }

  static void write(WireWriter writer, Mutation.CopyAttributes copy) {
    writer.count16("nodes", copy.pairs().size(), Mutation.CopyNodes.NODES_MAX);
    for (Mutation.CopyAttributes.Pair pair : copy.pairs()) {
      IdCodec.write(writer, pair.source());
      IdCodec.write(writer, pair.target());
    }
  }

  static void write(WireWriter writer, Query.ChangedDirectories query) {
    IdCodec.write(writer, query.older());
    IdCodec.write(writer, query.newer());
    BytesCodec.write(writer, "position", query.position(), POSITION_BYTES_MAX);
  }

  static void write(WireWriter writer, Answer.Changed changed) {
    writer.count16("directories", changed.directories().size(), Answer.Changed.DIRECTORIES_MAX);
    Decoding.writeAll(writer, changed.directories(), IdCodec::write);
    BytesCodec.write(writer, "position", changed.position(), POSITION_BYTES_MAX);
  }

  static Mutation.CopyNodes readNodes(WireReader reader) {
    return new Mutation.CopyNodes(
        Decoding.readAll(
            reader,
            nodeCount(reader),
            each ->
                new Mutation.CopyNodes.Node(
                    IdCodec.readInode(each), IdCodec.readInode(each), BytesCodec.readName(each))));
  }

  static Mutation.CopyAttributes readAttributes(WireReader reader) {
    return new Mutation.CopyAttributes(
        Decoding.readAll(
            reader,
            nodeCount(reader),
            each ->
                new Mutation.CopyAttributes.Pair(
                    IdCodec.readInode(each), IdCodec.readInode(each))));
  }

  static Query.ChangedDirectories readQuery(WireReader reader) {
    return new Query.ChangedDirectories(
        IdCodec.readInode(reader),
        IdCodec.readInode(reader),
        BytesCodec.read(reader, "position", POSITION_BYTES_MAX));
  }

  static Answer.Changed readChanged(WireReader reader) {
    int count = reader.count16("directories", Answer.Changed.DIRECTORIES_MAX, Long.BYTES);
    return new Answer.Changed(
        Decoding.readAll(reader, count, IdCodec::readInode),
        BytesCodec.read(reader, "position", POSITION_BYTES_MAX));
  }

  private static int nodeCount(WireReader reader) {
    return reader.count16("nodes", Mutation.CopyNodes.NODES_MAX, 2 * Long.BYTES);
  }
}
