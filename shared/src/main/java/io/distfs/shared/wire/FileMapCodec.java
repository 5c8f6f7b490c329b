package io.distfs.shared.wire;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.Segment;
import java.util.List;

/** Bytes of where a range of a file lies. Stateless. */
public final class FileMapCodec {
  private FileMapCodec() {}

  /** Writes a map. */
  public static void write(WireWriter writer, FileMap map) {
    AttributesCodec.write(writer, map.attributes());
    SegmentCodec.writeAll(writer, map.segments(), FileMap.SEGMENTS_MAX);
    BlockInfoCodec.writeAll(writer, map.blocks(), FileMap.SEGMENTS_MAX);
    writer.u63("end", map.end());
  }

  /** Writes a map, and then its tickets. */
  static void writeWithTickets(WireWriter writer, FileMap map) {
    write(writer, map);
    writer.count16("tickets", map.tickets().size(), FileMap.SEGMENTS_MAX);
    Decoding.writeAll(writer, map.tickets(), ScopeCodec::writeTicket);
  }

  static FileMap readWithTickets(WireReader reader) {
    FileMap map = read(reader);
    List<ByteString> tickets =
        Decoding.readAll(
            reader, reader.count16("tickets", FileMap.SEGMENTS_MAX, 1), ScopeCodec::readTicket);
    try {
      return new FileMap(map.attributes(), map.segments(), map.blocks(), map.end(), tickets);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a ticket for each extent", e);
    }
  }

  /** Reads a map. */
  public static FileMap read(WireReader reader) {
    Attributes attributes = AttributesCodec.read(reader);
    List<Segment> segments = SegmentCodec.readAll(reader, FileMap.SEGMENTS_MAX);
    List<BlockInfo> blocks = BlockInfoCodec.readAllLocated(reader, FileMap.SEGMENTS_MAX);
    return new FileMap(attributes, segments, blocks, reader.u63("end"));
  }
}
