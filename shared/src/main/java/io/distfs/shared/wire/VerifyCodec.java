package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;

import io.distfs.shared.message.VerifyQuestion;
import io.distfs.shared.message.VerifyReport;

/** Bytes of {@code VERIFY}. Stateless. */
public final class VerifyCodec {
  private static final byte MARK = 1;
  private static final byte AT = 2;

  /** No union, since {@link VerifyQuestion.Now} is the empty message. */
  public static final WireCodec<VerifyQuestion> QUESTION =
      WireCodec.of(
          "question to the verifier",
          Codec.of(VerifyCodec::writeQuestion, VerifyCodec::readQuestion));

  /** The response to {@link VerifyQuestion.Mark}: the index of the marked entry. */
  public static final WireCodec<Long> MARKED = WireCodec.of("marked entry", Codecs.u63("index"));

  public static final WireCodec<VerifyReport> REPORT =
      WireCodec.of("verify report", VerifyCodec::report);

  private VerifyCodec() {}

  private static void writeQuestion(WireWriter writer, VerifyQuestion question) {
    switch (question) {
      case VerifyQuestion.Now _ -> {}
      case VerifyQuestion.Mark _ -> writer.u8(MARK);
      case VerifyQuestion.At at -> {
        writer.u8(AT);
        writer.u63("index", at.index());
      }
    }
  }

  private static VerifyQuestion readQuestion(WireReader reader) {
    if (reader.remaining() == 0) {
      return new VerifyQuestion.Now();
    }
    int tag = reader.u8();
    return switch (tag) {
      case MARK -> new VerifyQuestion.Mark();
      case AT -> new VerifyQuestion.At(reader.u63("index"));
      default -> throw reader.unknown("question", tag);
    };
  }

  private static VerifyReport report(FieldIo<VerifyReport> io) {
    var problems = list16("problems", VerifyReport.PROBLEMS_MAX, Codecs.text("problem"));
    return new VerifyReport(
        io.u63("applied index", VerifyReport::appliedIndex),
        io.i64(VerifyReport::stateHash),
        io.u63("inodes", VerifyReport::inodes),
        io.u63("blocks", VerifyReport::blocks),
        io.field(problems, VerifyReport::problems));
  }
}
