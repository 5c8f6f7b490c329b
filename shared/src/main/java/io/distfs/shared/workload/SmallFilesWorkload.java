package io.distfs.shared.workload;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Files of 4 KiB in 40 directories: create, stat, list, read, overwrite, rename, unlink. */
public final class SmallFilesWorkload {
  private static final int FILE_BYTES = 4096;

  /** Each thread works in its own directories, so this also limits the threads. */
  public static final int DIRECTORIES = 40;

  private final Path base;
  private final int files;

  public SmallFilesWorkload(Path base, int files) {
    this.base = base;
    this.files = files;
  }

  /** What is done to one file. */
  @FunctionalInterface
  public interface FileOperation {
    void on(Path file) throws IOException;
  }

  public void makeDirectories() throws IOException {
    for (int directory = 0; directory < DIRECTORIES; directory++) {
      Files.createDirectories(directory(directory));
    }
  }

  public void create(String name, int threads, boolean sync, Report report)
      throws IOException, InterruptedException {
    ByteBuffer content = ByteBuffer.allocateDirect(FILE_BYTES);
    timed(
        name,
        threads,
        file -> writeFile(file, StandardOpenOption.CREATE_NEW, content.duplicate(), sync),
        report);
  }

  public void overwrite(String name, Report report) throws IOException, InterruptedException {
    ByteBuffer content = ByteBuffer.allocateDirect(FILE_BYTES);
    timed(
        name,
        1,
        file -> writeFile(file, StandardOpenOption.TRUNCATE_EXISTING, content.duplicate(), false),
        report);
  }

  public void stat(String name, Report report) throws IOException, InterruptedException {
    timed(
        name,
        1,
        file -> {
          if (Files.readAttributes(file, BasicFileAttributes.class).size() != FILE_BYTES) {
            throw new IOException(file + " is not " + FILE_BYTES + " bytes long");
          }
        },
        report);
  }

  public void read(String name, Report report) throws IOException, InterruptedException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(FILE_BYTES);
    timed(name, 1, file -> readFile(file, buffer), report);
  }

  public void rename(String name, Report report) throws IOException, InterruptedException {
    timed(name, 1, file -> Files.move(file, renamed(file)), report);
  }

  public void unlink(String name, boolean renamed, int threads, Report report)
      throws IOException, InterruptedException {
    timed(name, threads, file -> Files.delete(renamed ? renamed(file) : file), report);
  }

  /** As {@code ls -lR}: every entry with its attributes. */
  public void list(String name, Report report) throws IOException {
    AtomicLong seen = new AtomicLong();
    long begin = report.begin(name);
    Files.walkFileTree(
        base,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            seen.incrementAndGet();
            return FileVisitResult.CONTINUE;
          }
        });
    if (seen.get() != files) {
      throw new IOException("listed " + seen.get() + " files, made " + files);
    }
    report.seconds(name, System.nanoTime() - begin);
  }

  public void removeDirectories() throws IOException {
    for (int directory = 0; directory < DIRECTORIES; directory++) {
      Files.delete(directory(directory));
    }
    Files.delete(base);
  }

  private void timed(String name, int threads, FileOperation operation, Report report)
      throws IOException, InterruptedException {
    long begin = report.begin(name);
    Threads.runEach(
        threads,
        thread -> {
          int end = (thread + 1) * DIRECTORIES / threads;
          for (int directory = thread * DIRECTORIES / threads; directory < end; directory++) {
            inDirectory(directory, operation);
          }
        });
    report.rate(name, files, System.nanoTime() - begin, "files/s");
  }

  private void inDirectory(int directory, FileOperation operation) throws IOException {
    Path parent = directory(directory);
    for (int file = directory; file < files; file += DIRECTORIES) {
      Threads.checkInterrupt();
      operation.on(parent.resolve("f" + file));
    }
  }

  public List<Path> directories() {
    return IntStream.range(0, DIRECTORIES).mapToObj(this::directory).toList();
  }

  private Path directory(int number) {
    return base.resolve("d" + number);
  }

  private static Path renamed(Path file) {
    return file.resolveSibling(file.getFileName() + ".r");
  }

  private static void writeFile(
      Path file, StandardOpenOption mode, ByteBuffer content, boolean sync) throws IOException {
    try (FileChannel channel = FileChannel.open(file, mode, StandardOpenOption.WRITE)) {
      while (content.hasRemaining()) {
        channel.write(content);
      }
      if (sync) {
        channel.force(true);
      }
    }
  }

  private static void readFile(Path file, ByteBuffer buffer) throws IOException {
    buffer.clear();
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      if (channel.read(buffer) != FILE_BYTES) {
        throw new IOException("short read of " + file);
      }
    }
  }
}
