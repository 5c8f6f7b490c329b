package io.distfs.shared.wire;

import static io.distfs.shared.wire.ErrnoCodec.ERRNO;

import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.nio.ByteBuffer;

/** Bytes of an outcome, as sent and as stored with the session. Stateless. */
public final class OutcomeCodec {
  public static final WireCodec<Outcome> MESSAGE = WireCodec.of("outcome", OutcomeCodec::outcome);

  private OutcomeCodec() {}

  public static ByteBuffer encode(Outcome outcome) {
    return MESSAGE.encode(outcome);
  }

  /** Throws an FsException with EBADMSG if the bytes are not one outcome. */
  public static Outcome decode(ByteBuffer bytes) {
    return MESSAGE.decode(bytes);
  }

  static Outcome outcome(FieldIo<Outcome> io) {
    return with(ResultCodec.RESULT, io);
  }

  /** The outcome of one part of a {@code Together}. */
  static Outcome part(FieldIo<Outcome> io) {
    return with(ResultCodec.PART, io);
  }

  private static Outcome with(Codec<Result> result, FieldIo<Outcome> io) {
    return new Outcome(io.field(ERRNO, Outcome::errno), io.field(result, Outcome::result));
  }
}
