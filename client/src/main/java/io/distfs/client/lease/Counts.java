package io.distfs.client.lease;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** How many things are under way for each of some keys. Not thread-safe. */
final class Counts<K> {
  private final Map<K, Integer> counts = new HashMap<>();

  void add(Collection<K> keys, int more) {
    for (K key : keys) {
      Integer _ = counts.merge(key, more, (one, other) -> one + other == 0 ? null : one + other);
    }
  }

  boolean has(K key) {
    return counts.containsKey(key);
  }

  boolean hasAny(Collection<K> keys) {
    return !counts.isEmpty() && keys.stream().anyMatch(counts::containsKey);
  }
}
