package io.distfs.shared.metrics;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The instruments of one metric, by label values. These must come from a bounded set. Thread-safe.
 */
public final class Family<T> {
  private final int labelCount;
  private final Supplier<T> factory;
  private final Map<List<String>, T> series = new ConcurrentHashMap<>();

  Family(int labelCount, Supplier<T> factory) {
    this.labelCount = labelCount;
    this.factory = factory;
  }

  /** The instrument of these label values, created on first use. Hot paths keep the result. */
  public T of(String... labelValues) {
    return series.computeIfAbsent(key(labelValues), _ -> factory.get());
  }

  /** Exports an instrument that its owner has created. */
  public void put(T instrument, String... labelValues) {
    series.put(key(labelValues), instrument);
  }

  private List<String> key(String... labelValues) {
    if (labelValues.length != labelCount) {
      throw new IllegalArgumentException(
          "want " + labelCount + " labels, have " + List.of(labelValues));
    }
    return List.of(labelValues);
  }

  Map<List<String>, T> series() {
    return series;
  }
}
