package io.distfs.shared.runtime;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Unmodifiable copies that keep the order of their source. That of {@link Set#copyOf} differs from
 * one JVM to the next, so a simulation could not replay what iterates over it. Stateless.
 */
public final class Ordered {
  private Ordered() {}

  public static <T> Set<T> copyOf(Collection<T> elements) {
    return elements.isEmpty()
        ? Set.of()
        : Collections.unmodifiableSet(new LinkedHashSet<>(elements));
  }

  public static <K, V> Map<K, V> copyOf(Map<K, V> entries) {
    return Collections.unmodifiableMap(new LinkedHashMap<>(entries));
  }
}
