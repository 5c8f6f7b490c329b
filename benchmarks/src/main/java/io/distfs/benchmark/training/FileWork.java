package io.distfs.benchmark.training;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.libc.RawFile;
import io.distfs.shared.workload.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** What programs do within one file. Confined to one thread. */
final class FileWork {
  private static final int PAGE_BYTES = 4096;
  private static final int TABLE_PAGES = 256;
  private static final int PROBE_THREADS = 6;

  private final SplittableRandom random;
  private final byte[] content = new byte[2 << 20];

  FileWork(SplittableRandom random) {
    this.random = random;
    random.nextBytes(content);
  }

  private ByteBuffer bytes(int length) {
    return ByteBuffer.wrap(content, random.nextInt(content.length - length), length);
  }

  /** Small appends, most of them synced. */
  void journal(Path file, int records) throws IOException {
    try (FileChannel channel = FileChannel.open(file, CREATE, APPEND)) {
      for (int i = 0; i < records; i++) {
        channel.write(bytes(random.nextInt(40, 3000)));
        if (random.nextInt(8) > 0) {
          channel.force(random.nextBoolean());
        }
      }
    }
    Files.delete(file);
  }

  /** Transactions that read and overwrite pages under a lock. */
  void table(Path file, int transactions) throws IOException {
    Files.write(file, content);
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    try (FileChannel channel = FileChannel.open(file, READ, WRITE)) {
      for (int i = 0; i < transactions; i++) {
        try (var _ = channel.lock(0, 1, false)) {
          for (int pages = 1 << random.nextInt(6); pages > 0; pages--) {
            long offset = random.nextLong(TABLE_PAGES) * PAGE_BYTES;
            channel.read(page.clear(), offset);
            channel.write(bytes(PAGE_BYTES), offset);
          }
          channel.force(false);
        }
      }
      channel.truncate(random.nextInt(content.length));
    }
    Files.delete(file);
  }

  void stream(Path file, int mebibytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
      while (channel.position() < (long) mebibytes << 20) {
        channel.write(bytes(32 << 10 << random.nextInt(6)));
      }
      channel.force(true);
    }
  }

  void scan(Path file) throws IOException {
    try (InputStream input = Files.newInputStream(file)) {
      input.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Concurrent random reads that bypass the page cache. */
  void probe(Path file, int reads) throws IOException, InterruptedException {
    long pages = Files.size(file) / PAGE_BYTES - 2;
    long seed = random.nextLong();
    try (RawFile input = RawFile.openToRead(file, OpenFlags.O_DIRECT)) {
      Threads.runEach(
          PROBE_THREADS,
          thread -> {
            var offsets = new SplittableRandom(seed + thread);
            try (Arena arena = Arena.ofConfined()) {
              MemorySegment room = arena.allocate(PAGE_BYTES << (thread % 2), RawFile.pageBytes());
              for (int i = 0; i < reads / PROBE_THREADS; i++) {
                input.readFully(offsets.nextLong(pages) * PAGE_BYTES, room);
              }
            }
          });
    }
  }

  /** Two mounts write a file in turn, and read what the other wrote. */
  void exchange(Path one, Path other, int messages) throws IOException {
    for (int i = 0; i < messages; i++) {
      try (FileChannel channel = FileChannel.open(i % 2 == 0 ? one : other, CREATE, WRITE)) {
        channel.write(bytes(random.nextInt(1, 2000)));
      }
      scan(i % 2 == 0 ? other : one);
    }
    Files.delete(one);
  }
}
