package io.distfs.server.block.format;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Extent;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Bytes to {@link BlockList} and back; byte table in {@code docs/internals/disk.md}. The length and
 * checksum are in the {@link FileState}, so a list means nothing without that page.
 */
public final class BlockListCodec {
  /** Where a list of up to one page lies in its block file. */
  public static final long PAGE_OFFSET = 3L * Geometry.PAGE_BYTES;

  private static final byte VERSION = 1;

  /** An ID, a gap of 24 bits and a length of 23. */
  private static final int ENTRY_BYTES_MAX = Varint.BYTES_MAX + 4 + 4;

  private BlockListCodec() {}

  /** The greatest length of a list of so many blocks. */
  public static int bytesMax(int blocks) {
    return 1 + blocks * ENTRY_BYTES_MAX;
  }

  /** Never empty. */
  public static byte[] encode(BlockList list, Geometry geometry) {
    ByteBuffer out = ByteBuffer.allocate(bytesMax(list.entries().size())).put(VERSION);
    long block = 0;
    long end = 0;
    long length = 0;
    for (BlockList.Entry entry : list.entries()) {
      Varint.put(out, entry.block() - block);
      Varint.put(out, entry.unit() - end);
      Varint.put(out, entry.length() - length);
      block = entry.block();
      end = (long) entry.unit() + geometry.units(entry.length());
      length = entry.length();
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /** EBADMSG for another version, or blocks that do not fit the file. */
  public static BlockList decode(byte[] bytes, Geometry geometry) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      if (in.get() != VERSION) {
        throw new FsException(
            Errno.EBADMSG, "version want %d have %d".formatted(VERSION, bytes[0]));
      }
      return entries(in, geometry);
    } catch (BufferUnderflowException e) {
      throw new FsException(Errno.EBADMSG, "it ends within an entry", e);
    }
  }

  private static BlockList entries(ByteBuffer in, Geometry geometry) {
    List<BlockList.Entry> entries = new ArrayList<>();
    long block = 0;
    int end = 0;
    long length = 0;
    while (in.hasRemaining()) {
      block += Varint.get(in);
      long unit = end + Varint.get(in);
      length += Varint.get(in);
      if (length < 1
          || length > Extent.BLOCK_BYTES_MAX
          || unit < end
          || unit > geometry.unitCount() - geometry.units((int) length)) {
        throw new FsException(
            Errno.EBADMSG,
            "%d bytes at unit %d do not fit units %d to %d"
                .formatted(length, unit, end, geometry.unitCount()));
      }
      entries.add(new BlockList.Entry(block, (int) unit, (int) length));
      end = (int) unit + geometry.units((int) length);
    }
    return new BlockList(entries);
  }
}
