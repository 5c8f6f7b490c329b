package io.distfs.shared.wire;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import java.util.List;

/** Encodes a {@link TrashChange}. Stateless. */
final class TrashCodec {
  private static final int MOVE = 1;
  private static final int PURGE = 2;
  private static final int EMPTY = 3;
  private static final int EMPTIED = 4;

  private static final int ITEM_BYTES_MIN = 2 * Long.BYTES + 2;

  private TrashCodec() {}

  static void write(WireWriter writer, TrashChange change) {
    switch (change) {
      case TrashChange.Move move -> {
        writer.u8(MOVE);
        writeInodes(writer, move.removed(), TrashChange.ITEMS_MAX);
        writeInodes(writer, move.directories(), TrashChange.DIRECTORIES_MAX);
      }
      case TrashChange.Purge purge -> {
        writer.u8(PURGE);
        writer.count16("entries", purge.items().size(), TrashChange.ITEMS_MAX);
        Decoding.writeAll(writer, purge.items(), TrashCodec::writeItem);
        writeInodes(writer, purge.directories(), TrashChange.DIRECTORIES_MAX);
      }
      case TrashChange.Empty empty -> {
        writer.u8(EMPTY);
        writer.u63("seconds", empty.olderThanSeconds());
      }
      case TrashChange.Emptied emptied -> {
        writer.u8(EMPTIED);
        writer.u63("request", emptied.request());
      }
    }
  }

  static TrashChange read(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case MOVE ->
          new TrashChange.Move(
              readInodes(reader, TrashChange.ITEMS_MAX),
              readInodes(reader, TrashChange.DIRECTORIES_MAX));
      case PURGE -> {
        int count = reader.count16("entries", TrashChange.ITEMS_MAX, ITEM_BYTES_MIN);
        yield new TrashChange.Purge(
            Decoding.readAll(reader, count, TrashCodec::readItem),
            readInodes(reader, TrashChange.DIRECTORIES_MAX));
      }
      case EMPTY -> new TrashChange.Empty(reader.u63("seconds"));
      case EMPTIED -> new TrashChange.Emptied(reader.u63("request"));
      default -> throw reader.unknown("trash change", tag);
    };
  }

  private static void writeItem(WireWriter writer, TrashChange.Item item) {
    IdCodec.write(writer, item.directory());
    BytesCodec.write(writer, item.name());
    IdCodec.write(writer, item.inode());
  }

  private static TrashChange.Item readItem(WireReader reader) {
    return new TrashChange.Item(
        IdCodec.readInode(reader), BytesCodec.readName(reader), IdCodec.readInode(reader));
  }

  private static void writeInodes(WireWriter writer, List<InodeId> inodes, int limit) {
    writer.count16("inodes", inodes.size(), limit);
    Decoding.writeAll(writer, inodes, IdCodec::write);
  }

  private static List<InodeId> readInodes(WireReader reader, int limit) {
    return Decoding.readAll(
        reader, reader.count16("inodes", limit, Long.BYTES), IdCodec::readInode);
  }
}
