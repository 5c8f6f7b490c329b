package io.distfs.shared.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The encoder and decoder of one message. Immutable. */
public record WireCodec<T>(Function<T, ByteBuffer> encoder, Function<ByteBuffer, T> decoder) {
  /** Ignores what it receives, so that a later version can add fields. */
  public static final WireCodec<Empty> EMPTY = constant(() -> ByteBuffer.allocate(0));

  /** A message that is always sent as these bytes, and accepted as any. */
  public static WireCodec<Empty> constant(Supplier<ByteBuffer> bytes) {
    return new WireCodec<>(_ -> bytes.get(), _ -> Empty.MESSAGE);
  }

  /** A message that has no bytes when it is absent, and at least one otherwise. */
  public static <T> WireCodec<Optional<T>> optional(
      Function<T, ByteBuffer> encoder, Function<ByteBuffer, T> decoder) {
    return new WireCodec<>(
        message -> message.map(encoder).orElseGet(() -> ByteBuffer.allocate(0)),
        bytes -> bytes.hasRemaining() ? Optional.of(decoder.apply(bytes)) : Optional.empty());
  }

  public ByteBuffer encode(T message) {
    return encoder.apply(message);
  }

  /** Throws an FsException with EBADMSG if the bytes are not such a message. */
  public T decode(ByteBuffer bytes) {
    return decoder.apply(bytes);
  }
}
