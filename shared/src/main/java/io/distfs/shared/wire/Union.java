package io.distfs.shared.wire;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The format of a sealed type: a tag of one byte, then the fields of the record that it stands for.
 * Immutable. {@code UnionTest} fails for a record without a tag.
 */
public final class Union<T> implements Codec.Direct<T> {
  private final String what;
  private final Class<T> type;
  private final Map<Integer, Variant<? extends T>> byTag;
  private final Map<Class<?>, List<Variant<? extends T>>> byType;
  private final Set<Integer> retired;

  /**
   * @param condition which values are written with this tag; null for all that meet no other
   */
  private record Variant<V>(
      int tag, Class<V> type, @Nullable Predicate<V> condition, Codec<V> codec) {
    boolean takes(Object value) {
      return condition == null || condition.test(type.cast(value));
    }

    void write(WireWriter writer, Object value) {
      writer.u8(tag);
      codec.write(writer, type.cast(value));
    }
  }

  private Union(Builder<T> builder) {
    this.what = builder.what;
    this.type = builder.type;
    this.byTag = Map.copyOf(builder.byTag);
    this.byType = Map.copyOf(builder.byType);
    this.retired = Set.copyOf(builder.retired);
  }

  /** Begins a union; {@code what} names it in error messages. */
  public static <T> Builder<T> of(String what, Class<T> type) {
    return new Builder<>(what, type);
  }

  @Override
  public void write(WireWriter writer, T value) {
    for (Variant<? extends T> variant : byType.getOrDefault(value.getClass(), List.of())) {
      if (variant.takes(value)) {
        variant.write(writer, value);
        return;
      }
    }
    throw new IllegalStateException(what + " has no tag for " + value.getClass().getName());
  }

  @Override
  public T read(WireReader reader) {
    return variant(reader).codec().read(reader);
  }

  /** Rejects some records before it reads their fields, which bounds the depth of nesting. */
  Codec<T> except(String part, Set<Class<? extends T>> rejected) {
    return Codec.of(
        this::write,
        reader -> {
          Variant<? extends T> variant = variant(reader);
          if (rejected.contains(variant.type())) {
            throw reader.unknown(part, variant.tag());
          }
          return variant.codec().read(reader);
        });
  }

  Class<T> type() {
    return type;
  }

  /** Whether every value of this record has a tag. */
  boolean covers(Class<?> record) {
    return byType.getOrDefault(record, List.of()).stream()
        .anyMatch(variant -> variant.condition() == null);
  }

  private Variant<? extends T> variant(WireReader reader) {
    int tag = reader.u8();
    Variant<? extends T> variant = byTag.get(tag);
    if (variant == null) {
      throw retired.contains(tag) ? reader.retired(what, tag) : reader.unknown(what, tag);
    }
    return variant;
  }

  /** The table of a union's tags. A tag that is taken throws IllegalArgumentException. */
  public static final class Builder<T> {
    private final String what;
    private final Class<T> type;
    private final Map<Integer, Variant<? extends T>> byTag = new HashMap<>();
    private final Map<Class<?>, List<Variant<? extends T>>> byType = new HashMap<>();
    private final Set<Integer> retired = new HashSet<>();

    private Builder(String what, Class<T> type) {
      this.what = what;
      this.type = type;
    }

    public <V extends T> Builder<T> add(int tag, Class<V> record, Codec<V> codec) {
      return put(new Variant<V>(tag, record, null, codec));
    }

    /** A further tag of a record, which is written for the values that meet the condition. */
    public <V extends T> Builder<T> addIf(
        int tag, Class<V> record, Predicate<V> condition, Codec<V> codec) {
      return put(new Variant<V>(tag, record, condition, codec));
    }

    /** The tags of a subtype's union. */
    Builder<T> addAll(Union<? extends T> subtype) {
      subtype.byTag.values().forEach(this::put);
      return this;
    }

    /** Tags that only unsupported releases send. They are rejected with a remedy. */
    Builder<T> retire(int... tags) {
      for (int tag : tags) {
        requireFree(tag);
        retired.add(tag);
      }
      return this;
    }

    public Union<T> build() {
      return new Union<>(this);
    }

    private Builder<T> put(Variant<? extends T> variant) {
      requireFree(variant.tag());
      byTag.put(variant.tag(), variant);
      List<Variant<? extends T>> variants =
          byType.computeIfAbsent(variant.type(), _ -> new ArrayList<>());
      variants.add(variant.condition() == null ? variants.size() : 0, variant);
      return this;
    }

    private void requireFree(int tag) {
      if (byTag.containsKey(tag) || retired.contains(tag)) {
        throw new IllegalArgumentException(what + ": tag " + tag + " is taken");
      }
    }
  }
}
