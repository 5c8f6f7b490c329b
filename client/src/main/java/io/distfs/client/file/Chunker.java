package io.distfs.client.file;

import io.distfs.client.block.BlockBuffers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * Finds content-defined chunk boundaries with a gear hash, so that equal data gives equal blocks
 * wherever it lies in a file. Changing a constant here stops new data from matching old. Pure.
 */
final class Chunker {
  static final int BYTES_MIN = 64 << 10;
  static final int BYTES_MAX = 1 << 20;
  private static final int BYTES_MEAN = 256 << 10;

  /** A hash below this ends a chunk. Its high bits depend on the last 64 bytes. */
  private static final long THRESHOLD =
      Long.MIN_VALUE + Long.divideUnsigned(-1, BYTES_MEAN - BYTES_MIN);

  /** The Java specification fixes this generator's output. */
  private static final long[] GEAR =
      LongStream.generate(new Random(1)::nextLong).limit(256).toArray();

  private static final int STEP_BYTES = 8 << 10;

  private Chunker() {}

  /** The end of each chunk of the concatenated buffers. Only the last chunk can be short. */
  static List<Integer> ends(ByteBuffer[] data, int length) {
    List<Integer> ends = new ArrayList<>();
    for (int from = 0; from < length; from = ends.getLast()) {
      int earliest = Math.min(length, from + BYTES_MIN);
      int latest = Math.min(length, from + BYTES_MAX);
      ends.add(earliest + bytesToBoundary(BlockBuffers.slice(data, earliest, latest - earliest)));
    }
    return ends;
  }

  /** Consumes the buffers. */
  private static int bytesToBoundary(ByteBuffer[] data) {
    byte[] step = new byte[STEP_BYTES];
    long hash = 0;
    int passed = 0;
    for (ByteBuffer buffer : data) {
      while (buffer.hasRemaining()) {
        int count = Math.min(STEP_BYTES, buffer.remaining());
        buffer.get(step, 0, count);
        for (int i = 0; i < count; i++) {
          hash = (hash << 1) + GEAR[step[i] & 0xFF];
          if (hash < THRESHOLD) {
            return passed + i + 1;
          }
        }
        passed += count;
      }
    }
    return passed;
  }
}
