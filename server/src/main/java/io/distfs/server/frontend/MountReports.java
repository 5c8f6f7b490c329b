package io.distfs.server.frontend;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.metrics.Metrics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The latest report of each live session, in the leader's memory. Thread-safe. */
final class MountReports {
  /** Bounds the series that Prometheus has to keep. */
  private static final int EXPORTED_MAX = 256;

  private static final long CURRENT_NANOS = MountReport.PERIOD.multipliedBy(3).toNanos();

  private final Map<SessionId, Entry> entries = new ConcurrentSkipListMap<>();

  record Entry(Holder holder, MountReport report, Traffic rate, long nanos) {
    Traffic perSecond(long nowNanos) {
      return nowNanos - nanos < CURRENT_NANOS ? rate : Traffic.NONE;
    }
  }

  void put(Holder holder, MountReport report, long nowNanos) {
    Entry last = entries.get(holder.session());
    Traffic rate =
        last == null
            ? Traffic.NONE
            : report.traffic().perSecondSince(last.report.traffic(), nowNanos - last.nanos);
    entries.put(holder.session(), new Entry(holder, report, rate, nowNanos));
  }

  @Nullable Entry of(SessionId session) {
    return entries.get(session);
  }

  void retain(Predicate<SessionId> isAlive) {
    entries.keySet().removeIf(isAlive.negate());
  }

  void exportTo(Metrics metrics) {
    export(
        metrics,
        "operations",
        "Calls that a mount has served.",
        report -> report.traffic().operations());
    export(
        metrics,
        "read_bytes",
        "Bytes read through a mount.",
        report -> report.traffic().readBytes());
    export(
        metrics,
        "written_bytes",
        "Bytes written through a mount.",
        report -> report.traffic().writtenBytes());
    export(
        metrics,
        "lost_changes",
        "Acknowledged changes that a mount could not deliver.",
        MountReport::lostChanges);
  }

  private void export(
      Metrics metrics, String name, String help, ToLongFunction<MountReport> value) {
    metrics.totals(
        "session_" + name + "_total",
        help,
        List.of("mount"),
        out ->
            exported()
                .forEach((mount, report) -> out.add((double) value.applyAsLong(report), mount)));
  }

  /** Of sessions with one name the newest counts: the others are left over from before a crash. */
  private Map<String, MountReport> exported() {
    Map<String, MountReport> byName = new HashMap<>();
    for (Entry entry : entries.values()) {
      String name = Printable.of(entry.holder.name());
      if (byName.size() < EXPORTED_MAX || byName.containsKey(name)) {
        byName.put(name, entry.report);
      }
    }
    return byName;
  }
}
