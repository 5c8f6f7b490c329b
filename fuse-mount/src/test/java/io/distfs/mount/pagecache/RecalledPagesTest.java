package io.distfs.mount.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.RawFile;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A recall beside reads and writes that hold pages. */
class RecalledPagesTest {
  private static final InodeId FILE = new InodeId(7);

  private final long page = RawFile.pageBytes();

  private final List<List<Long>> dropped = new CopyOnWriteArrayList<>();
  private final RecalledPages pages =
      new RecalledPages(
          (_, offset, length) -> {
            dropped.add(List.of(offset, length));
            return dropped.size() == 1
                ? new CompletableFuture<>()
                : CompletableFuture.completedFuture(null);
          });

  @Test
  void thePagesAroundOneThatIsLockedAreDropped() {
    try (var _ = pages.locked(FILE, 2 * page + 5, 10, 0)) {
      pages.drop(FILE, 0, PageSet.END);
    }
    assertThat(dropped)
        .containsExactly(List.of(0L, 0L), List.of(0L, 2 * page), List.of(3 * page, 0L));
  }

  @Test
  void ofARangeNothingElseIsDropped() {
    try (var _ = pages.locked(FILE, page, 1, 0);
        var _ = pages.locked(FILE, 9 * page, 1, 0)) {
      pages.drop(FILE, page, 4 * page);
    }

    assertThat(dropped).containsExactly(List.of(page, 3 * page), List.of(2 * page, 2 * page));
  }
}
