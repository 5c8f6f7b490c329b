package io.distfs.shared.wire;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.TrashChange;
import java.util.List;

/** Encodes a {@link TrashChange}. Stateless. */
final class TrashCodec {
  private static final int MOVE = 1;
  private static final int PURGE = 2;
  private static final int EMPTY = 3;
  private static final int EMPTIED = 4;
  private static final int ARRIVE = 5;
  private static final int EMPTY_PART = 6;
  private static final int STEP_BYTES = 1 + 3 * Long.BYTES;
  private static final int NAME_BYTES_MIN = Long.BYTES + 2;

  private static final int ITEM_BYTES_MIN = 2 * Long.BYTES + 2;

  private static final List<TrashChange.Step.Kind> STEPS = List.of(TrashChange.Step.Kind.values());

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
      case TrashChange.Arrive arrive -> {
        writer.u8(ARRIVE);
        writer.count16("steps", arrive.steps().size(), TrashChange.ITEMS_MAX);
        Decoding.writeAll(writer, arrive.steps(), TrashCodec::writeStep);
        writeInodes(writer, arrive.inodes(), TrashChange.CHANGED_MAX);
        writer.count16("names", arrive.names().size(), TrashChange.CHANGED_MAX);
        for (Footprint.Entry name : arrive.names()) {
          IdCodec.write(writer, name.directory());
          BytesCodec.write(writer, name.name());
        }
      }
      case TrashChange.EmptyPart part -> {
        writer.u8(EMPTY_PART);
        writer.u63("seconds", part.olderThanSeconds());
        IdCodec.write(writer, part.directory());
        writer.i64(part.owner());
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
      case ARRIVE ->
          new TrashChange.Arrive(
              Decoding.readAll(
                  reader,
                  reader.count16("steps", TrashChange.ITEMS_MAX, STEP_BYTES),
                  TrashCodec::readStep),
              readInodes(reader, TrashChange.CHANGED_MAX),
              Decoding.readAll(
                  reader,
                  reader.count16("names", TrashChange.CHANGED_MAX, NAME_BYTES_MIN),
                  in -> new Footprint.Entry(IdCodec.readInode(in), BytesCodec.readName(in))));
      case EMPTY_PART ->
          new TrashChange.EmptyPart(reader.u63("seconds"), IdCodec.readInode(reader), reader.i64());
      case EMPTY -> new TrashChange.Empty(reader.u63("seconds"));
      case EMPTIED -> new TrashChange.Emptied(reader.u63("request"));
      default -> throw reader.unknown("trash change", tag);
    };
  }

  private static void writeStep(WireWriter writer, TrashChange.Step step) {
    writer.u8(STEPS.indexOf(step.kind()));
    IdCodec.write(writer, step.inode());
    writer.u63("run", step.run());
    writer.u63("number", step.number());
  }

  private static TrashChange.Step readStep(WireReader reader) {
    int tag = reader.u8();
    if (tag >= STEPS.size()) {
      throw reader.unknown("step", tag);
    }
    return new TrashChange.Step(
        STEPS.get(tag), IdCodec.readInode(reader), reader.u63("run"), reader.u63("number"));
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
