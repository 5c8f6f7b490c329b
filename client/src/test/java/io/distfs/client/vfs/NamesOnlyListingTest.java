package io.distfs.client.vfs;

import static io.distfs.client.vfs.ColdMount.WHO;
import static io.distfs.shared.id.InodeId.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Listings as a kernel reads them: attributes are fetched only where lookups follow. */
class NamesOnlyListingTest {
  private static final int LARGE = 4000;
  private static final int ENTRIES_PER_READ = 100;

  private final ColdMount mount = new ColdMount();

  private record Listed(String name, long cookie, FileType type, boolean hasAttributes) {}

  @AfterEach
  void close() {
    mount.close();
  }

  @Test
  void onlyTheFirstPageHasAttributesAndASecondListingIsFree() {
    InodeId large = plantLarge();
    List<Listed> first = list(large, _ -> {});
    assertThat(first).hasSize(LARGE);
    assertThat(mount.sent(Query.ReadDirectory.class))
        .filteredOn(Query.ReadDirectory::withAttributes)
        .hasSize(1);

    mount.requests.clear();
    assertThat(list(large, _ -> {})).isEqualTo(first);
    assertThat(mount.sent(Query.class)).isEmpty();
  }

  @Test
  void statsDuringAListingCostNoQueryOfTheirOwn() {
    InodeId large = plantLarge();
    assertThat(list(large, entry -> stat(large, entry)))
        .filteredOn(Listed::hasAttributes)
        .hasSizeGreaterThan(LARGE * 9 / 10);
    assertThat(mount.sent(Query.Lookup.class)).isEmpty();
    assertThat(mount.sent(Query.GetInodes.class)).isEmpty();
  }

  @Test
  void statsAfterAListingFetchPagesInAnyOrder() {
    InodeId large = plantLarge();
    List<Listed> all = list(large, _ -> {});
    Collections.shuffle(all, new Random(1));
    mount.requests.clear();
    all.forEach(entry -> stat(large, entry));
    assertThat(mount.sent(Query.class)).hasSizeBetween(1, 12);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void pagesFromBeforeAndAfterAChangeAreNotCachedAsOne(boolean isOwn) {
    InodeId large = plantLarge();
    Vfs remover = isOwn ? mount.vfs : mount.other.vfs;
    Vfs.OpenDirectory open = mount.vfs.openDirectory(large);
    long first = read(open, 0).getFirst().cookie;
    remover.unlink(large, FileName.of("f0"), WHO);
    mount.vfs.readDirectory(open, first + Query.PAGE_MAX - 1, (_, _, _) -> true);
    mount.vfs.releaseDirectory(open);

    assertThat(list(large, _ -> {})).map(Listed::name).hasSize(LARGE - 1).doesNotContain("f0");
  }

  @Test
  void findPrefetchesNamesAndALaterWalkTheirAttributes() {
    plantTree();
    assertThat(walk(ROOT, false)).isEqualTo(LARGE);
    assertThat(mount.sent(Query.GetNames.class)).isNotEmpty();
    assertThat(mount.sent(Query.class)).hasSizeLessThan(25);

    mount.requests.clear();
    assertThat(walk(ROOT, true)).isEqualTo(LARGE);
    assertThat(mount.sent(Query.class)).hasSizeLessThan(25);
  }

  private InodeId plantLarge() {
    InodeId large = mount.plant(ROOT, "large", LARGE);
    mount.begin();
    return large;
  }

  private void plantTree() {
    IntStream.range(0, LARGE / 20).forEach(i -> mount.plant(ROOT, "d" + i, 20));
    mount.begin();
  }

  private void stat(InodeId directory, Listed entry) {
    if (!entry.hasAttributes) {
      assertThat(mount.lookup(directory, entry.name).type()).isEqualTo(entry.type);
    }
  }

  /** Returns the number of files. */
  private int walk(InodeId directory, boolean stats) {
    int files = 0;
    for (Listed entry : list(directory, _ -> {})) {
      if (stats) {
        stat(directory, entry);
      }
      files +=
          entry.type == FileType.DIRECTORY
              ? walk(mount.lookup(directory, entry.name).inode(), stats)
              : 1;
    }
    return files;
  }

  private List<Listed> list(InodeId directory, Consumer<Listed> program) {
    List<Listed> all = new ArrayList<>();
    Vfs.OpenDirectory open = mount.vfs.openDirectory(directory);
    for (List<Listed> part = read(open, 0);
        !part.isEmpty();
        part = read(open, part.getLast().cookie)) {
      all.addAll(part);
      part.forEach(program);
    }
    mount.vfs.releaseDirectory(open);
    return all;
  }

  private List<Listed> read(Vfs.OpenDirectory open, long after) {
    List<Listed> part = new ArrayList<>();
    Predicate<Listed> take =
        entry -> entry.name.startsWith(".") || (part.size() < ENTRIES_PER_READ && part.add(entry));
    mount.vfs.readDirectory(
        open,
        after,
        (name, cookie, known) ->
            take.test(
                new Listed(new String(name, StandardCharsets.UTF_8), cookie, known.type(), true)),
        (name, cookie, _, type) ->
            take.test(new Listed(new String(name, StandardCharsets.UTF_8), cookie, type, false)));
    return part;
  }
}
