package io.distfs.shared.wire;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes or reads the fields of one value for a {@link Codec}. Confined to one thread.
 *
 * <p>Each method returns its field. When writing, it takes the field from the value with the
 * accessor; when reading, it takes it from the bytes and does not call the accessor. The formats of
 * the primitives are those of {@link WireWriter}, and {@code what} names a field in error messages.
 */
public final class FieldIo<T> {
  private final @Nullable WireReader reader;
  private final @Nullable WireWriter writer;
  private final @Nullable T value;

  /** The accessor of a field that may be absent. */
  @FunctionalInterface
  public interface NullableAccessor<T, V> {
    @Nullable V get(T value);
  }

  private FieldIo(@Nullable WireReader reader, @Nullable WireWriter writer, @Nullable T value) {
    this.reader = reader;
    this.writer = writer;
    this.value = value;
  }

  static <T> FieldIo<T> reading(WireReader reader) {
    return new FieldIo<T>(reader, null, null);
  }

  static <T> FieldIo<T> writing(WireWriter writer, T value) {
    return new FieldIo<T>(null, writer, value);
  }

  public <V> V field(Codec<V> codec, Function<T, V> accessor) {
    if (reader != null) {
      return codec.read(reader);
    }
    V field = accessor.apply(value());
    codec.write(writer(), field);
    return field;
  }

  /** The fields of another description of the same value. */
  public T include(Codec<T> codec) {
    return field(codec, Function.identity());
  }

  /** A flag, and the field if it is set. */
  public <V> @Nullable V optional(String what, Codec<V> codec, NullableAccessor<T, V> accessor) {
    return flag(what, whole -> accessor.get(whole) != null) ? present(codec, accessor) : null;
  }

  /** A nullable field that an earlier tag or flag has announced. */
  public <V> V present(Codec<V> codec, NullableAccessor<T, V> accessor) {
    return field(codec, whole -> requireNonNull(accessor.get(whole)));
  }

  public int u8(ToIntFunction<T> accessor) {
    if (reader != null) {
      return reader.u8();
    }
    int field = accessor.applyAsInt(value());
    writer().u8(field);
    return field;
  }

  public int u16(ToIntFunction<T> accessor) {
    if (reader != null) {
      return reader.u16();
    }
    int field = accessor.applyAsInt(value());
    writer().u16(field);
    return field;
  }

  public int i32(ToIntFunction<T> accessor) {
    if (reader != null) {
      return reader.i32();
    }
    int field = accessor.applyAsInt(value());
    writer().i32(field);
    return field;
  }

  public int u31(String what, ToIntFunction<T> accessor) {
    return u31(what, Integer.MAX_VALUE, accessor);
  }

  public int u31(String what, int limit, ToIntFunction<T> accessor) {
    if (reader != null) {
      return reader.u31(what, limit);
    }
    int field = accessor.applyAsInt(value());
    writer().u31(what, field, limit);
    return field;
  }

  public long i64(ToLongFunction<T> accessor) {
    if (reader != null) {
      return reader.i64();
    }
    long field = accessor.applyAsLong(value());
    writer().i64(field);
    return field;
  }

  public long u63(String what, ToLongFunction<T> accessor) {
    if (reader != null) {
      return reader.u63(what);
    }
    long field = accessor.applyAsLong(value());
    writer().u63(what, field);
    return field;
  }

  public boolean flag(String what, Predicate<T> accessor) {
    if (reader != null) {
      return reader.flag(what);
    }
    boolean field = accessor.test(value());
    writer().flag(field);
    return field;
  }

  public String text(String what, Function<T, String> accessor) {
    return field(Codecs.text(what), accessor);
  }

  public UUID uuid(Function<T, UUID> accessor) {
    return field(Codecs.UUID, accessor);
  }

  /** Whether fields follow that a message may end without. Takes no byte. */
  public boolean hasMore(Predicate<T> isWritten) {
    return reader != null ? reader.remaining() > 0 : isWritten.test(value());
  }

  /**
   * Further fields of each element of a list, which follow the whole list.
   *
   * @param elements as {@link #field} has returned them
   * @param rest describes the further fields, and completes the element with them
   */
  public <V> List<V> extendEach(List<V> elements, BiFunction<FieldIo<V>, V, V> rest) {
    List<V> complete = new ArrayList<>(elements.size());
    for (V element : elements) {
      complete.add(field(each -> rest.apply(each, element), _ -> element));
    }
    return complete;
  }

  /** A list of {@link TaggedFields}; returns what its description builds. */
  <R> R tagged(Function<TaggedFields<T>, R> description) {
    if (reader != null) {
      return description.apply(TaggedFields.read(reader));
    }
    TaggedFields<T> fields = TaggedFields.of(value());
    R result = description.apply(fields);
    fields.write(writer());
    return result;
  }

  /** As {@link #tagged} at the end of a message, where an empty list takes no byte. */
  <R> R taggedLast(Function<TaggedFields<T>, R> description) {
    if (reader != null) {
      return description.apply(TaggedFields.readLast(reader));
    }
    TaggedFields<T> fields = TaggedFields.of(value());
    R result = description.apply(fields);
    fields.writeLast(writer());
    return result;
  }

  /** Throws an FsException with EBADMSG when reading. Such rules are the receiver's to enforce. */
  public void rejectIfReading(String why) {
    if (reader != null) {
      throw reader.invalid(why, null);
    }
  }

  private WireWriter writer() {
    return requireNonNull(writer);
  }

  private T value() {
    return requireNonNull(value);
  }
}
