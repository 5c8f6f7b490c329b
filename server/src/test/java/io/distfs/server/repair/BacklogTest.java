package io.distfs.server.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BacklogTest {
  private final Backlog backlog = new Backlog();

  @Test
  void blockWaitsOnceAndKeepsItsHints() {
    Hints stray = Hints.strayOn(new ServerId(2));
    backlog.add(Priority.SURPLUS, new BlockId(5), stray);
    backlog.offer(Priority.SURPLUS, new BlockId(1));
    backlog.offer(Priority.SURPLUS, new BlockId(5));
    assertThat(backlog.size()).isEqualTo(2);
    assertThat(backlog.poll(Priority.SURPLUS)).isEqualTo(Map.entry(new BlockId(5), stray));
  }

  @Test
  void fullQueueLeavesSpaceForMoreUrgentBlocksAndResumesWhereItOverflowed() {
    LongStream.rangeClosed(1, Backlog.BLOCKS_MAX + 10)
        .forEach(block -> backlog.offer(Priority.DRAIN, new BlockId(block)));
    backlog.offer(Priority.LAST_REPLICA, new BlockId(1 << 20));
    assertThat(backlog.size()).isEqualTo(Backlog.BLOCKS_MAX + 1);
    assertThat(backlog.refillAfter(Priority.DRAIN)).isNull();
    IntStream.range(0, Backlog.BLOCKS_MAX / 2).forEach(_ -> backlog.poll(Priority.DRAIN));
    assertThat(backlog.refillAfter(Priority.DRAIN)).isEqualTo(new BlockId(Backlog.BLOCKS_MAX));
  }
}
