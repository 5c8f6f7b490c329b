package io.distfs.shared.compress;

import io.airlift.compress.v3.zstd.ZstdCompressor;
import io.airlift.compress.v3.zstd.ZstdDecompressor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Compresses a byte array as one zstd frame. Stateless. */
public final class Zstd {
  private Zstd() {}

  /** The frame if it is shorter and decodes to the input; else the input itself. */
  public static byte[] pack(byte[] plain) {
    NativeCodecs.load();
    ZstdCompressor compressor = ZstdCompressor.create();
    byte[] frame = new byte[compressor.maxCompressedLength(plain.length)];
    int bytes = compressor.compress(plain, 0, plain.length, frame, 0, frame.length);
    byte[] packed = bytes < plain.length ? Arrays.copyOf(frame, bytes) : plain;
    return Arrays.equals(unpack(packed, plain.length), plain) ? packed : plain;
  }

  /** Reverses {@link #pack}; null unless that yields so many bytes. */
  public static byte @Nullable [] unpack(byte[] packed, int plainBytes) {
    if (packed.length == plainBytes) {
      return packed;
    }
    NativeCodecs.load();
    ZstdDecompressor decompressor = ZstdDecompressor.create();
    byte[] plain = new byte[plainBytes];
    try {
      return decompressor.decompress(packed, 0, packed.length, plain, 0, plainBytes) == plainBytes
          ? plain
          : null;
    } catch (RuntimeException _) { // each codec has its own exceptions for bad input
      return null;
    }
  }
}
