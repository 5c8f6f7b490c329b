package io.distfs.client.content;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WriteBufferTest {
  @Test
  void copyHasExactlyTheBytesFromItsOffsetOn() {
    byte[] bytes = new byte[100_000];
    new Random(1).nextBytes(bytes);
    WriteBuffer buffer = new WriteBuffer();
    buffer.write(
        0,
        ByteBuffer.wrap(bytes),
        new ArrayDeque<>(
            List.of(
                ByteBuffer.allocate(ChunkPool.CHUNK_BYTES),
                ByteBuffer.allocate(ChunkPool.CHUNK_BYTES))));

    WriteBuffer copy = buffer.copyFrom(1000);
    ByteBuffer found = ByteBuffer.allocate(99_000);
    copy.overlay(0, new Ranges.Range(1000, 100_000), found, new Ranges());

    assertThat(copy.bytes()).isEqualTo(99_000);
    assertThat(found).isEqualTo(ByteBuffer.wrap(bytes, 1000, 99_000));
    assertThat(buffer.bytes()).isEqualTo(100_000);
  }
}
