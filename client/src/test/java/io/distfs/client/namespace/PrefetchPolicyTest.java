package io.distfs.client.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PrefetchPolicyTest {
  private static final InodeId DIRECTORY = new InodeId(2);
  private static final int FIRST = 1000;

  private final ListingIndex index = new ListingIndex(64 << 20);
  private final Set<InodeId> available = new HashSet<>();
  private final PrefetchPolicy policy =
      new PrefetchPolicy(ListingIndex.Kind.MAP, index, available::contains);
  private final List<Integer> batches = new ArrayList<>();
  private long nowNanos;
  private long responseNanos;
  private int misses;

  @Test
  void windowGrowsAndStaysAheadOfASequentialReader() {
    list(DIRECTORY, FIRST, 1000, 100);
    IntStream.range(FIRST, FIRST + 1000).forEach(this::read);
    assertThat(misses).isEqualTo(2);
    assertThat(batches).hasSizeLessThan(10).contains(Query.GetFileMaps.INODES_MAX);
    assertThat(batches.getFirst()).isLessThan(2 * PrefetchPolicy.WINDOW_MIN);
  }

  @Test
  void sparseRandomReadsWasteAboutOneFileEach() {
    for (int page = 1; page <= 100; page++) {
      list(DIRECTORY, page * FIRST, 1000, 100);
    }
    new Random(1).ints(2000, FIRST, 101 * FIRST).forEach(this::read);
    assertThat(available).hasSizeBetween(2000, 4200);
  }

  @Test
  void slowLinkGetsSmallBatches() {
    responseNanos = TimeUnit.SECONDS.toNanos(1);
    list(DIRECTORY, FIRST, 1000, 16 << 10);
    IntStream.range(FIRST, FIRST + 1000).forEach(this::read);
    assertThat(batches).isNotEmpty().allMatch(files -> files <= 9);
  }

  @Test
  void singleReadLongAfterAWalkFetchesNothing() {
    list(DIRECTORY, FIRST, 100, 100);
    list(new InodeId(3), 2 * FIRST, 100, 100);
    IntStream.range(FIRST, FIRST + 100).forEach(this::read);
    batches.clear();
    nowNanos += TimeUnit.MINUTES.toNanos(1);
    read(2 * FIRST);
    assertThat(batches).isEmpty();
  }

  @Test
  void walkEndsInACycleOfStalePages() {
    InodeId other = new InodeId(3);
    index.add(DIRECTORY, List.of(subdirectory(other)), true);
    index.add(other, List.of(subdirectory(DIRECTORY)), true);
    List<InodeId> visited = new ArrayList<>();
    index.walk(other, true, entry -> visited.add(entry.inode()));
    assertThat(visited).containsExactly(other, DIRECTORY);
  }

  private static DirectoryEntry subdirectory(InodeId inode) {
    return new DirectoryEntry(FileName.of("d"), 16, inode, FileType.DIRECTORY, null);
  }

  private void read(int number) {
    InodeId inode = new InodeId(number);
    boolean isHit = available.contains(inode);
    List<InodeId> batch = isHit ? policy.hit(inode, nowNanos) : policy.miss(inode, nowNanos);
    misses += isHit ? 0 : 1;
    if (!batch.isEmpty()) {
      assertThat(batch).noneMatch(available::contains);
      batches.add(batch.size());
      policy.completed(responseNanos);
    }
    available.add(inode);
    available.addAll(batch);
  }

  private void list(InodeId directory, int first, int count, int bytes) {
    Timestamp at = Timestamp.EPOCH;
    List<DirectoryEntry> entries = new ArrayList<>();
    for (int i = first; i < first + count; i++) {
      Attributes file =
          new Attributes(
              new InodeId(i),
              0100644,
              1,
              0,
              0,
              0,
              bytes,
              new Attributes.Content(bytes, bytes, 1),
              new Attributes.Times(at, at, at, at),
              1);
      entries.add(new DirectoryEntry(FileName.of("f" + i), i, file.inode(), file.type(), file));
    }
    index.add(directory, entries, true);
  }
}
