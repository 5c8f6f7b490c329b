package io.distfs.integration.harness;

import io.distfs.server.block.format.Geometry;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.libc.RawFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToIntFunction;

/** Flips bits in the block files of a running server, as a failing disk does. Stateless. */
public final class BitRot {
  private static final int PAGE_BYTES = 4096;

  private BitRot() {}

  /** Flips a bit so far behind every page that begins with these bytes; returns how many. */
  public static int behind(Path data, byte[] start, int distance) {
    return flip(
        data, page -> page.slice(0, start.length).equals(ByteBuffer.wrap(start)) ? distance : -1);
  }

  /**
   * Flips a bit in about every sixteenth written page, chosen by content and a residue below 16. So
   * servers with different residues never lose the same page. Returns how many.
   */
  public static int scatter(ServerProcess server, int residue) {
    List<Path> disks = server.disks().isEmpty() ? List.of(server.data()) : server.disks();
    return disks.stream().mapToInt(disk -> scatter(disk, residue)).sum();
  }

  private static int scatter(Path data, int residue) {
    return flip(
        data,
        page ->
            page.getLong(0) != 0 && (page.getLong(0) * 0x9E3779B97F4A7C15L) >>> 60 == residue
                ? Long.BYTES
                : -1);
  }

  private static int flip(Path data, ToIntFunction<ByteBuffer> distance) {
    int flipped = 0;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(data.resolve("blocks"), "*.blk")) {
      for (Path file : files) {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        int first = (int) Geometry.of(content.limit(), PAGE_BYTES).dataOffset();
        for (int page = first; page + PAGE_BYTES <= content.limit(); page += PAGE_BYTES) {
          int at = distance.applyAsInt(content.slice(page, PAGE_BYTES));
          if (at >= 0) {
            flipByte(file, page + at);
            flipped++;
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return flipped;
  }

  /**
   * With O_DIRECT: the kernel calls a dirty page beside the server's direct writes an I/O error.
   */
  private static void flipByte(Path file, int offset) throws IOException {
    try (RawFile raw = RawFile.open(file, OpenFlags.O_DIRECT);
        Arena arena = Arena.ofConfined()) {
      MemorySegment page = arena.allocate(PAGE_BYTES, PAGE_BYTES);
      int within = offset % PAGE_BYTES;
      raw.readFully(offset - within, page);
      page.set(ValueLayout.JAVA_BYTE, within, (byte) (page.get(ValueLayout.JAVA_BYTE, within) ^ 1));
      raw.write(offset - within, page);
    }
  }
}
