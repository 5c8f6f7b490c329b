package io.distfs.server.tier;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.maintenance.JobProgress;
import java.util.concurrent.atomic.AtomicLong;

/** What a migration has done so far. Thread-safe. */
final class MigrationTotals {
  private final AtomicLong filesPacked = new AtomicLong();
  private final AtomicLong bytesMoved = new AtomicLong();
  private final AtomicLong bytesLeft = new AtomicLong();

  void expect(long bytes) {
    bytesLeft.addAndGet(bytes);
  }

  void attempted(long bytes) {
    bytesLeft.updateAndGet(left -> Math.max(0, left - bytes));
  }

  void moved(long bytes) {
    bytesMoved.addAndGet(bytes);
  }

  void packed(int files) {
    filesPacked.addAndGet(files);
  }

  /** 0 unless the work was measured beforehand. */
  long bytesLeft() {
    return bytesLeft.get();
  }

  /** Grows with every success. */
  long achieved() {
    return filesPacked.get() + bytesMoved.get();
  }

  String summary() {
    return "packed " + counts();
  }

  String sentence() {
    return "Packed " + counts() + ".";
  }

  private String counts() {
    return "%d files and moved %s".formatted(filesPacked.get(), ByteSize.about(bytesMoved.get()));
  }

  JobProgress addTo(JobProgress progress) {
    return progress.with("bytesMoved", bytesMoved.get()).with("filesPacked", filesPacked.get());
  }
}
