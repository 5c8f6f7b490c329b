package io.distfs.shared.compress;

import io.airlift.compress.v3.Decompressor;
import io.airlift.compress.v3.lz4.Lz4Decompressor;
import io.airlift.compress.v3.zstd.ZstdDecompressor;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;

/** The frames {@code first <= n < end} of a compressed block: where they lie, and their data. */
public record FrameRange(BlockId block, BlockEncoding encoding, int first, int end) {
  /** The frames that hold a range of logical bytes. */
  public static FrameRange covering(BlockInfo block, int offset, int length) {
    return covering(block.block(), block.encoding(), offset, length);
  }

  /** The same, for frames with this encoding. */
  public static FrameRange covering(BlockId block, BlockEncoding encoding, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, encoding.logicalLength());
    return new FrameRange(
        block,
        encoding,
        offset / BlockEncoding.FRAME_BYTES,
        Math.ceilDiv(offset + length, BlockEncoding.FRAME_BYTES));
  }

  /** The offset of their data in the logical bytes. */
  public int logicalOffset() {
    return first * BlockEncoding.FRAME_BYTES;
  }

  /** Their offset in the stored bytes. */
  public int storedOffset() {
    return encoding.frameOffset(first);
  }

  /** The encoding of a block that has only these frames. */
  public BlockEncoding alone() {
    int logicalEnd = Math.min(encoding.logicalLength(), end * BlockEncoding.FRAME_BYTES);
    return new BlockEncoding(
        encoding.codec(),
        logicalEnd - logicalOffset(),
        encoding.frameBytes().subList(first, end),
        false);
  }

  /** Their stored length. */
  public int storedLength() {
    return encoding.frameOffset(end) - storedOffset();
  }

  /**
   * The data of each frame. The row decides how much is allocated, never the frame.
   *
   * @param offset where the given bytes begin in the stored block
   * @throws FsException EIO for a damaged frame
   */
  public ByteBuffer[] decode(int offset, ByteBuffer... stored) {

    NativeCodecs.load();
    Decompressor decompressor =
        switch (encoding.codec()) {
          case ZSTD -> ZstdDecompressor.create();
          case LZ4 -> Lz4Decompressor.create();
          case NONE -> throw new IllegalStateException("block " + block + " has no frames");
        };
    ByteBuffer[] data = new ByteBuffer[end - first];
    for (int index = first; index < end; index++) {
      byte[] frame = new byte[encoding.frameBytes().get(index)];
      FrameBytes.copy(stored, encoding.frameOffset(index) - offset, frame, frame.length);
      data[index - first] = decodeFrame(decompressor, frame, index);
    }
    return data;
  }

  private ByteBuffer decodeFrame(Decompressor decompressor, byte[] frame, int index) {
    int bytes = BlockEncoding.inputBytes(encoding.logicalLength(), index);
    int body = frame.length - Integer.BYTES;
    byte[] plain = body == bytes ? frame : new byte[bytes];
    int decoded;
    try {
      decoded = body == bytes ? bytes : decompressor.decompress(frame, 0, body, plain, 0, bytes);
    } catch (RuntimeException e) { // each codec has its own exceptions for bad input
      throw new FsException(Errno.EIO, damaged(index), e);
    }
    int checksum = ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).getInt(body);
    if (decoded != bytes || FrameBytes.checksum(plain, bytes) != checksum) {
      throw new FsException(Errno.EIO, damaged(index));
    }
    return ByteBuffer.wrap(plain, 0, bytes);
  }

  private String damaged(int index) {
    return "frame " + index + " of compressed block " + block + " is damaged";
  }
}
