package io.distfs.server.raft;

import java.lang.reflect.Field;

/** Reaches the private fields of JRaft for which it has no method. Stateless. */
final class JRaftFields {
  private JRaftFields() {}

  static <T> T get(Object owner, String name, Class<T> type) {
    try {
      return type.cast(field(owner, name).get(owner));
    } catch (ReflectiveOperationException e) {
      throw missing(name, e);
    }
  }

  static void set(Object owner, String name, Object value) {
    try {
      field(owner, name).set(owner, value);
    } catch (ReflectiveOperationException e) {
      throw missing(name, e);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static IllegalStateException missing(String name, Exception cause) {
    return new IllegalStateException("this version of JRaft has no field " + name, cause);
  }
}
