package io.distfs.shared.compress;

import io.airlift.compress.v3.Compressor;
import io.airlift.compress.v3.lz4.Lz4Compressor;
import io.airlift.compress.v3.zstd.ZstdCompressor;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockEncoding.Codec;
import io.distfs.shared.fs.BlockInfo;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/** Compresses one block into frames, see {@link BlockEncoding}. Used once, by one thread. */
public final class BlockCompressor {
  /** Every so many frames are tried first, so that incompressible data costs little. */
  private static final int SAMPLE_STRIDE = 8;

  /** The samples must shrink by this part. */
  private static final int SAVED_PART_MIN = 8;

  private static final int ZSTD_LEVEL = 1;

  private final Compressor compressor;
  private final ByteBuffer[] input;
  private final int length;
  private final byte[] plain;
  private final byte[] packed;

  /** The bytes to store, in order, and their description. */
  public record Encoded(BlockEncoding encoding, List<ByteBuffer> buffers) {
    /** The stored length. */
    public int length() {
      return buffers.stream().mapToInt(ByteBuffer::remaining).sum();
    }
  }

  private BlockCompressor(Codec codec, ByteBuffer[] input, int length) {
    this.compressor = compressor(codec);
    this.input = input;
    this.length = length;
    this.plain = new byte[BlockEncoding.inputBytes(length, 0)];
    this.packed = new byte[compressor.maxCompressedLength(plain.length)];
  }

  /** Native where the library loads. The Java codecs write the same formats. */
  private static Compressor compressor(Codec codec) {
    NativeCodecs.load();
    return switch (codec) {
      case ZSTD ->
          NativeCodecs.hasZstd() ? ZstdCompressor.create(ZSTD_LEVEL) : ZstdCompressor.create();
      case LZ4 -> Lz4Compressor.create();
      case NONE -> throw new IllegalArgumentException("no codec");
    };
  }

  /** The frames; or the input itself, as a plain block, if compressing it does not pay. */
  public static Encoded encode(Codec codec, ByteBuffer... input) {
    Encoded raw = new Encoded(BlockEncoding.PLAIN, List.of(input));
    int lengthMax = raw.length() - BlockInfo.CHECKSUM_UNIT_BYTES;
    List<ByteBuffer> frames =
        codec == Codec.NONE || lengthMax <= 0
            ? List.of()
            : new BlockCompressor(codec, input, raw.length()).frames();
    if (frames.isEmpty()) {
      return raw;
    }
    List<Integer> frameBytes = frames.stream().map(ByteBuffer::remaining).toList();
    Encoded encoded =
        new Encoded(new BlockEncoding(codec, raw.length(), frameBytes, false), frames);
    return encoded.length() <= lengthMax ? encoded : raw;
  }

  /** Empty if the samples do not shrink. */
  private List<ByteBuffer> frames() {
    ByteBuffer[] frames = new ByteBuffer[Math.ceilDiv(length, BlockEncoding.FRAME_BYTES)];
    int sampled = 0;
    int stored = 0;
    for (int index = 0; index < frames.length; index += SAMPLE_STRIDE) {
      frames[index] = frame(index);
      sampled += BlockEncoding.inputBytes(length, index);
      stored += frames[index].remaining();
    }
    if (sampled - stored < sampled / SAVED_PART_MIN) {
      return List.of();
    }
    Arrays.setAll(frames, index -> index % SAMPLE_STRIDE == 0 ? frames[index] : frame(index));
    return List.of(frames);
  }

  private ByteBuffer frame(int index) {
    int bytes = BlockEncoding.inputBytes(length, index);
    FrameBytes.copy(input, index * BlockEncoding.FRAME_BYTES, plain, bytes);
    int checksum = FrameBytes.checksum(plain, bytes);
    int body = Math.min(bytes, compressor.compress(plain, 0, bytes, packed, 0, packed.length));
    return ByteBuffer.allocate(body + Integer.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(body < bytes ? packed : plain, 0, body)
        .putInt(checksum)
        .flip();
  }
}
