package io.distfs.shared.wire;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.Segment;
import java.util.List;

/** Bytes of where a range of a file lies. Stateless. */
final class FileMapCodec {
  private static final Codec<List<Segment>> SEGMENTS =
      Codecs.list16("segments", FileMap.SEGMENTS_MAX, SegmentCodec.SEGMENT);
  private static final Codec<List<BlockInfo>> BLOCKS =
      Codecs.list16("blocks", FileMap.SEGMENTS_MAX, BlockInfoCodec.ANY_LOCATION);
  private static final Codec<List<ByteString>> TICKETS =
      Codecs.list16("tickets", FileMap.SEGMENTS_MAX, ScopeCodec.TICKET);

  private FileMapCodec() {}

  static Codec<FileMap> of(boolean hasTickets) {
    return hasTickets
        ? Codec.of(FileMapCodec::writeWithTickets, FileMapCodec::readWithTickets)
        : Codec.of(FileMapCodec::write, FileMapCodec::read);
  }

  private static void write(WireWriter writer, FileMap map) {
    AttributesCodec.write(writer, map.attributes());
    SEGMENTS.write(writer, map.segments());
    BLOCKS.write(writer, map.blocks());
    writer.u63("end", map.end());
  }

  private static FileMap read(WireReader reader) {
    return new FileMap(
        AttributesCodec.read(reader),
        SEGMENTS.read(reader),
        BLOCKS.read(reader),
        reader.u63("end"),
        List.of());
  }

  private static void writeWithTickets(WireWriter writer, FileMap map) {
    write(writer, map);
    TICKETS.write(writer, map.tickets());
  }

  private static FileMap readWithTickets(WireReader reader) {
    FileMap map = read(reader);
    List<ByteString> tickets = TICKETS.read(reader);
    try {
      return new FileMap(map.attributes(), map.segments(), map.blocks(), map.end(), tickets);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a ticket for each extent", e);
    }
  }
}
