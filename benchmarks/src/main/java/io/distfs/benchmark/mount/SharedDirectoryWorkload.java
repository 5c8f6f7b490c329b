package io.distfs.benchmark.mount;

import io.distfs.shared.workload.Report;
import io.distfs.shared.workload.Threads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Two mounts create files of 4 KiB in one directory: the cost of moving its lease between them. */
final class SharedDirectoryWorkload {
  private static final int FILE_BYTES = 4096;

  /** The rate has settled long before a slow filesystem has created all files. */
  private static final long RUN_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final byte[] content = new byte[FILE_BYTES];
  private final List<Path> mounts;
  private final int files;

  /** Both paths name the same directory, through different mounts. */
  SharedDirectoryWorkload(Path first, Path second, int files) {
    this.mounts = List.of(first, second);
    this.files = files;
    new SplittableRandom(1).nextBytes(content);
  }

  /** One thread, which switches mounts after every file. */
  void alternate(String name, Report report) throws IOException, InterruptedException {
    run(name, 1, report);
  }

  /** One thread per mount. */
  void contend(String name, Report report) throws IOException, InterruptedException {
    run(name, mounts.size(), report);
  }

  private void run(String name, int threads, Report report)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory(mounts.getFirst(), name);
    List<Path> views =
        mounts.stream().map(mount -> mount.resolve(directory.getFileName())).toList();
    if (!Files.isDirectory(views.getLast())) {
      Files.delete(directory);
      throw new IOException(
          views.getLast() + " does not exist; --second-mount must show the same directory");
    }
    LongAdder created = new LongAdder();
    long begin = report.begin(name);
    Threads.runEach(
        threads,
        thread -> {
          for (int i = thread;
              i < files && System.nanoTime() - begin < RUN_NANOS_MAX;
              i += threads) {
            Files.write(views.get(i % views.size()).resolve("f" + i), content);
            created.increment();
          }
        });
    for (Path view : views) {
      try (FileChannel channel = FileChannel.open(view)) {
        channel.force(true); // what was written behind counts too
      }
    }
    report.rate(name, created.sum(), System.nanoTime() - begin, "files/s");
  }
}
