package io.distfs.shared.metrics;

import io.distfs.shared.ProductVersion;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * The metrics of one server or mount. Names are given without the prefix {@code distfs_}. A name
 * may be registered again with the same labels, to add series. Thread-safe.
 *
 * <p>The instruments are plain counters, and the Prometheus client is loaded by the first scrape:
 * that takes 0.4 s of CPU, which no start should pay.
 */
public final class Metrics {
  private final Map<Descriptor, Family<Timer>> timers = new ConcurrentHashMap<>();
  private final Map<Descriptor, List<Source>> sources = new ConcurrentHashMap<>();

  /** Reads values at each scrape. It must not wait for disk or network. */
  @FunctionalInterface
  public interface Source {
    void collect(Samples out);
  }

  /** Takes the values of a {@link Source}; those with equal labels are summed. */
  @FunctionalInterface
  public interface Samples {
    void add(double value, String... labelValues);
  }

  record Descriptor(String name, String help, List<String> labels, boolean isCounter) {}

  /** Holds only {@code build_info} and the JVM's metrics at first. */
  public Metrics() {
    gauges(
        "build_info",
        "Always 1; the label has the version.",
        List.of("version"),
        out -> out.add(1, ProductVersion.number()));
  }

  /** Histograms of durations; the name ends in {@code _seconds}. */
  public Family<Timer> timers(String name, String help, String... labels) {
    return timers.computeIfAbsent(
        new Descriptor(name, help, List.of(labels), false),
        _ -> new Family<>(labels.length, Timer::new));
  }

  /** Counters; the name ends in {@code _total}. */
  public Family<LongAdder> counters(String name, String help, String... labels) {
    Family<LongAdder> family = new Family<>(labels.length, LongAdder::new);
    totals(
        name,
        help,
        List.of(labels),
        out ->
            family
                .series()
                .forEach(
                    (values, count) ->
                        out.add(count.doubleValue(), values.toArray(String[]::new))));
    return family;
  }

  /** A gauge without labels. */
  public void gauge(String name, String help, DoubleSupplier value) {
    gauges(name, help, List.of(), out -> out.add(value.getAsDouble()));
  }

  /** Gauges that are read at each scrape. */
  public void gauges(String name, String help, List<String> labels, Source source) {
    register(new Descriptor(name, help, labels, false), source);
  }

  /** Counters that their owner keeps, read at each scrape. */
  public void totals(String name, String help, List<String> labels, Source source) {
    register(new Descriptor(name, help, labels, true), source);
  }

  /** The used and total bytes of a pool of buffers. */
  public void bufferPool(String pool, LongSupplier usedBytes, LongSupplier capacityBytes) {
    gauges(
        "buffer_pool_used_bytes",
        "Bytes in use.",
        List.of("pool"),
        out -> out.add((double) usedBytes.getAsLong(), pool));
    gauges(
        "buffer_pool_capacity_bytes",
        "Bytes that the pool holds or may hold.",
        List.of("pool"),
        out -> out.add((double) capacityBytes.getAsLong(), pool));
  }

  private void register(Descriptor descriptor, Source source) {
    // The first help text counts.
    Descriptor first =
        sources.keySet().stream()
            .filter(known -> known.name().equals(descriptor.name()))
            .findFirst()
            .orElse(descriptor);
    sources.computeIfAbsent(first, _ -> new CopyOnWriteArrayList<>()).add(source);
  }

  /** All metrics in the Prometheus text format. */
  public String scrape() {
    return Exposition.text(timers, sources);
  }

  /** A constant's name as a label value. */
  public static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
