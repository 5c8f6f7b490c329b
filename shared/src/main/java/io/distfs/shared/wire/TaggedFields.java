package io.distfs.shared.wire;

import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Optional fields of a value, each behind its tag. A reader skips unknown tags, and bytes behind
 * what it knows of a field, so that later versions can add both. The methods write or read like
 * those of {@link FieldIo}. Confined to one thread.
 *
 * <p>Bytes: {@code list8} of {@code u8} tag, {@code u16} length, the field.
 */
final class TaggedFields<T> {
  private static final int FIELDS_MAX = 64;
  private static final int FIELD_BYTES_MAX = 0xFFFF;
  private static final int HEAD_BYTES = 3;

  private final SortedMap<Integer, byte[]> fields;

  /** Null when reading. */
  private final @Nullable T value;

  private TaggedFields(SortedMap<Integer, byte[]> fields, @Nullable T value) {
    this.fields = fields;
    this.value = value;
  }

  /** Collects the fields of a value, for {@link #write}. */
  static <T> TaggedFields<T> of(T value) {
    return new TaggedFields<T>(new TreeMap<>(), value);
  }

  /** The same list, for fields of a part of the value. */
  <V> TaggedFields<V> part(Function<T, V> accessor) {
    return new TaggedFields<V>(fields, value == null ? null : accessor.apply(value));
  }

  /** A field that is omitted if it is null. */
  <V> @Nullable V optional(
      int tag, String what, Codec<V> codec, FieldIo.NullableAccessor<T, V> accessor) {
    if (value == null) {
      byte[] bytes = fields.get(tag);
      return bytes == null ? null : codec.read(new WireReader(what, ByteBuffer.wrap(bytes)));
    }
    V field = accessor.get(value);
    if (field != null) {
      WireWriter writer = new WireWriter();
      codec.write(writer, field);
      fields.put(tag, writer.toByteArray());
    }
    return field;
  }

  /** A field that is omitted if it equals {@code absent}. */
  <V> V orElse(int tag, String what, Codec<V> codec, Function<T, V> accessor, V absent) {
    V field =
        optional(
            tag,
            what,
            codec,
            whole -> {
              V have = accessor.apply(whole);
              return have.equals(absent) ? null : have;
            });
    return field == null ? absent : field;
  }

  /** An empty field, whose presence is the information. */
  boolean marker(int tag, Predicate<T> accessor) {
    if (value != null && accessor.test(value)) {
      fields.put(tag, new byte[0]);
    }
    return fields.containsKey(tag);
  }

  void write(WireWriter writer) {
    writer.count8("fields", fields.size(), FIELDS_MAX);
    fields.forEach(
        (tag, field) -> {
          writer.u8(tag);
          writer.count16("bytes of a field", field.length, FIELD_BYTES_MAX);
          writer.raw(ByteBuffer.wrap(field));
        });
  }

  void writeLast(WireWriter writer) {
    if (!fields.isEmpty()) {
      write(writer);
    }
  }

  static <T> TaggedFields<T> read(WireReader reader) {
    SortedMap<Integer, byte[]> fields = new TreeMap<>();
    for (int left = reader.count8("fields", FIELDS_MAX, HEAD_BYTES); left > 0; left--) {
      fields.put(reader.u8(), reader.raw(reader.count16("bytes of a field", FIELD_BYTES_MAX, 1)));
    }
    return new TaggedFields<T>(fields, null);
  }

  static <T> TaggedFields<T> readLast(WireReader reader) {
    return reader.remaining() == 0 ? new TaggedFields<T>(new TreeMap<>(), null) : read(reader);
  }
}
