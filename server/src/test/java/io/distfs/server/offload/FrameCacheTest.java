package io.distfs.server.offload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.store.ObjectLayout;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class FrameCacheTest {
  private static final int FRAME = ObjectLayout.FRAME_BYTES;
  private static final int END = 5 * FRAME + 100;
  private static final ObjectId OBJECT =
      new ObjectId(new ClusterId(new UUID(1, 2)), new BlockId(3), 4, 5);

  private final FrameCache cache = new FrameCache();
  private final byte[] content = new byte[END];
  private final List<String> requests = new CopyOnWriteArrayList<>();

  FrameCacheTest() {
    new Random(1).nextBytes(content);
  }

  @Test
  void overlappingReadsDownloadEachFrameOnce() {
    CompletableFuture<ByteBuffer> wide = new CompletableFuture<>();
    CompletableFuture<Integer> lastRun = new CompletableFuture<>();
    ByteBuffer narrow =
        cache.read(
            OBJECT,
            2 * FRAME,
            4 * FRAME,
            false,
            (from, to) -> {
              ByteBuffer plain = fetch(from, to);
              var _ =
                  wide.completeAsync(
                      () ->
                          cache.read(
                              OBJECT,
                              0,
                              END,
                              true,
                              (first, end) -> {
                                ByteBuffer part = fetch(first, end);
                                if (end == END) {
                                  lastRun.complete(first);
                                }
                                return part;
                              }));
              assertThat(lastRun).succeedsWithin(Duration.ofMinutes(1));
              return plain;
            });
    assertThat(narrow).isEqualTo(ByteBuffer.wrap(content, 2 * FRAME, 2 * FRAME));
    assertThat(wide).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(ByteBuffer.wrap(content));
    assertThat(requests).containsExactly("2-4", "0-2", "4-6");
  }

  @Test
  void onlyFramesThatAreNotCachedAreDownloaded() {
    ByteBuffer _ = cache.read(OBJECT, 0, 2 * FRAME, false, this::fetch);
    assertThat(cache.read(OBJECT, FRAME, END, false, this::fetch))
        .isEqualTo(ByteBuffer.wrap(content, FRAME, END - FRAME));
    assertThat(requests).containsExactly("0-2", "2-6");
  }

  @Test
  void failedDownloadIsRepeatedByTheNextRead() {
    var outage = new FsException(Errno.EAGAIN, "the store is down");
    assertThatThrownBy(
            () ->
                cache.read(
                    OBJECT,
                    0,
                    END,
                    false,
                    (_, _) -> {
                      throw outage;
                    }))
        .isSameAs(outage);
    assertThat(cache.read(OBJECT, 0, END, false, this::fetch)).isEqualTo(ByteBuffer.wrap(content));
  }

  private ByteBuffer fetch(int from, int to) {
    requests.add(from / FRAME + "-" + Math.ceilDiv(to, FRAME));
    return ByteBuffer.wrap(content).slice(from, to - from);
  }
}
