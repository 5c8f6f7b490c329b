package io.distfs.shared.wire;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import java.util.ArrayList;
import java.util.List;

/** Bytes of BLOCK_READV. A malformed message is FsException EBADMSG. Stateless. */
public final class VectorReadCodec {
  public static final WireCodec<VectorRead> REQUEST =
      WireCodec.of("vector read", Codec.of(VectorReadCodec::write, VectorReadCodec::read));
  public static final WireCodec<VectorRead.Reply> REPLY =
      WireCodec.of(
          "vector read reply", Codec.of(VectorReadCodec::writeReply, VectorReadCodec::readReply));

  private VectorReadCodec() {}

  private static void write(WireWriter writer, VectorRead read) {
    writer.count16("ranges", read.ranges().size(), VectorRead.RANGES_MAX);
    read.ranges().forEach(range -> BlockCodec.writeRead(writer, range));
    BlockCodec.writeTickets(writer, read.ranges());
  }

  private static VectorRead read(WireReader reader) {
    int count = reader.count16("ranges", VectorRead.RANGES_MAX, Long.BYTES);
    List<BlockRead> ranges = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ranges.add(BlockCodec.readRead(reader));
    }
    try {
      return new VectorRead(BlockCodec.readTickets(reader, ranges));
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want ranges of 1 to " + VectorRead.BYTES_MAX + " bytes in total", e);
    }
  }

  private static void writeReply(WireWriter writer, VectorRead.Reply reply) {
    writer.count16("parts", reply.parts().size(), VectorRead.RANGES_MAX);
    for (VectorRead.Part part : reply.parts()) {
      ErrnoCodec.ERRNO.write(writer, part.status());
      writer.u31("length", part.length(), Extent.BLOCK_BYTES_MAX);
      BlockCodec.writeReadReply(writer, part.read());
    }
  }

  private static VectorRead.Reply readReply(WireReader reader) {
    int count = reader.count16("parts", VectorRead.RANGES_MAX, Long.BYTES);
    List<VectorRead.Part> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      parts.add(
          new VectorRead.Part(
              ErrnoCodec.ERRNO.read(reader),
              reader.u31("length", Extent.BLOCK_BYTES_MAX),
              BlockCodec.readReadReply(reader)));
    }
    return new VectorRead.Reply(parts);
  }
}
