package io.distfs.shared.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SizesTest {
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  private static List<Integer> counts(Sizes sizes) {
    return List.of(
        sizes.serverEventLoops(),
        sizes.clientEventLoops(),
        sizes.bulkConnectionsMax(),
        sizes.queryThreads(),
        sizes.metadataCacheShards(sizes.metadataCacheBytes()),
        sizes.metadataJobs(DiskKind.SOLID_STATE),
        sizes.diskThreads(DiskKind.SOLID_STATE),
        sizes.busyRepairCopies(DiskKind.SOLID_STATE),
        sizes.fuseWorkersBusyMax(),
        (int) (sizes.prefetchBytesMax() / MIB));
  }

  @Test
  void twoCoresGetTheSmallestCountsWithAnyMemory() {
    assertThat(counts(Sizes.SMALL))
        .containsExactly(2, 2, 1, 4, 4, 2, 4, 1, 1, 16)
        .isEqualTo(counts(new Sizes(1, MIB)))
        .isEqualTo(counts(new Sizes(2, 256 * GIB)));
    assertThat(new Sizes(1, MIB).metadataCacheBytes()).isEqualTo(64 * MIB);
  }

  @Test
  void countsGrowWithTheMachineUpToABound() {
    assertThat(counts(new Sizes(8, 8 * GIB))).containsExactly(4, 2, 2, 8, 8, 2, 16, 4, 4, 32);
    assertThat(counts(new Sizes(64, 64 * GIB)))
        .containsExactly(16, 8, 8, 64, 64, 8, 32, 8, 8, 128)
        .isEqualTo(counts(new Sizes(1024, 4096 * GIB)));
  }

  @Test
  void nothingShrinksOnALargerMachineAndHalfOfTheMemoryRemainsForTheHeap() {
    for (int cores = 2; cores <= 64; cores++) {
      for (long memory = GIB; memory <= 256 * GIB; memory *= 2) {
        Sizes sizes = new Sizes(cores, memory);
        for (Sizes larger : List.of(new Sizes(cores + 1, memory), new Sizes(cores, 2 * memory))) {
          assertThat(counts(larger))
              .zipSatisfy(counts(sizes), (a, b) -> assertThat(a).isGreaterThanOrEqualTo(b));
        }
        assertThat(sizes.networkBytes() + sizes.metadataCacheBytes()).isLessThan(memory / 2);
      }
    }
  }

  @Test
  void onlySolidStateDisksGetMoreThreads() {
    Sizes large = new Sizes(64, 64 * GIB);
    for (DiskKind disk : List.of(DiskKind.ROTATIONAL, DiskKind.UNKNOWN)) {
      assertThat(large.diskThreads(disk)).isEqualTo(4);
      assertThat(large.busyRepairCopies(disk)).isEqualTo(1);
      assertThat(large.metadataJobs(disk)).isEqualTo(2);
    }
  }

  @Test
  void repairGrowsWithCoresAndMemory() {
    List<Sizes> machines =
        List.of(new Sizes(2, 64 * GIB), new Sizes(64, GIB), new Sizes(64, 64 * GIB));
    assertThat(machines).map(Sizes::repairThreads).containsExactly(16, 16, 64);
    assertThat(machines).map(Sizes::busyRepairCopiesMax).containsExactly(2, 4, 16);
  }

  @Test
  void explicitLimitOnDirectMemoryBoundsThePrefetch() {
    assertThat(new Sizes(64, 64 * GIB, 100 * MIB).prefetchBytesMax()).isEqualTo(16 * MIB);
  }

  @Test
  void openFilesFollowTheDescriptorLimit() {
    assertThat(Sizes.metadataOpenFiles(4096)).isEqualTo(1024);
    assertThat(Sizes.metadataOpenFiles(65_536)).isEqualTo(8192);
  }
}
