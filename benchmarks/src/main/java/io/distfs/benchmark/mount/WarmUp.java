package io.distfs.benchmark.mount;

import io.distfs.shared.workload.AppendWorkload;
import io.distfs.shared.workload.Report;
import io.distfs.shared.workload.SequentialWorkload;
import io.distfs.shared.workload.SmallFilesWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Work of the kind to be measured, done before it for a while and not reported: what is measured
 * then is a system that has been up for some time, not its start. Nothing of it stays.
 */
final class WarmUp {
  private static final Report SILENT = (_, _, _) -> {};
  private static final int BIG_MEBIBYTES = 256;
  private static final int FILES = 800;
  private static final int APPENDS = 500;

  private final Path directory;
  private final long nanos;

  WarmUp(Path directory, int seconds) {
    this.directory = directory.resolve("warm-up");
    this.nanos = TimeUnit.SECONDS.toNanos(seconds);
  }

  void writing(int mebibytes) throws IOException {
    SequentialWorkload sequential = new SequentialWorkload(directory, mebibytes);
    for (long begin = System.nanoTime(); System.nanoTime() - begin < nanos; ) {
      sequential.write("", SILENT);
      Files.delete(directory);
    }
  }

  void appending() throws IOException {
    AppendWorkload append = new AppendWorkload(directory);
    for (long begin = System.nanoTime(); System.nanoTime() - begin < nanos; ) {
      append.run("", APPENDS, SILENT);
    }
  }

  void smallFiles(int threads) throws IOException, InterruptedException {
    SmallFilesWorkload files = new SmallFilesWorkload(directory, FILES);
    for (long begin = System.nanoTime(); System.nanoTime() - begin < nanos; ) {
      files.makeDirectories();
      files.create("", threads, false, SILENT);
      files.stat("", SILENT);
      files.rename("", SILENT);
      files.unlink("", true, threads, SILENT);
      files.removeDirectories();
    }
  }

  /** After a restart: reads of other files, so that what is measured next is still cold. */
  void reading() throws IOException, InterruptedException {
    if (nanos == 0) {
      return;
    }
    SmallFilesWorkload files = new SmallFilesWorkload(directory, FILES);
    files.makeDirectories();
    files.create("", 1, false, SILENT);
    Path big = directory.resolveSibling("warm-up-big");
    SequentialWorkload sequential = new SequentialWorkload(big, BIG_MEBIBYTES);
    sequential.write("", SILENT);
    for (long begin = System.nanoTime(); System.nanoTime() - begin < nanos; ) {
      Target.dropCaches();
      sequential.read("", SILENT);
      files.stat("", SILENT);
      files.list("", SILENT);
      files.read("", SILENT);
      for (Path folder : files.directories()) {
        new LongListWorkload(folder).list("", SILENT);
      }
    }
    Files.delete(big);
    files.unlink("", false, 1, SILENT);
    files.removeDirectories();
    Target.dropCaches();
  }
}
