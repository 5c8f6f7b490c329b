package io.distfs.client.cache;

import java.util.LinkedHashMap;
import java.util.function.BiConsumer;
import java.util.function.ToIntBiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Internal: a map bounded by bytes, which evicts the oldest entries. Prefetched entries that were
 * never read go first, down to a reserve; without that, a full map would evict each of them on
 * arrival. Not thread-safe.
 */
public final class BoundedMap<K, V> {
  private static final int RESERVE_DIVISOR = 8;

  private final long bytesMax;
  private final ToIntBiFunction<K, V> weigher;
  private final LinkedHashMap<K, V> demanded = new LinkedHashMap<>();
  private final LinkedHashMap<K, V> prefetched = new LinkedHashMap<>();
  private long bytes;
  private long prefetchedBytes;
  private boolean hasEvicted;

  /** An empty map; the weigher gives the heap bytes of an entry. */
  public BoundedMap(long bytesMax, ToIntBiFunction<K, V> weigher) {
    this.bytesMax = bytesMax;
    this.weigher = weigher;
  }

  /** The value, which no longer counts as prefetched. */
  @Nullable V get(K key) {
    promote(key);
    return demanded.get(key);
  }

  /** The entry, if there is one, no longer counts as prefetched. */
  void promote(K key) {
    V value = prefetched.isEmpty() ? null : removePrefetched(key);
    if (value != null) {
      demanded.put(key, value);
    }
  }

  /** The value, without an effect on eviction. */
  public @Nullable V peek(K key) {
    V value = demanded.get(key);
    return value != null ? value : prefetched.get(key);
  }

  /** Makes this the newest entry. A prefetch does not demote one that was demanded. */
  public void put(K key, V value, boolean isPrefetched) {
    boolean isDemanded = !isPrefetched || demanded.containsKey(key);
    remove(key);
    int weight = weigher.applyAsInt(key, value);
    (isDemanded ? demanded : prefetched).put(key, value);
    bytes += weight;
    prefetchedBytes += isDemanded ? 0 : weight;
    while (bytes > bytesMax) {
      remove(
          (prefetchedBytes > bytesMax / RESERVE_DIVISOR ? prefetched : demanded)
              .firstEntry()
              .getKey());
      hasEvicted = true;
    }
  }

  /** Replaces a value, if there is one, by another of the same weight and age. */
  void update(K key, UnaryOperator<V> change) {
    V _ =
        (demanded.containsKey(key) ? demanded : prefetched)
            .computeIfPresent(key, (_, value) -> change.apply(value));
  }

  /** Removes the entry, if there is one. */
  public void remove(K key) {
    V value = demanded.remove(key);
    if (value == null) {
      value = removePrefetched(key);
    }
    if (value != null) {
      bytes -= weigher.applyAsInt(key, value);
    }
  }

  private @Nullable V removePrefetched(K key) {
    V value = prefetched.remove(key);
    if (value != null) {
      prefetchedBytes -= weigher.applyAsInt(key, value);
    }
    return value;
  }

  boolean hasEvicted() {
    return hasEvicted;
  }

  void forEach(BiConsumer<K, V> action) {
    prefetched.forEach(action);
    demanded.forEach(action);
  }
}
