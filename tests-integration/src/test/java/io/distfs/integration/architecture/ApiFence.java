package io.distfs.integration.architecture;

import io.distfs.shared.Supported;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the internal types in the signatures of a type: those that are neither {@link Supported}
 * nor of the JDK. Inherited members are left to the supertype, which is itself a signature.
 * Stateless.
 */
final class ApiFence {
  private ApiFence() {}

  /**
   * A line "Type#member names package.Internal" for each. A constructor is the member {@code new},
   * a supertype or type parameter {@code super}, and a permitted subtype {@code permits}.
   */
  static SortedSet<String> leaks(Class<?> type) {
    SortedSet<String> leaks = new TreeSet<>();
    new Signature(type, "super", leaks)
        .visit(type.getGenericSuperclass())
        .visitAll(type.getGenericInterfaces())
        .visitAll(type.getTypeParameters());
    if (type.isSealed() && !type.isEnum()) {
      new Signature(type, "permits", leaks).visitAll(type.getPermittedSubclasses());
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isVisible(constructor)) {
        new Signature(type, "new", leaks).visitCall(constructor);
      }
    }
    for (Method method : type.getDeclaredMethods()) {
      if (isVisible(method)) {
        new Signature(type, method.getName(), leaks)
            .visitCall(method)
            .visit(method.getGenericReturnType());
      }
    }
    for (Field field : type.getDeclaredFields()) {
      if (isVisible(field)) {
        new Signature(type, field.getName(), leaks).visit(field.getGenericType());
      }
    }
    return leaks;
  }

  private static boolean isVisible(Member member) {
    return (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
  }

  private static boolean isInternal(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    boolean isJdk = loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    return !isJdk && !type.isAnnotationPresent(Supported.class);
  }

  /** The walk through the types of one member. */
  private static final class Signature {
    private final String member;
    private final Set<String> leaks;

    /** A bound may name its own variable, as in {@code T extends Comparable<T>}. */
    private final Set<Type> visited = new HashSet<>();

    Signature(Class<?> owner, String name, Set<String> leaks) {
      String type = owner.getCanonicalName().substring(owner.getPackageName().length() + 1);
      this.member = type + "#" + name;
      this.leaks = leaks;
    }

    Signature visitCall(Executable call) {
      return visitAll(call.getTypeParameters())
          .visitAll(call.getGenericParameterTypes())
          .visitAll(call.getGenericExceptionTypes());
    }

    Signature visitAll(Type[] types) {
      for (Type type : types) {
        visit(type);
      }
      return this;
    }

    Signature visit(@Nullable Type type) {
      if (type == null || !visited.add(type)) {
        return this;
      }
      return switch (type) {
        case Class<?> array when array.isArray() -> visit(array.getComponentType());
        case Class<?> plain -> {
          if (isInternal(plain)) {
            leaks.add(member + " names " + plain.getCanonicalName());
          }
          yield this;
        }
        case ParameterizedType generic ->
            visit(generic.getRawType()).visitAll(generic.getActualTypeArguments());
        case GenericArrayType array -> visit(array.getGenericComponentType());
        case WildcardType any -> visitAll(any.getUpperBounds()).visitAll(any.getLowerBounds());
        case TypeVariable<?> variable -> visitAll(variable.getBounds());
        default -> throw new IllegalArgumentException("unknown kind of type: " + type);
      };
    }
  }
}
