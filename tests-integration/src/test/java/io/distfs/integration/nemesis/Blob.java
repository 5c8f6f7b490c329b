package io.distfs.integration.nemesis;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/** The content of a file. It compresses to about half, and equal blobs can be deduplicated. */
record Blob(int seed, int bytes) {
  ByteBuffer content() {
    SplittableRandom letters = new SplittableRandom(seed);
    ByteBuffer content = ByteBuffer.allocate(bytes);
    while (content.hasRemaining()) {
      content.put((byte) ('a' + letters.nextInt(16)));
    }
    return content.flip();
  }
}
