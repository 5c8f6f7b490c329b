package io.distfs.server.block;

import io.distfs.shared.metrics.Family;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.metrics.Timer;
import java.util.concurrent.atomic.LongAdder;

/** The counters behind {@link BlockStatistics}. Thread-safe. */
final class BlockCounters {
  final LongAdder forces = new LongAdder();
  final LongAdder blocksForced = new LongAdder();
  final LongAdder checksumMismatches = new LongAdder();
  final LongAdder ioErrors = new LongAdder();
  final LongAdder filesSealed = new LongAdder();
  final LongAdder slotsDamaged = new LongAdder();
  final LongAdder overlapsResolved = new LongAdder();
  final LongAdder bitmapWordsRepaired = new LongAdder();

  final Timer reads = new Timer();
  final Timer writes = new Timer();
  final Timer fsyncs = new Timer();
  final LongAdder bytesRead = new LongAdder();
  final LongAdder bytesWritten = new LongAdder();

  void export(Metrics metrics, String disk) {
    Family<Timer> durations =
        metrics.timers(
            "disk_io_duration_seconds", "Duration of operations on block files.", "disk", "op");
    durations.put(reads, disk, "read");
    durations.put(writes, disk, "write");
    durations.put(fsyncs, disk, "fsync");
    Family<LongAdder> bytes =
        metrics.counters(
            "disk_io_bytes_total", "Block data that this server read and wrote.", "disk", "op");
    bytes.put(bytesRead, disk, "read");
    bytes.put(bytesWritten, disk, "write");
    Family<LongAdder> errors =
        metrics.counters("disk_errors_total", "Faults found in block files.", "disk", "kind");
    errors.put(checksumMismatches, disk, "checksum");
    errors.put(ioErrors, disk, "io");
    errors.put(filesSealed, disk, "sealed");
    errors.put(slotsDamaged, disk, "slot");
  }

  BlockStatistics snapshot() {
    return new BlockStatistics(
        forces.sum(),
        blocksForced.sum(),
        checksumMismatches.sum(),
        ioErrors.sum(),
        filesSealed.sum(),
        slotsDamaged.sum(),
        overlapsResolved.sum(),
        bitmapWordsRepaired.sum());
  }
}
