package io.distfs.shared.wire;

import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.List;

/** Bytes of changes that go together, and of what became of them. Stateless. */
final class TogetherCodec {
  private static final int PART_BYTES_MIN = 13;
  private static final int PART_BYTES_USUAL = 128;
  private static final int OUTCOME_BYTES_MIN = 2;

  private TogetherCodec() {}

  static void write(WireWriter writer, Mutation.Together together) {
    writer.flag(together.flush());
    writer.count16("commands over", together.over().size(), Mutation.Together.OVER_MAX);
    together.over().forEach(sequence -> writer.u63("sequence", sequence));
    writer.count16("changes", together.parts().size(), Mutation.Together.PARTS_MAX);
    writer.expect(bytesAbout(together.parts()));
    for (Mutation.Together.Part part : together.parts()) {
      TimestampCodec.write(writer, part.time());
      MutationCodec.write(writer, part.mutation());
    }
  }

  private static long bytesAbout(List<Mutation.Together.Part> parts) {
    long bytes = (long) parts.size() * PART_BYTES_USUAL;
    for (Mutation.Together.Part part : parts) {
      if (part.mutation() instanceof Mutation.WriteData write) {
        for (Segment segment : write.segments()) {
          bytes += segment instanceof InlineSegment ? segment.length() : 0;
        }
      }
    }
    return bytes;
  }

  static Mutation.Together read(WireReader reader) {
    boolean flush = reader.flag("flush");
    int overs = reader.count16("commands over", Mutation.Together.OVER_MAX, Long.BYTES);
    List<Long> over = Decoding.readAll(reader, overs, each -> each.u63("sequence"));
    int count = reader.count16("changes", Mutation.Together.PARTS_MAX, PART_BYTES_MIN);
    List<Mutation.Together.Part> parts = Decoding.readAll(reader, count, TogetherCodec::readPart);
    return new Mutation.Together(parts, flush, over);
  }

  /** None is made of such changes itself: that could go on for ever. */
  private static Mutation.Together.Part readPart(WireReader reader) {
    var time = TimestampCodec.read(reader);
    return new Mutation.Together.Part(time, MutationCodec.readPart(reader));
  }

  static void write(WireWriter writer, Mutation.Claim claim) {
    writer.count16("claimed inodes", claim.inodes().size(), Mutation.Claim.INODES_MAX);
    for (InodeVersion one : claim.inodes()) {
      IdCodec.write(writer, one.inode());
      writer.u63("version", one.version());
    }
  }

  static Mutation.Claim readClaim(WireReader reader) {
    int count = reader.count16("claimed inodes", Mutation.Claim.INODES_MAX, 2 * Long.BYTES);
    return new Mutation.Claim(
        Decoding.readAll(
            reader, count, each -> new InodeVersion(IdCodec.readInode(each), each.u63("version"))));
  }

  static void write(WireWriter writer, Result.Parts parts) {
    writer.count16("outcomes", parts.outcomes().size(), Mutation.Together.PARTS_MAX);
    parts.outcomes().forEach(outcome -> OutcomeCodec.write(writer, outcome));
  }

  static Result.Parts readParts(WireReader reader) {
    int count = reader.count16("outcomes", Mutation.Together.PARTS_MAX, OUTCOME_BYTES_MIN);
    return new Result.Parts(Decoding.readAll(reader, count, OutcomeCodec::readPart));
  }
}
