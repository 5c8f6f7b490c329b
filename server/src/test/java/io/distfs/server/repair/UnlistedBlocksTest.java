package io.distfs.server.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.block.BlockStorage;
import io.distfs.server.block.BlockUsage;
import io.distfs.server.block.StoredBlock;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the audit of a store finds, and how many rows it reads for that. */
class UnlistedBlocksTest {
  private final TreeSet<BlockId> stored = new TreeSet<>();
  private final List<BlockId> arrivals = new ArrayList<>();
  private final Set<BlockId> granted = new HashSet<>();
  private final SimulatedCluster table = new SimulatedCluster(1, 1);
  private final UnlistedBlocks search =
      new UnlistedBlocks(new ServerId(1), new Store(), this::sweep);

  private void sweep(List<BlockId> rowless) {
    rowless.stream().filter(block -> !granted.contains(block)).forEach(stored::remove);
  }

  private void store(long count) {
    LongStream.rangeClosed(1, count).mapToObj(BlockId::new).forEach(stored::add);
  }

  private void walk() {
    walk(_ -> {});
  }

  private void walk(Consumer<BlockId> leader) {
    search.beginWalk();
    while (search.isWalking()) {
      long before = table.rowsRead;
      search.walk(table);
      assertThat(table.rowsRead - before).as("rows of a step").isLessThanOrEqualTo(65_536);
      if (search.awaitsCheck()) {
        search.check(table).strays().forEach(leader);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {10_000, 100_000})
  void walkReadsEachRowOnceAndLooksUpOnlyItsFindings(int blocks) {
    table.fill(blocks, block -> SimulatedCluster.ids(block == TableWalk.PAGE ? 2 : 1));
    store(blocks + 5_000);
    BlockId uncommitted = new BlockId(blocks + 4_000);
    granted.add(uncommitted);

    walk();

    assertThat(table.rowsRead).isEqualTo(blocks);
    assertThat(search.check(table))
        .isEqualTo(
            new UnlistedBlocks.Found(List.of(uncommitted), List.of(new BlockId(TableWalk.PAGE))));
    assertThat(table.lookups).isEqualTo(2);
    assertThat(stored).hasSize(blocks + 1);
  }

  @Test
  void newBlockIsFollowedByItsIdUntilItIsListedOrSwept() {
    table.fill(100, 1);
    store(101);
    arrivals.addAll(List.of(new BlockId(100), new BlockId(101)));
    granted.addAll(arrivals);
    search.takeArrivals();
    assertThat(search.check(table).uncommitted()).containsExactly(new BlockId(101));

    granted.clear();

    assertThat(search.check(table).uncommitted()).isEmpty();
    assertThat(stored).hasSize(100);
    assertThat(table.rowsRead).isEqualTo(3);
  }

  @Test
  void anyNumberOfStraysTakesOneWalkWhileTheLeaderSettlesThem() {
    table.fill(100_000, 2);
    store(100_000);

    walk(stored::remove);

    assertThat(search.check(table).strays()).hasSameSizeAs(stored);
    assertThat(search.hasOverflowed()).isFalse();
  }

  @Test
  void tooManyLastingStraysCallForAnotherWalkAndHideNoGarbage() {
    table.fill(70_000, 2);
    store(70_001);

    walk();

    assertThat(search.check(table).strays()).hasSize(ReplicaReports.BLOCKS_MAX);
    assertThat(search.hasOverflowed()).isTrue();
    assertThat(stored).hasSize(70_000);
  }

  private final class Store implements BlockStorage {
    @Override
    public boolean contains(BlockId block) {
      return stored.contains(block);
    }

    @Override
    public List<BlockId> blocksBetween(BlockId after, BlockId last, int countMax) {
      return stored.subSet(after, false, last, true).stream().limit(countMax).toList();
    }

    @Override
    public boolean takeArrivals(Consumer<BlockId> visitor) {
      arrivals.forEach(visitor);
      arrivals.clear();
      return true;
    }

    @Override
    public boolean delete(BlockId block) {
      throw new AssertionError("not for the audit");
    }

    @Override
    public void sync() {
      throw new AssertionError("not for the audit");
    }

    @Override
    public BlockUsage usage() {
      throw new AssertionError("not for the audit");
    }

    @Override
    public List<StoredBlock> blocksFrom(long position, int countMax) {
      throw new AssertionError("not for the audit");
    }

    @Override
    public int verifyList(int file, Consumer<String> findings) {
      throw new AssertionError("not for the audit");
    }

    @Override
    public FsException damageOnDisk(BlockInfo row) {
      throw new AssertionError("not for the audit");
    }

    @Override
    public void replace(BlockInfo row, ByteBuffer data) {
      throw new AssertionError("not for the audit");
    }

    @Override
    public void reportDamage(BlockId block) {
      throw new AssertionError("not for the audit");
    }
  }
}
