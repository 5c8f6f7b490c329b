package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.TimestampCodec.TIME;

import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.Claim;
import io.distfs.shared.message.Mutation.Redo;
import io.distfs.shared.message.Mutation.Together;
import io.distfs.shared.message.Result;
import java.util.List;

/** Bytes of a batch of mutations, of its outcomes, and of the claim that guards it. Stateless. */
final class TogetherCodec {
  static final Codec<Together> TOGETHER = presized(TogetherCodec::together);

  private static final int PART_BYTES_USUAL = 128;

  private TogetherCodec() {}

  private static Together together(FieldIo<Together> io) {
    boolean flush = io.flag("flush", Together::flush);
    List<Long> over =
        io.field(
            list16("commands over", Together.OVER_MAX, Codecs.u63("sequence")), Together::over);
    List<Together.Part> parts =
        io.field(list16("changes", Together.PARTS_MAX, TogetherCodec::part), Together::parts);
    return new Together(parts, flush, over);
  }

  private static Together.Part part(FieldIo<Together.Part> io) {
    return new Together.Part(
        io.field(TIME, Together.Part::time), io.field(MutationCodec.PART, Together.Part::mutation));
  }

  /** A batch is large, and a buffer that grows in steps would copy it twice over. */
  private static Codec<Together> presized(Codec<Together> codec) {
    return Codec.of(
        (writer, together) -> {
          writer.expect(bytesAbout(together.parts()));
          codec.write(writer, together);
        },
        codec::read);
  }

  private static long bytesAbout(List<Together.Part> parts) {
    long bytes = (long) parts.size() * PART_BYTES_USUAL;
    for (Together.Part part : parts) {
      if (part.mutation() instanceof Mutation.WriteData write) {
        for (Segment segment : write.segments()) {
          bytes += segment instanceof InlineSegment ? segment.length() : 0;
        }
      }
    }
    return bytes;
  }

  static Redo redo(FieldIo<Redo> io) {
    return new Redo(
        io.field(list16("steps", Together.PARTS_MAX, TogetherCodec::step), Redo::steps));
  }

  private static Redo.Step step(FieldIo<Redo.Step> io) {
    var unchanged = Codecs.list8("unchanged inodes", Redo.UNCHANGED_MAX, TogetherCodec::expected);
    return new Redo.Step(
        io.field(TIME, Redo.Step::time),
        io.field(MutationCodec.PART, Redo.Step::mutation),
        io.field(unchanged, Redo.Step::unchanged));
  }

  /** Signed, for {@link Redo#ANY_VERSION}. */
  private static InodeVersion expected(FieldIo<InodeVersion> io) {
    return new InodeVersion(io.field(INODE, InodeVersion::inode), io.i64(InodeVersion::version));
  }

  static Result.Parts outcomes(FieldIo<Result.Parts> io) {
    var outcomes = list16("outcomes", Together.PARTS_MAX, OutcomeCodec::part);
    return new Result.Parts(io.field(outcomes, Result.Parts::outcomes));
  }

  static Claim claim(FieldIo<Claim> io) {
    var inodes = list16("claimed inodes", Claim.INODES_MAX, TogetherCodec::version);
    return new Claim(io.field(inodes, Claim::inodes));
  }

  private static InodeVersion version(FieldIo<InodeVersion> io) {
    return new InodeVersion(
        io.field(INODE, InodeVersion::inode), io.u63("version", InodeVersion::version));
  }
}
