package io.distfs.shared.workload;

import io.distfs.shared.libc.RawFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;

/** I/O of 4 KiB at random offsets of an existing file, by several threads for a limited time. */
public final class RandomWorkload {
  private static final int UNIT_BYTES = 4096;
  private static final int WRITES_PER_SYNC = 32;

  private final Path file;
  private final int threads;
  private final long nanosMax;

  /** Each run takes about {@code nanosMax}. */
  public RandomWorkload(Path file, int threads, long nanosMax) {
    this.file = file;
    this.threads = threads;
    this.nanosMax = nanosMax;
  }

  @FunctionalInterface
  private interface Transfer {
    void run(long number, long offset, MemorySegment unit) throws IOException;
  }

  /** Reads the file, opened with these flags of open(2). */
  public void read(String name, int flags, Report report) throws IOException, InterruptedException {
    long begin = report.begin(name);
    try (RawFile input = RawFile.openToRead(file, flags)) {
      long reads = repeat(Long.MAX_VALUE, (_, offset, unit) -> input.readFully(offset, unit));
      report.rate(name, reads, System.nanoTime() - begin, "IOPS");
    }
  }

  /** Overwrites at most the file's size, with fdatasync after every 32 writes and at the end. */
  public void write(String name, Report report) throws IOException, InterruptedException {
    long begin = report.begin(name);
    try (RawFile output = RawFile.open(file, 0)) {
      long writes =
          repeat(
              Files.size(file) / UNIT_BYTES / threads,
              (number, offset, unit) -> {
                output.write(offset, unit);
                if ((number + 1) % WRITES_PER_SYNC == 0) {
                  output.force();
                }
              });
      output.force();
      report.rate(name, writes, System.nanoTime() - begin, "IOPS");
    }
  }

  private long repeat(long perThreadMax, Transfer transfer)
      throws IOException, InterruptedException {
    long units = Files.size(file) / UNIT_BYTES;
    long begin = System.nanoTime();
    LongAdder total = new LongAdder();
    Threads.runEach(
        threads,
        thread -> {
          SplittableRandom random = new SplittableRandom(thread);
          try (Arena arena = Arena.ofConfined()) {
            MemorySegment unit = arena.allocate(UNIT_BYTES, RawFile.pageBytes());
            unit.copyFrom(MemorySegment.ofArray(random.longs(UNIT_BYTES / Long.BYTES).toArray()));
            long done = 0;
            do {
              Threads.checkInterrupt();
              transfer.run(done++, random.nextLong(units) * UNIT_BYTES, unit);
            } while (done < perThreadMax && System.nanoTime() - begin < nanosMax);
            total.add(done);
          }
        });
    return total.sum();
  }
}
