package io.distfs.shared.wire;

import io.distfs.shared.fs.ByteString;
import java.nio.charset.Charset;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.ToIntFunction;

/**
 * The formats that descriptions are composed of. A number in a name is the width of the count in
 * bits, and {@code what} names the field in error messages. Stateless.
 */
public final class Codecs {
  static final Codec<Integer> U8 = Codec.of(WireWriter::u8, WireReader::u8);
  static final Codec<Integer> I32 = Codec.of(WireWriter::i32, WireReader::i32);
  public static final Codec<Long> I64 = Codec.of(WireWriter::i64, WireReader::i64);
  static final Codec<UUID> UUID = Codec.of(WireWriter::uuid, WireReader::uuid);

  /** A character takes up to three bytes of UTF-8. */
  private static final int LINE_CHARACTERS_MAX = WireLimits.TEXT_BYTES_MAX / 3;

  private Codecs() {}

  static Codec<Long> u63(String what) {
    return io -> io.u63(what, Long::longValue);
  }

  static Codec<Boolean> flag(String what) {
    return io -> io.flag(what, Boolean::booleanValue);
  }

  static Codec<String> text(String what) {
    return Codec.of((writer, text) -> writer.text(what, text), reader -> reader.text(what));
  }

  /** A text for people, which is cut rather than rejected if it is too long. */
  static Codec<String> line(String what) {
    return io ->
        io.text(what, text -> text.substring(0, Math.min(text.length(), LINE_CHARACTERS_MAX)));
  }

  /** A text that may exceed {@link WireLimits#TEXT_BYTES_MAX}. */
  static Codec<String> text32(String what, int limit, Charset charset) {
    return io -> {
      ByteString bytes =
          io.field(bytes32(what, limit), text -> ByteString.wrap(text.getBytes(charset)));
      return new String(bytes.toByteArray(), charset);
    };
  }

  /** Bytes without a count. */
  static Codec<ByteString> fixedBytes(int count) {
    return Codec.of(
        (writer, bytes) -> writer.raw(bytes.asBuffer()),
        reader -> ByteString.wrap(reader.raw(count)));
  }

  static Codec<ByteString> bytes8(String what, int limit) {
    return new Bytes(new Count(Byte.SIZE, what, limit));
  }

  public static Codec<ByteString> bytes32(String what, int limit) {
    return new Bytes(new Count(Integer.SIZE, what, limit));
  }

  static <V> Codec<List<V>> list8(String what, int limit, Codec<V> element) {
    return new Elements<>(new Count(Byte.SIZE, what, limit), element);
  }

  public static <V> Codec<List<V>> list16(String what, int limit, Codec<V> element) {
    return new Elements<>(new Count(Short.SIZE, what, limit), element);
  }

  static <V> Codec<List<V>> list32(String what, int limit, Codec<V> element) {
    return new Elements<>(new Count(Integer.SIZE, what, limit), element);
  }

  /**
   * Entries in the map's order. Decodes to a sorted map; of two equal keys the later one counts.
   */
  static <K extends Comparable<K>, V> Codec<Map<K, V>> map8(
      String what, int limit, Codec<K> key, Codec<V> value) {
    return map(list8(what, limit, entry(key, value)));
  }

  /** See {@link #map8}. */
  static <K extends Comparable<K>, V> Codec<Map<K, V>> map16(
      String what, int limit, Codec<K> key, Codec<V> value) {
    return map(list16(what, limit, entry(key, value)));
  }

  static <K, V> Codec<Map.Entry<K, V>> entry(Codec<K> key, Codec<V> value) {
    return io -> Map.entry(io.field(key, Map.Entry::getKey), io.field(value, Map.Entry::getValue));
  }

  private static <K, V> Codec<Map<K, V>> map(Codec<List<Map.Entry<K, V>>> entries) {
    return io -> {
      Map<K, V> map = new TreeMap<>();
      io.field(entries, whole -> List.copyOf(whole.entrySet()))
          .forEach(entry -> map.put(entry.getKey(), entry.getValue()));
      return map;
    };
  }

  /** An enum as one byte. The list has all its constants in the order of their tags. */
  static <E extends Enum<E>> Codec<E> numbered(String what, int firstTag, List<E> constants) {
    Set<E> missing = EnumSet.complementOf(EnumSet.copyOf(constants));
    if (!missing.isEmpty()) {
      throw new IllegalArgumentException(what + " has no tag for " + missing);
    }
    return byTag(
        what,
        constant -> firstTag + constants.indexOf(constant),
        tag ->
            tag >= firstTag && tag - firstTag < constants.size()
                ? constants.get(tag - firstTag)
                : null);
  }

  /** An enum that knows its tags, as one byte. {@code ofTag} returns null for an unknown one. */
  static <E> Codec<E> byTag(
      String what, ToIntFunction<E> tagOf, FieldIo.NullableAccessor<Integer, E> ofTag) {
    return Codec.of(
        (writer, constant) -> writer.u8(tagOf.applyAsInt(constant)),
        reader -> {
          int tag = reader.u8();
          E constant = ofTag.get(tag);
          if (constant == null) {
            throw reader.unknown(what, tag);
          }
          return constant;
        });
  }

  /** An enum as the name of its constant. */
  public static <E extends Enum<E>> Codec<E> byName(Class<E> type) {
    return io -> Enum.valueOf(type, io.text(type.getSimpleName(), Enum::name));
  }

  private record Count(int bits, String what, int limit) {
    void write(WireWriter writer, int count) {
      switch (bits) {
        case Byte.SIZE -> writer.count8(what, count, limit);
        case Short.SIZE -> writer.count16(what, count, limit);
        default -> writer.count32(what, count, limit);
      }
    }

    /** Every element takes a byte at least, so the message's length bounds the allocation. */
    int read(WireReader reader) {
      return switch (bits) {
        case Byte.SIZE -> reader.count8(what, limit, 1);
        case Short.SIZE -> reader.count16(what, limit, 1);
        default -> reader.count32(what, limit, 1);
      };
    }
  }

  private record Bytes(Count count) implements Codec.Direct<ByteString> {
    @Override
    public void write(WireWriter writer, ByteString bytes) {
      count.write(writer, bytes.length());
      writer.raw(bytes.asBuffer());
    }

    @Override
    public ByteString read(WireReader reader) {
      return ByteString.wrap(reader.raw(count.read(reader)));
    }
  }

  private record Elements<V>(Count count, Codec<V> element) implements Codec.Direct<List<V>> {
    @Override
    public void write(WireWriter writer, List<V> list) {
      count.write(writer, list.size());
      Decoding.writeAll(writer, list, element::write);
    }

    @Override
    public List<V> read(WireReader reader) {
      return Decoding.readAll(reader, count.read(reader), element::read);
    }
  }
}
