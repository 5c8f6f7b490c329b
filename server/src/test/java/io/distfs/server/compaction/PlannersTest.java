package io.distfs.server.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.ExtentTable;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What compaction picks, and when it looks. */
class PlannersTest {
  private static final int PAGE = 4096;
  private static final int BLOCK_BYTES = 100 * PAGE;
  private static final InodeId FILE = new InodeId(10);
  private static final InodeId CLONE = new InodeId(11);

  private final List<OwnedExtent> rows = new ArrayList<>();
  private final ExtentTable table =
      new ExtentTable() {
        @Override
        public void forEach(Inodes inodes, BiConsumer<InodeId, Extent> visitor) {
          rows.stream()
              .filter(row -> inodes.equals(Inodes.ALL) || inodes.equals(Inodes.of(row.inode())))
              .forEach(row -> visitor.accept(row.inode(), row.extent()));
        }

        @Override
        public Referenced referenced(BlockId block) {
          return new Referenced(
              BLOCK_BYTES, rows.stream().filter(row -> row.extent().block().equals(block)).count());
        }
      };

  private void add(InodeId inode, long page, int pages, long block) {
    rows.add(new OwnedExtent(inode, new Extent(page * PAGE, pages * PAGE, new BlockId(block), 0)));
  }

  private List<Long> picked(ExtentTable.Inodes inodes, int percent) {
    return SparsePlanner.plan(table, inodes, 0, Long.MAX_VALUE, percent).blocks().stream()
        .map(owners -> owners.getFirst().extent().block().value())
        .toList();
  }

  @Test
  void emptiestBlocksComeFirst() {
    add(FILE, 0, 90, 1);
    add(FILE, 100, 50, 2);
    add(FILE, 200, 49, 3);
    add(FILE, 300, 1, 4);
    assertThat(picked(ExtentTable.Inodes.ALL, SparsePlanner.LAZY_PERCENT)).containsExactly(4L, 3L);
    assertThat(picked(ExtentTable.Inodes.ALL, SparsePlanner.EAGER_PERCENT))
        .containsExactly(4L, 3L, 2L);
  }

  @Test
  void sharedBlockIsEmptiedOnlyWithAllItsOwners() {
    for (InodeId inode : List.of(FILE, CLONE)) {
      add(inode, 0, 10, 1);
      add(inode, 100, 45, 2);
    }
    for (int tiny = 0; tiny < 100; tiny++) {
      rows.add(new OwnedExtent(new InodeId(100 + tiny), new Extent(0, 1, new BlockId(3), 0)));
    }
    assertThat(picked(ExtentTable.Inodes.of(FILE), SparsePlanner.EAGER_PERCENT)).isEmpty();
    assertThat(picked(ExtentTable.Inodes.ALL, SparsePlanner.EAGER_PERCENT)).containsExactly(3L, 1L);
  }

  @Test
  void windowIsDefragmentedOnlyWhereExtentsTouchAndAreNotShared() {
    IntStream.range(0, 10).forEach(i -> add(FILE, i, 1, 1));
    IntStream.range(0, 10).forEach(i -> add(FILE, 1024 + 2 * i, 1, 2));
    IntStream.range(0, 10).forEach(i -> add(FILE, 2048 + i, 1, 3));

    assertThat(FragmentPlanner.files(table, ExtentTable.Inodes.ALL, FragmentPlanner.LAZY_EXTENTS))
        .isEmpty();
    assertThat(FragmentPlanner.files(table, ExtentTable.Inodes.ALL, FragmentPlanner.EAGER_EXTENTS))
        .containsOnlyKeys(FILE);
    assertThat(
            FragmentPlanner.windows(
                table, FILE, 0, FragmentPlanner.EAGER_EXTENTS, block -> block.value() != 3))
        .containsExactly(rows.subList(0, 10).stream().map(OwnedExtent::extent).toList());
  }

  /** In a JVM of its own, whose heap limit is the assertion. */
  @ParameterizedTest
  @ValueSource(ints = {100_000, 1_000_000})
  void tableOfAnySizeIsPlannedInTheSameHeap(int blocks) throws IOException, InterruptedException {
    Process planner =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                SyntheticExtents.class.getName(),
                Integer.toString(blocks))
            .redirectErrorStream(true)
            .start();
    String output = new String(planner.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(planner.waitFor()).as(output).isZero();
    assertThat(output.lines()).contains("to copy " + (long) blocks * PAGE);
  }
}
