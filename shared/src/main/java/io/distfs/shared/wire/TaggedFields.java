package io.distfs.shared.wire;

import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fields that a message ends in, each behind its tag. A reader skips those it does not know, so
 * that later versions can say more. Not thread-safe.
 *
 * <p>Bytes: {@code list8} of {@code u8} tag, {@code u16} length, the field.
 */
final class TaggedFields {
  private static final int FIELDS_MAX = 64;
  private static final int FIELD_BYTES_MAX = 0xFFFF;
  private static final int HEAD_BYTES = 3;

  private final SortedMap<Integer, byte[]> fields = new TreeMap<>();

  /** Adds a field. */
  void put(int tag, Consumer<WireWriter> body) {
    WireWriter field = new WireWriter();
    body.accept(field);
    fields.put(tag, field.toByteArray());
  }

  /** A field, or null if it was not said. What a later version adds behind it is ignored. */
  <T> @Nullable T get(String what, int tag, Function<WireReader, T> body) {
    byte[] field = fields.get(tag);
    return field == null ? null : body.apply(new WireReader(what, ByteBuffer.wrap(field)));
  }

  boolean has(int tag) {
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

  static TaggedFields read(WireReader reader) {
    TaggedFields read = new TaggedFields();
    int count = reader.count8("fields", FIELDS_MAX, HEAD_BYTES);
    for (int i = 0; i < count; i++) {
      int tag = reader.u8();
      read.fields.put(tag, reader.raw(reader.count16("bytes of a field", FIELD_BYTES_MAX, 1)));
    }
    return read;
  }

  /** At the end of a message; none at all are no byte, as in messages of the first version. */
  void writeLast(WireWriter writer) {
    if (!fields.isEmpty()) {
      write(writer);
    }
  }

  static TaggedFields readLast(WireReader reader) {
    return reader.remaining() == 0 ? new TaggedFields() : read(reader);
  }
}
