package io.distfs.server.block.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Pages of the index by file and by ID. */
class BlockOrderTest {
  private static final int PAGE = 1_000;

  private long lookups;

  private static List<Long> byId(BlockOrder order) {
    List<Long> all = new ArrayList<>();
    for (var page = order.between(0, Long.MAX_VALUE, PAGE);
        !page.isEmpty();
        page = order.between(all.getLast(), Long.MAX_VALUE, PAGE)) {
      page.forEach(block -> all.add(block.value()));
    }
    return all;
  }

  private static List<Long> byLocation(BlockOrder order) {
    List<Long> all = new ArrayList<>();
    for (Integer file = 0; file != null; file = order.fileAfter(file)) {
      order.inFile(file).entries().forEach(entry -> all.add(entry.block()));
    }
    return all;
  }

  @Test
  void ordersMatchAModelWhileBlocksComeMoveAndGo() {
    SplittableRandom random = new SplittableRandom(1);
    BlockIndex index = new BlockIndex();
    TreeMap<Long, Long> model = new TreeMap<>();
    int unit = 0;
    for (int addedPercent : new int[] {90, 50, 0, 0, 0, 70}) {
      for (int i = 0; i < 30_000; i++) {
        long block = 1 + 1_000_003L * random.nextInt(10_000);
        if (random.nextInt(100) < addedPercent) {
          long location = BlockLocation.of(3 * random.nextInt(5), unit++, 1);
          index.put(block, location);
          model.put(block, location);
        } else {
          index.remove(block);
          model.remove(block);
        }
      }
      assertThat(byId(index.order())).isEqualTo(List.copyOf(model.keySet()));
      assertThat(byLocation(index.order()))
          .isEqualTo(
              model.entrySet().stream()
                  .sorted(Map.Entry.comparingByValue())
                  .map(Map.Entry::getKey)
                  .toList());
    }
    index.clear();
  }

  @Test
  void tenTimesTheBlocksTakeAtMostTwelveTimesTheLookups() {
    assertThat(lookupsOfWalks(200_000)).isLessThanOrEqualTo(12 * lookupsOfWalks(20_000));
  }

  private long lookupsOfWalks(int blocks) {
    BlockOrder order = new BlockOrder(this::locate);
    LongStream.rangeClosed(1, blocks).forEach(block -> order.added(block, locate(block)));
    lookups = 0;
    assertThat(byId(order)).hasSize(blocks);
    assertThat(byLocation(order)).hasSize(blocks);
    return lookups;
  }

  private long locate(long block) {
    lookups++;
    return BlockLocation.of((int) (block / 256), (int) (block % 256), 1);
  }
}
