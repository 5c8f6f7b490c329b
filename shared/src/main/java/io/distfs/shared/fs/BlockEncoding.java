package io.distfs.shared.fs;

import io.distfs.shared.Supported;
import java.util.List;

/**
 * How a block's stored bytes represent file data. A compressed block is a sequence of frames:
 *
 * <pre>
 *  | 128 KiB of input, compressed; or raw if that is no longer | CRC32C of the input, u32 LE |
 * </pre>
 *
 * @param logicalLength bytes before compression; 0 without a codec
 * @param frameBytes the stored length of each frame, checksum included
 * @param dedup whether the block may be merged with an equal one
 */
@Supported
public record BlockEncoding(
    Codec codec, int logicalLength, List<Integer> frameBytes, boolean dedup) {
  /** Input of each frame but the last. */
  public static final int FRAME_BYTES = 128 << 10;

  /** Frames of the largest block. */
  public static final int FRAMES_MAX = Extent.BLOCK_BYTES_MAX / FRAME_BYTES;

  /** The data as it is: the only encoding before the feature level of data services. */
  public static final BlockEncoding PLAIN = new BlockEncoding(Codec.NONE, 0, List.of(), false);

  /** A compression format. */
  @Supported
  public enum Codec {
    NONE(0),
    /** One Zstandard frame (RFC 8878). */
    ZSTD(1),
    /** The LZ4 block format. */
    LZ4(2);

    private final int number;

    Codec(int number) {
      this.number = number;
    }

    /** The number in rows, messages and settings. */
    public int number() {
      return number;
    }

    /** The codec with this number; IllegalArgumentException if there is none. */
    public static Codec of(long number) {
      for (Codec codec : values()) {
        if (codec.number == number) {
          return codec;
        }
      }
      throw new IllegalArgumentException("unknown codec " + number);
    }
  }

  public BlockEncoding {
    frameBytes = List.copyOf(frameBytes);
    boolean valid =
        logicalLength >= 0
            && logicalLength <= Extent.BLOCK_BYTES_MAX
            && (codec == Codec.NONE) == (logicalLength == 0)
            && frameBytes.size() == Math.ceilDiv(logicalLength, FRAME_BYTES);
    for (int frame = 0; valid && frame < frameBytes.size(); frame++) {
      int body = frameBytes.get(frame) - Integer.BYTES;
      valid = body > 0 && body <= inputBytes(logicalLength, frame);
    }
    if (!valid) {
      throw new IllegalArgumentException(
          logicalLength + " bytes as " + codec + " frames of " + frameBytes);
    }
  }

  /** How many bytes of a block with this logical length go into a frame. */
  public static int inputBytes(int logicalLength, int frame) {
    return Math.min(FRAME_BYTES, logicalLength - frame * FRAME_BYTES);
  }

  /** Whether it equals {@link #PLAIN}. */
  public boolean isPlain() {
    return !isCompressed() && !dedup;
  }

  /** Whether a reader must decode frames. */
  public boolean isCompressed() {
    return codec != Codec.NONE;
  }

  /** Where a frame begins in the stored bytes; for the number of frames, their end. */
  public int frameOffset(int frame) {
    int offset = 0;
    for (int before = 0; before < frame; before++) {
      offset += frameBytes.get(before);
    }
    return offset;
  }

  /** The same with or without the dedup flag. */
  public BlockEncoding withDedup(boolean flagged) {
    return flagged == dedup ? this : new BlockEncoding(codec, logicalLength, frameBytes, flagged);
  }
}
