package io.distfs.shared.wire;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The format of a value, described once for writing and reading. Immutable.
 *
 * <p>A description names the fields in the order of their bytes, and builds the value from them:
 *
 * <pre>{@code
 * static Leave leave(FieldIo<Leave> io) {
 *   return new Leave(io.field(SERVER, Leave::server), io.u63("epoch", Leave::epoch));
 * }
 * }</pre>
 *
 * <p>Descriptions are methods rather than trees of objects, so that a short-lived command links
 * only the accessors of the messages that it uses. The price is that writing builds a shallow copy
 * of the value and discards it.
 */
@FunctionalInterface
public interface Codec<T> {
  /**
   * Passes each field through {@code io}, and has no other effect. A field that it fills with a
   * constant is not written, whatever the value holds there.
   */
  T describe(FieldIo<T> io);

  /** Throws an FsException with E2BIG if a field exceeds its bound. */
  default void write(WireWriter writer, T value) {
    T _ = describe(FieldIo.writing(writer, value));
  }

  /** Throws an FsException with EBADMSG for bad bytes, and for fields that a record rejects. */
  default T read(WireReader reader) {
    try {
      return describe(FieldIo.reading(reader));
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want valid fields, have: " + e.getMessage(), e);
    } catch (FsException e) {
      throw e.errno() == Errno.EBADMSG
          ? e
          : reader.invalid("want valid fields, have: " + e.detail(), e);
    }
  }

  /** A format whose two directions are written by hand. */
  static <T> Codec<T> of(BiConsumer<WireWriter, T> writing, Function<WireReader, T> reading) {
    record HandWritten<T>(BiConsumer<WireWriter, T> writing, Function<WireReader, T> reading)
        implements Direct<T> {
      @Override
      public void write(WireWriter writer, T value) {
        writing.accept(writer, value);
      }

      @Override
      public T read(WireReader reader) {
        return reading.apply(reader);
      }
    }
    return new HandWritten<>(writing, reading);
  }

  /** A codec that implements the two directions instead of a description. */
  interface Direct<T> extends Codec<T> {
    @Override
    void write(WireWriter writer, T value);

    @Override
    T read(WireReader reader);

    @Override
    default T describe(FieldIo<T> io) {
      return io.include(this);
    }
  }
}
