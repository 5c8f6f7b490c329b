package io.distfs.shared.wire;

import io.distfs.shared.message.Query;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds and replaces the fields of any message, by reflection. Stateless. */
public final class Messages {
  private Messages() {}

  /** The golden sample of every query. */
  public static Collection<Query> queries() {
    return ReplySamples.queries().values();
  }

  /** All values of a type, at any depth. */
  public static <T> List<T> find(Object message, Class<T> type) {
    List<T> found = new ArrayList<>();
    Object _ =
        replace(
            message,
            type,
            value -> {
              found.add(value);
              return value;
            });
    return found;
  }

  /**
   * A copy with each value of a type replaced. IllegalArgumentException if a record refuses that.
   */
  @SuppressWarnings("unchecked") // a copy has the class of its original
  public static <M, T> M replace(M message, Class<T> type, UnaryOperator<T> change) {
    return (M)
        switch (message) {
          case Object value when type.isInstance(value) -> change.apply(type.cast(value));
          case List<?> list ->
              list.stream().map(element -> replace(element, type, change)).toList();
          case Record record -> copy(record, type, change);
          default -> message;
        };
  }

  private static <T> Record copy(Record record, Class<T> type, UnaryOperator<T> change) {
    RecordComponent[] components = record.getClass().getRecordComponents();
    @Nullable Object[] values = new Object[components.length];
    try {
      for (int i = 0; i < components.length; i++) {
        Object value = components[i].getAccessor().invoke(record);
        values[i] = value == null ? null : replace(value, type, change);
      }
      return record
          .getClass()
          .getConstructor(
              Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new))
          .newInstance(values);
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(record.getClass() + " is not public", e);
    }
  }
}
