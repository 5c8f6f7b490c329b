package io.distfs.benchmark.mount;

import io.distfs.shared.workload.Report;
import io.distfs.shared.workload.SmallFilesWorkload;
import io.distfs.shared.workload.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** {@code ls -l} of one directory with many files, as people run it. */
final class LongListWorkload {
  private static final int FILES = 5000;
  private static final int THREADS = 8;

  private final Path directory;

  LongListWorkload(Path directory) {
    this.directory = directory;
  }

  void create() throws IOException, InterruptedException {
    Files.createDirectories(directory);
    inParts(Files::createFile);
  }

  void list(String name, Report report) throws IOException, InterruptedException {
    long begin = report.begin(name);
    Process process =
        new ProcessBuilder("ls", "-l", directory.toString())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    int status = process.waitFor();
    if (status != 0) {
      throw new IOException("exit status " + status + " of ls -l " + directory);
    }
    report.seconds(name, System.nanoTime() - begin);
  }

  private void inParts(SmallFilesWorkload.FileOperation operation)
      throws IOException, InterruptedException {
    Threads.runEach(
        THREADS,
        thread -> {
          for (int file = thread; file < FILES; file += THREADS) {
            operation.on(directory.resolve("f" + file));
          }
        });
  }
}
