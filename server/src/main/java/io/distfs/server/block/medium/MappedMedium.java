package io.distfs.server.block.medium;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.RawFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A block file, mapped whole for reading its tables. All else uses its descriptors. Thread-safe.
 *
 * <p>force() is fdatasync(2): on Linux mapping and file share their pages, so it writes what was
 * stored through either and reports its write errors exactly once, as msync(2) would. It also makes
 * durable what went past the page cache by the other descriptor: it flushes the device, and the
 * inode's extents are of the inode, not of a descriptor. No FileChannel is kept: it tells of errors
 * in words only, and an interrupted thread closes it for all.
 */
final class MappedMedium implements BlockFileMedium {
  /**
   * The tables of consecutive blocks are adjacent, so one wait for the device serves several. The
   * size divides a huge page, so the read reaches no data that is written past the page cache.
   */
  static final int READ_AROUND_BYTES = 64 << 10;

  private final RawFile file;
  private final String name;
  private final Arena arena;
  private final MemorySegment memory;
  private final @Nullable DirectIo direct;

  private MappedMedium(Path path, Path name, RawFile file, Arena arena, MemorySegment memory) {
    this.name = name.toString();
    this.file = file;
    this.direct = DirectIo.open(path);
    this.arena = arena;
    this.memory = memory;
  }

  /** Maps a file whose bytes all have their place on disk. */
  static MappedMedium map(Path path) {
    return map(path, path);
  }

  /** As {@link #map(Path)}, for a file that is about to be renamed. */
  @SuppressWarnings("MustBeClosedChecker") // closed by close(), or here when mapping fails
  static MappedMedium map(Path path, Path name) {
    RawFile file = RawFile.open(path, 0);
    Arena arena = Arena.ofShared();
    try (FileChannel channel =
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      MemorySegment memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size(), arena);
      return new MappedMedium(path, name, file, arena, memory);
    } catch (IOException e) {
      arena.close();
      file.close();
      throw new FsException(Errno.ENOMEM, path + ": cannot be mapped; raise vm.max_map_count", e);
    }
  }

  @Override
  public MemorySegment memory() {
    return memory;
  }

  @Override
  public DataRange.Pending range(long offset, int bytes, boolean cached, ReadBatch batch) {
    return batch.add(cached || direct == null ? file : direct.file(), offset, bytes);
  }

  @Override
  public void load(long offset, int bytes) throws IOException {
    long inPage = offset % RawFile.pageBytes();
    long start = offset - offset % READ_AROUND_BYTES;
    long end = Math.ceilDiv(offset + bytes, READ_AROUND_BYTES) * READ_AROUND_BYTES;
    MappedPages.load(
        memory.asSlice(offset - inPage, inPage + bytes),
        memory.asSlice(start, Math.min(end, memory.byteSize()) - start));
  }

  @Override
  public void write(long offset, ByteBuffer bytes) throws IOException {
    MemorySegment from = MemorySegment.ofBuffer(bytes);
    if (from.isNative()) {
      file.write(offset, from);
    } else {
      try (Arena copies = Arena.ofConfined()) {
        file.write(offset, copies.allocate(from.byteSize()).copyFrom(from));
      }
    }
  }

  @Override
  public void writeDirect(long offset, ByteBuffer bytes) throws IOException {
    if (direct == null) {
      write(offset, bytes);
    } else {
      direct.write(offset, bytes);
    }
  }

  @Override
  public void readDirect(long offset, ByteBuffer into) throws IOException {
    DirectIo.read(direct == null ? file : direct.file(), offset, into);
  }

  @Override
  public void force() throws IOException {
    file.force();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void close() {
    arena.close();
    file.close();
    if (direct != null) {
      direct.close();
    }
  }
}
