package io.distfs.shared.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Hands the instruments' values to the Prometheus client, and adds those of the JVM. Thread-safe.
 */
final class Exposition {
  private static final String PREFIX = "distfs_";
  private static final PrometheusRegistry JVM = jvm();

  private Exposition() {}

  /** Without thread states: collecting those stops all threads. */
  private static PrometheusRegistry jvm() {
    PrometheusRegistry registry = new PrometheusRegistry();
    JvmBufferPoolMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    ProcessMetrics.builder().register(registry);
    return registry;
  }

  static String text(
      Map<Metrics.Descriptor, Family<Timer>> timers,
      Map<Metrics.Descriptor, List<Metrics.Source>> sources) {
    List<MetricSnapshot> all = new ArrayList<>();
    JVM.scrape().forEach(all::add);
    timers.forEach((metric, family) -> all.add(histogram(metric, family)));
    sources.forEach(
        (metric, parts) -> {
          Map<Labels, Double> values = new HashMap<>();
          parts.forEach(
              part ->
                  part.collect(
                      (value, labels) ->
                          values.merge(
                              Labels.of(metric.labels(), List.of(labels)), value, Double::sum)));
          all.add(metric.isCounter() ? counter(metric, values) : gauge(metric, values));
        });
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(text, new MetricSnapshots(all));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString(StandardCharsets.UTF_8);
  }

  private static MetricSnapshot histogram(Metrics.Descriptor metric, Family<Timer> family) {
    var snapshot = HistogramSnapshot.builder().name(PREFIX + metric.name()).help(metric.help());
    family
        .series()
        .forEach(
            (labels, timer) ->
                snapshot.dataPoint(
                    HistogramSnapshot.HistogramDataPointSnapshot.builder()
                        .labels(Labels.of(metric.labels(), labels))
                        .classicHistogramBuckets(
                            ClassicHistogramBuckets.of(Timer.boundsSeconds(), timer.counts()))
                        .sum(timer.seconds())
                        .build()));
    return snapshot.build();
  }

  private static MetricSnapshot counter(Metrics.Descriptor metric, Map<Labels, Double> values) {
    var snapshot =
        CounterSnapshot.builder()
            .name(PREFIX + metric.name().replaceFirst("_total$", ""))
            .help(metric.help());
    values.forEach(
        (labels, value) ->
            snapshot.dataPoint(
                CounterSnapshot.CounterDataPointSnapshot.builder()
                    .labels(labels)
                    .value(value)
                    .build()));
    return snapshot.build();
  }

  private static MetricSnapshot gauge(Metrics.Descriptor metric, Map<Labels, Double> values) {
    var snapshot = GaugeSnapshot.builder().name(PREFIX + metric.name()).help(metric.help());
    values.forEach(
        (labels, value) ->
            snapshot.dataPoint(
                GaugeSnapshot.GaugeDataPointSnapshot.builder()
                    .labels(labels)
                    .value(value)
                    .build()));
    return snapshot.build();
  }
}
