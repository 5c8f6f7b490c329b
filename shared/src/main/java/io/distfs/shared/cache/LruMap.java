package io.distfs.shared.cache;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A map that evicts its least recently used entry when an insertion exceeds its capacity. It has no
 * timer or thread, so a simulation replays it exactly. Not thread-safe, even for reads.
 */
public final class LruMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1L;
  private static final int INITIAL_BUCKETS = 2;
  private static final float LOAD_FACTOR = 0.75f;

  /** What counts as a use of an entry. */
  public enum Use {
    /** Reading or writing its value; not {@code containsKey} or iteration. */
    ACCESS,
    /** Inserting it, or {@code putLast}; not a {@code put} that replaces its value. */
    INSERTION
  }

  private final long entriesMax;
  private final transient BiConsumer<K, V> onEviction;

  public LruMap(long entriesMax, Use use) {
    this(entriesMax, use, (_, _) -> {});
  }

  /** The listener runs within the insertion, and must not change this map. */
  public LruMap(long entriesMax, Use use, BiConsumer<K, V> onEviction) {
    super(INITIAL_BUCKETS, LOAD_FACTOR, use == Use.ACCESS);
    this.entriesMax = entriesMax;
    this.onEviction = onEviction;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    if (size() <= entriesMax) {
      return false;
    }
    onEviction.accept(eldest.getKey(), eldest.getValue());
    return true;
  }
}
