package io.distfs.mount.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.RawFile;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A recall beside reads and writes that hold pages. */
class RecalledPagesTest {
  private static final InodeId FILE = new InodeId(7);
  private static final Duration SOON = Duration.ofSeconds(10);

  private final long page = RawFile.pageBytes();
  private final CompletableFuture<Void> whole = new CompletableFuture<>();
  private final List<List<Long>> dropped = new CopyOnWriteArrayList<>();
  private final RecalledPages pages =
      new RecalledPages(
          (_, offset, length) -> {
            dropped.add(List.of(offset, length));
            return offset == 0 && length == 0 ? whole : CompletableFuture.completedFuture(null);
          });

  @Test
  void thePagesAroundOneThatIsBeingWrittenAreDropped() {
    try (var _ = pages.writing(FILE, 2 * page + 5, 10)) {
      pages.drop(FILE);
    }
    assertThat(dropped)
        .containsExactly(List.of(0L, 0L), List.of(0L, 2 * page), List.of(3 * page, 0L));
  }

  @Test
  void aRecallLastsUntilTheReadsThatJoinedItAreOver() {
    assertThat(pages.join(FILE)).isNull();
    CompletableFuture<Void> recall = CompletableFuture.runAsync(() -> pages.drop(FILE));
    await().until(() -> !dropped.isEmpty());
    try (var _ = Objects.requireNonNull(pages.join(FILE))) {
      whole.complete(null);
      await()
          .until(
              () -> {
                try (var late = pages.join(FILE)) {
                  return late == null;
                }
              });
      assertThat(recall).isNotDone();
    }
    assertThat(recall).succeedsWithin(SOON);
  }
}
