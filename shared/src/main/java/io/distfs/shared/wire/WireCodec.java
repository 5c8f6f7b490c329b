package io.distfs.shared.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;

/** The encoder and decoder of one message. Immutable. */
public record WireCodec<T>(Function<T, ByteBuffer> encoder, Function<ByteBuffer, T> decoder) {
  /** Ignores what it receives, so that a later version can add fields. */
  public static final WireCodec<Empty> EMPTY = constant();

  /** A message that consists of exactly one value; {@code what} names it in error messages. */
  public static <T> WireCodec<T> of(String what, Codec<T> codec) {
    return new WireCodec<>(
        value -> Decoding.encode(value, codec::write),
        bytes -> Decoding.decode(what, bytes, codec::read));
  }

  /** A message that is always sent as these bytes, and accepted as any. */
  public static WireCodec<Empty> constant(byte... bytes) {
    return new WireCodec<>(_ -> ByteBuffer.wrap(bytes.clone()), _ -> Empty.MESSAGE);
  }

  /** This message or none, which has no bytes. */
  public WireCodec<Optional<T>> optional() {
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
