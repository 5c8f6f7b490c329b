package io.distfs.mount.monitor;

import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.Errno;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.metrics.Family;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.metrics.Timer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts the calls of one mount. Thread-safe. */
final class CallMetrics {
  private static final double NANOS_PER_SECOND = 1e9;

  /** The cache that can answer an operation. */
  private static final Map<String, String> CACHES =
      Map.of(
          "lookup",
          "entry",
          "getattr",
          "attribute",
          "readdir",
          "directory",
          "getxattr",
          "xattr",
          "read",
          "block");

  private final Family<Timer> durations;
  private final Family<LongAdder> errors;
  private final Family<LongAdder> cacheRequests;
  private final LongAdder operations = new LongAdder();
  private final LongAdder readBytes;
  private final LongAdder writtenBytes;
  private final Map<WaitReason, LongAdder> waitNanos = new EnumMap<>(WaitReason.class);
  private final AtomicReferenceArray<@Nullable Instruments> byOpcode =
      new AtomicReferenceArray<>(OperationNames.OPCODE_LIMIT);

  /** Those of one operation, kept so that a call need not look them up by label. */
  private record Instruments(
      Timer duration,
      @Nullable LongAdder hits,
      @Nullable LongAdder misses,
      Map<Errno, LongAdder> errors) {}

  CallMetrics(Metrics metrics) {
    durations =
        metrics.timers("mount_operation_duration_seconds", "Time to serve a FUSE request.", "op");
    errors = metrics.counters("mount_errors_total", "FUSE requests that failed.", "op", "errno");
    cacheRequests =
        metrics.counters(
            "mount_cache_requests_total",
            "FUSE requests that a cache did or did not answer.",
            "cache",
            "result");
    readBytes = metrics.counters("mount_read_bytes_total", "Bytes read by the kernel.").of();
    writtenBytes =
        metrics.counters("mount_written_bytes_total", "Bytes written by the kernel.").of();
    for (WaitReason reason : WaitReason.values()) {
      waitNanos.put(reason, new LongAdder());
    }
    metrics.totals(
        "mount_wait_seconds_total",
        "Time that finished calls spent waiting.",
        List.of("reason"),
        out ->
            waitNanos.forEach(
                (reason, nanos) -> out.add(nanos.doubleValue() / NANOS_PER_SECOND, reason.word())));
  }

  void ended(CallTrace call, long nanos) {
    Instruments instruments = instruments(call.operation());
    instruments.duration.record(nanos);
    operations.increment();
    Traffic traffic = call.traffic();
    readBytes.add(traffic.readBytes());
    writtenBytes.add(traffic.writtenBytes());
    LongAdder cache = call.neededServers() ? instruments.misses : instruments.hits;
    if (cache != null) {
      cache.increment();
    }
    if (call.errno() != Errno.OK) {
      instruments
          .errors
          .computeIfAbsent(
              call.errno(), errno -> errors.of(OperationNames.of(call.operation()), errno.name()))
          .increment();
    }
  }

  void waited(WaitReason reason, long nanos) {
    Objects.requireNonNull(waitNanos.get(reason)).add(nanos);
  }

  Traffic totals() {
    return new Traffic(operations.sum(), readBytes.sum(), writtenBytes.sum());
  }

  private Instruments instruments(int opcode) {
    Instruments known = byOpcode.get(opcode);
    if (known == null) {
      String name = OperationNames.of(opcode);
      String cache = CACHES.get(name);
      known =
          new Instruments(
              durations.of(name),
              cache == null ? null : cacheRequests.of(cache, "hit"),
              cache == null ? null : cacheRequests.of(cache, "miss"),
              new ConcurrentHashMap<>());
      byOpcode.set(opcode, known);
    }
    return known;
  }
}
