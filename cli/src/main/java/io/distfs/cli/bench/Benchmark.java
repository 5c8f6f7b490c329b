package io.distfs.cli.bench;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.libc.RawFile;
import io.distfs.shared.workload.AppendWorkload;
import io.distfs.shared.workload.RandomWorkload;
import io.distfs.shared.workload.Report;
import io.distfs.shared.workload.SequentialWorkload;
import io.distfs.shared.workload.SmallFilesWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A short run of each workload. Write figures include the final sync, and data is read with
 * O_DIRECT.
 *
 * @param mebibytes size of the large file
 * @param files number of small files
 * @param threads threads of the random and small-file workloads
 * @param randomTime length of each random workload
 */
public record Benchmark(int mebibytes, int files, int threads, Duration randomTime) {

  private static final int APPENDS_MAX = 200;
  private static final Report DISCARD = (_, _, _) -> {};

  /** Runs in a new subdirectory of {@code parent}, which is removed however the run ends. */
  public void run(Path parent, Report report) throws IOException, InterruptedException {
    try (ScratchDirectory scratch = new ScratchDirectory(parent)) {
      requireSpace(scratch.path());
      largeFile(scratch.path().resolve("large"), report);
      smallFiles(scratch.path(), report);
      new AppendWorkload(scratch.path().resolve("log"))
          .run("fsync", Math.min(files, APPENDS_MAX), report);
    }
  }

  // A benchmark must not cause ENOSPC for others. Overwritten data keeps its space for a while.
  private void requireSpace(Path directory) throws IOException {
    long needed = 2 * ((long) mebibytes << 20) + ((long) files << 12);
    long free = directory.toFile().getUsableSpace();
    if (free < needed) {
      throw new IOException(
          "%s has %s free, and the benchmark needs %s: lower --size or --files"
              .formatted(directory.getParent(), ByteSize.about(free), ByteSize.about(needed)));
    }
  }

  private void largeFile(Path file, Report report) throws IOException, InterruptedException {
    SequentialWorkload sequential = new SequentialWorkload(file, mebibytes);
    sequential.write("sequential_write", report);
    sequential.read("sequential_read", OpenFlags.O_DIRECT, report);
    RandomWorkload random = new RandomWorkload(file, threads, randomTime.toNanos());
    random.read("random_read_4k", OpenFlags.O_DIRECT, report);
    random.write("random_write_4k", report);
    Files.delete(file);
  }

  private void smallFiles(Path directory, Report report) throws IOException, InterruptedException {
    SmallFilesWorkload small = new SmallFilesWorkload(directory, files);
    small.makeDirectories();
    sync(directory);

    long begin = System.nanoTime();
    small.create("create", threads, false, DISCARD);
    sync(directory);
    report.rate("create", files, System.nanoTime() - begin, "files/s");

    small.stat("stat", report);

    begin = System.nanoTime();
    small.unlink("delete", false, threads, DISCARD);
    sync(directory);
    report.rate("delete", files, System.nanoTime() - begin, "files/s");
  }

  // FUSE does not pass syncfs on, but on DistFS any fsync covers all earlier changes of the mount.
  private static void sync(Path directory) throws IOException {
    try (RawFile opened = RawFile.openToRead(directory, 0)) {
      opened.syncFilesystem();
      opened.force();
    }
  }
}
