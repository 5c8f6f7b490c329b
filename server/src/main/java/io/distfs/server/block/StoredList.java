package io.distfs.server.block;

import io.distfs.server.block.format.Bitmap;
import io.distfs.server.block.format.BlockList;
import io.distfs.server.block.format.BlockListCodec;
import io.distfs.server.block.format.Crc;
import io.distfs.server.block.format.FileState;
import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the block list of one file. A list of up to a page lies in the file's header,
 * where it costs neither a seek nor free space. A longer one lies beside the file.
 */
record StoredList(BlockFileDirectory directory, BlockFile file) {
  private static final Logger LOG = LoggerFactory.getLogger(StoredList.class);

  /** The list that the state page names; null if it names none, or another than is stored. */
  @Nullable BlockList read(FileState state) {
    Geometry geometry = file.geometry();
    if (state.listBytes() <= 0
        || state.listBytes() > BlockListCodec.bytesMax(geometry.unitCount())) {
      return null;
    }
    try {
      byte[] bytes = bytes(state.listBytes());
      require("length", state.listBytes(), bytes.length);
      require("checksum", state.listChecksum(), Crc.of(bytes));
      BlockList list = BlockListCodec.decode(bytes, geometry);
      require(
          "bitmap checksum",
          state.bitmapChecksum(),
          Crc.of(Bitmap.encode(list.units(geometry), geometry)));
      return list;
    } catch (FsException e) {
      LOG.warn("{}: its block list is unusable, and is rebuilt: {}", file.name(), e.detail());
      return null;
    }
  }

  /** The caller has loaded the header. */
  private byte[] bytes(int length) {
    return length > Geometry.PAGE_BYTES
        ? directory.readList(file.number(), length)
        : file.medium()
            .memory()
            .asSlice(BlockListCodec.PAGE_OFFSET, length)
            .toArray(ValueLayout.JAVA_BYTE);
  }

  private static void require(String what, int want, int have) {
    if (want != have) {
      throw new FsException(Errno.EBADMSG, "%s want %#x have %#x".formatted(what, want, have));
    }
  }

  /**
   * Stores an encoded list, which the file's next fsync makes durable.
   *
   * @param reserveBytes the device's reserve for metadata, of which lists may take half
   */
  void write(byte[] list, long reserveBytes) {
    if (list.length <= Geometry.PAGE_BYTES) {
      file.writeTable(BlockListCodec.PAGE_OFFSET, Arrays.copyOf(list, Geometry.PAGE_BYTES));
      directory.removeList(file.number());
    } else if (directory.usableBytes() - list.length >= reserveBytes / 2) {
      directory.writeList(file.number(), list);
    } else {
      throw new FsException(Errno.ENOSPC, "no space for a list of " + list.length + " bytes");
    }
  }
}
