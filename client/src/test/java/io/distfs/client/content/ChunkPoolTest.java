package io.distfs.client.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChunkPoolTest {
  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
  private static final int CHUNKS = 64;

  private final ChunkPool pool = new ChunkPool((long) CHUNKS * ChunkPool.CHUNK_BYTES);

  @Test
  void anIdlePoolKeepsOnlyTheChunksInUseAndGrowsAgain() {
    pool.release(acquire(CHUNKS).subList(1, CHUNKS));
    pool.trim(MINUTE);
    pool.trim(MINUTE + 1);
    assertThat(pool.allocatedBytes()).isEqualTo((long) CHUNKS * ChunkPool.CHUNK_BYTES);

    pool.trim(2 * MINUTE);

    assertThat(pool.allocatedBytes()).isEqualTo(pool.usedBytes()).isEqualTo(ChunkPool.CHUNK_BYTES);
    assertThat(acquire(CHUNKS - 1)).hasSize(CHUNKS - 1);
  }

  private List<ByteBuffer> acquire(int count) {
    return pool.acquire(count, 0, Deadline.in(ClientClock.system(), Duration.ZERO), () -> {});
  }
}
