package io.distfs.benchmark.mount;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.distfs.shared.workload.Latencies;
import io.distfs.shared.workload.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** How long a mount polls until it reads what another has written and closed. */
final class VisibilityWorkload {
  private static final int FILE_BYTES = 4096;
  private static final long POLL_NANOS = 100_000;

  /** Some filesystems take seconds for each change. */
  private static final long RUN_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

  private final Path writer;
  private final Path reader;
  private final int changes;

  /** Both paths name the same directory, through different mounts. */
  VisibilityWorkload(Path writer, Path reader, int changes) {
    this.writer = writer;
    this.reader = reader;
    this.changes = changes;
  }

  @FunctionalInterface
  private interface Change {
    /** Returns the nanoseconds until the other mount has read it. */
    long make(int number) throws IOException;
  }

  void run(Report report) throws IOException {
    median("2m_new_file_visible", this::create, report);
    median("2m_overwrite_visible", n -> pass(writer, reader, "same", n), report);
    long begin = report.begin("2m_write_in_turn");
    Latencies turns =
        repeat(n -> n % 2 == 0 ? pass(writer, reader, "turn", n) : pass(reader, writer, "turn", n));
    report.rate("2m_write_in_turn", turns.count(), System.nanoTime() - begin, "turns/s");
  }

  /** The reader has looked for the file before, as one that polls has. */
  private long create(int number) throws IOException {
    String name = "new" + number;
    if (Files.exists(reader.resolve(name))) {
      throw new IOException(reader.resolve(name) + " is left from an earlier run; remove it");
    }
    return pass(writer, reader, name, number);
  }

  private void median(String name, Change change, Report report) throws IOException {
    long _ = report.begin(name);
    Latencies latencies = repeat(change);
    report.end(name, latencies.count(), "op");
    report.figure(name + "_p50", latencies.percentile(50) / Report.NANOS_PER_MILLI, "ms");
  }

  private Latencies repeat(Change change) throws IOException {
    Latencies latencies = new Latencies(changes);
    long begin = System.nanoTime();
    while (latencies.hasRoom() && System.nanoTime() - begin < RUN_NANOS_MAX) {
      latencies.add(change.make(latencies.count()));
    }
    return latencies;
  }

  private static long pass(Path from, Path to, String name, int number) throws IOException {
    byte[] content = new byte[FILE_BYTES];
    Arrays.fill(content, (byte) number);
    Files.write(from.resolve(name), content, CREATE, WRITE);
    long begin = System.nanoTime();
    while (!holds(to.resolve(name), content)) {
      if (System.nanoTime() - begin > RUN_NANOS_MAX) {
        throw new IOException(to.resolve(name) + " does not show what the other mount wrote");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return System.nanoTime() - begin;
  }

  private static boolean holds(Path file, byte[] content) throws IOException {
    try {
      return Arrays.equals(Files.readAllBytes(file), content);
    } catch (NoSuchFileException _) {
      return false;
    }
  }
}
