package io.distfs.shared.workload;

import io.distfs.shared.libc.RawFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;

/** One big file: written with fsync, read cold and warm; every MiB carries its number. */
public final class SequentialWorkload {
  private static final int PIECE_BYTES = 1 << 20;
  private static final long SEED = 42;

  private final Path file;
  private final int pieces;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(PIECE_BYTES);

  public SequentialWorkload(Path file, int mebibytes) {
    this.file = file;
    this.pieces = mebibytes;
  }

  public void write(String name, Report report) throws IOException {
    fillRandom();
    long begin = report.begin(name);
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      for (int piece = 0; piece < pieces; piece++) {
        buffer.clear();
        buffer.putInt(0, piece);
        while (buffer.hasRemaining()) {
          channel.write(buffer);
        }
      }
      channel.force(true);
    }
    report.throughput(name, bytes(), System.nanoTime() - begin);
  }

  /** Reads and checks the file, possibly from the page cache. */
  public void read(String name, Report report) throws IOException {
    read(name, 0, report);
  }

  /** Reads and checks the file, opened with these flags of open(2). */
  public void read(String name, int flags, Report report) throws IOException {
    long begin = report.begin(name);
    try (RawFile input = RawFile.openToRead(file, flags);
        Arena arena = Arena.ofConfined()) {
      MemorySegment memory = arena.allocate(PIECE_BYTES, RawFile.pageBytes());
      for (int piece = 0; piece < pieces; piece++) {
        Threads.checkInterrupt();
        input.readFully((long) piece * PIECE_BYTES, memory);
        int stamp = memory.asByteBuffer().getInt(0);
        if (stamp != piece) {
          throw new IOException(file + ": MiB " + piece + " holds the stamp " + stamp);
        }
      }
    }
    report.throughput(name, bytes(), System.nanoTime() - begin);
  }

  long bytes() {
    return (long) pieces * PIECE_BYTES;
  }

  private void fillRandom() {
    SplittableRandom random = new SplittableRandom(SEED);
    for (int i = 0; i < PIECE_BYTES; i += Long.BYTES) {
      buffer.putLong(i, random.nextLong());
    }
  }
}
