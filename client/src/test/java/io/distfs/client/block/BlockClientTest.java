package io.distfs.client.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.fake.FakeClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HoldsNothing;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Where blocks go, and how long a writer is patient. */
final class BlockClientTest {
  private static final Duration DEADLINE = Duration.ofSeconds(8);
  private static final BlockPiece.Hint HINT = new BlockPiece.Hint(InodeId.ROOT, 0, 0);

  private final FakeCluster cluster = new FakeCluster(3);
  private final FakeClock clock = new FakeClock();
  private final MetadataClient metadata =
      new MetadataClient(
          cluster,
          ClientClock.system(),
          new MetadataClient.Settings(cluster.addresses(), DEADLINE, "test"),
          new HoldsNothing());
  private final BlockClient blocks =
      new BlockClient(
          cluster,
          FakeCluster.placement(),
          cluster::map,
          clock,
          new BlockClient.Settings(DEADLINE, false, Thread::startVirtualThread));

  @BeforeEach
  void connect() {
    metadata.connect();
  }

  @AfterEach
  void close() {
    blocks.close();
    metadata.close(Duration.ofSeconds(2));
  }

  private BlockInfo write(int bytes) {
    return write(blocks, bytes);
  }

  private BlockInfo write(BlockClient through, int bytes) {
    try (Payload payload = Payload.of(ByteBuffer.allocate(bytes))) {
      return through.write(metadata.session(), payload, HINT, BlockFormat.PLAIN);
    }
  }

  @Test
  void chainStartsOnThisMachineAndReplicasKeepTheirOrder() {
    cluster.link.connected(cluster.addresses().getLast(), true);
    List<List<ServerId>> forwardedTo = new CopyOnWriteArrayList<>();
    cluster.faults =
        message -> {
          if (message instanceof BlockPiece piece) {
            forwardedTo.add(piece.chain());
          }
          return FakeCluster.Fault.NONE;
        };

    for (int i = 0; i < 3; i++) {
      BlockInfo block = write(10_000);
      assertThat(block.servers())
          .isEqualTo(FakeCluster.placement().choose(cluster.map(), block.block(), 3, _ -> true));
    }

    assertThat(forwardedTo).hasSize(3).noneMatch(rest -> rest.contains(new ServerId(3)));
  }

  @Test
  void replicaOnAReplacedServerIsNotWaitedFor() {
    BlockInfo written = write(10_000);
    List<ServerId> servers = List.of(new ServerId(1), new ServerId(9));
    BlockInfo block = new BlockInfo(written.block(), 10_000, written.checksum(), servers, 3);
    cluster.blocks.corrupt(1);

    assertThatThrownBy(() -> Futures.join(blocks.read(new BlockSlice(block, 0, 10_000), DEADLINE)))
        .hasMessageContaining("EIO")
        .hasNoCause();
  }

  @Test
  void eachUnitIsTakenFromAReplicaWhereItIsIntact() {
    BlockInfo block = write(1 << 20);
    cluster.blocks.corrupt(1, 100_000);
    cluster.blocks.corrupt(2, 120_000);
    cluster.kill(3);
    ByteBuffer bytes = ByteBuffer.allocate(block.length());

    try (BlockRange range =
        Futures.join(blocks.read(new BlockSlice(block, 0, block.length()), DEADLINE))) {
      assertThat(range.copy(0, bytes)).isEqualTo(block.length());
    }

    assertThat(bytes.array()).containsOnly(0);
    assertThat(cluster.blocks.reads.get()).isLessThan(30);
    assertThat(cluster.blocks.openPayloads).hasValue(0);
    cluster.revive(3);
  }

  @Test
  void unitThatIsDamagedEverywhereFailsTheRead() {
    BlockInfo block = write(1 << 20);
    List.of(1, 2, 3).forEach(server -> cluster.blocks.corrupt(server, 900_000));

    assertThatThrownBy(
            () -> Futures.join(blocks.read(new BlockSlice(block, 0, block.length()), DEADLINE)))
        .hasMessageContaining("EIO");
    assertThat(cluster.blocks.openPayloads).hasValue(0);
  }

  @Test
  void halvesOfAnotherBlockAreNotJoined() {
    BlockInfo written = write(10_000);
    BlockInfo block =
        new BlockInfo(written.block(), 10_000, ~written.checksum(), written.servers(), 3);

    assertThatThrownBy(() -> Futures.join(blocks.read(new BlockSlice(block, 0, 10_000), DEADLINE)))
        .hasMessageContaining("committed checksum");
    assertThat(cluster.blocks.openPayloads).hasValue(0);
  }

  @Test
  void unreachableReplicasAreToldApartFromDamage() {
    BlockInfo block = write(10_000);
    List.of(1, 2, 3).forEach(cluster::kill);

    assertThatThrownBy(
            () -> Futures.join(blocks.read(new BlockSlice(block, 0, 10_000), Duration.ZERO)))
        .hasMessageContaining("EIO")
        .cause()
        .hasMessageContaining("EHOSTDOWN");
    List.of(1, 2, 3).forEach(cluster::revive);
  }

  @Test
  void fullServerIsLeftOutWhereverItStandsInTheChain() {
    for (int server = 1; server <= 3; server++) {
      ServerId full = new ServerId(server);
      cluster.blocks.full.clear();
      cluster.blocks.full.add(full);
      clock.advance(Duration.ofMinutes(1));
      for (int i = 0; i < 10; i++) {
        assertThat(write(10_000).servers()).hasSize(2).doesNotContain(full);
      }
    }
    // Each was asked once, and then spared.
    assertThat(cluster.blocks.refused).hasValue(3);
  }

  @Test
  void whatAServerHasNoRoomForIsLeftToTheCallerToCut() {
    cluster.blocks.full.add(new ServerId(2));
    assertThatThrownBy(() -> write(100_000))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOSPC));
    assertThat(write(10_000).servers()).hasSize(2);
    assertThat(write(100_000).servers()).hasSize(2); // it is known to be full now
    cluster.blocks.full.clear();
    clock.advance(Duration.ofMinutes(1));
    assertThat(write(100_000).servers()).hasSize(3);
  }

  private void writeEverySecond(Duration time) {
    for (long second = 0; second < time.toSeconds(); second++) {
      clock.advance(Duration.ofSeconds(1));
      blocks.tick();
      cluster.cluster(cluster.addresses().getFirst(), DEADLINE).join(); // the probe is over too
      assertThat(write(10_000).servers()).hasSizeGreaterThanOrEqualTo(2);
    }
  }

  @Test
  void serverThatAnswersButForcesNothingIsTriedMoreAndMoreRarely() {
    ServerId sick = new ServerId(3);
    cluster.blocks.sick.add(sick);
    writeEverySecond(Duration.ofMinutes(5));
    assertThat(cluster.blocks.unforced.get())
        .isBetween(6, 10); // 3, 6, 12, 24, 48, 60, 60, … s apart
    cluster.blocks.sick.clear();
    writeEverySecond(Duration.ofMinutes(1).plusSeconds(2));
    assertThat(write(10_000).servers()).contains(sick);
    cluster.blocks.sick.add(sick);
    assertThat(write(10_000).servers()).doesNotContain(sick);
    cluster.blocks.sick.clear();
    writeEverySecond(Duration.ofSeconds(5));
    assertThat(write(10_000).servers()).contains(sick);
  }

  /** One of its files may have failed: the next block goes to another. */
  @Test
  void serverThatRefusesOneBlockGetsTheNextTry() {
    ServerId once = new ServerId(3);
    cluster.blocks.sick.add(once);
    cluster.faults =
        _ -> {
          if (cluster.blocks.unforced.get() > 0) {
            cluster.blocks.sick.clear();
          }
          return FakeCluster.Fault.NONE;
        };
    assertThat(write(10_000).servers()).hasSize(3).contains(once);
    assertThat(cluster.blocks.unforced.get()).isEqualTo(1);
  }

  /** The map may be another by the time a block is given up. */
  @Test
  void blockGoesToTheOthersWhenItsServerHasLeftTheClusterMeanwhile() {
    ServerId gone = new ServerId(3);
    cluster.blocks.sick.add(gone);
    ClusterMap before = cluster.map();
    ClusterMap after =
        new ClusterMap(
            before.cluster(),
            before.epoch() + 1,
            before.created(),
            before.replicas(),
            before.servers().stream().filter(server -> !server.id().equals(gone)).toList());
    ClusterMaps maps = () -> cluster.blocks.unforced.get() == 0 ? before : after;
    try (BlockClient following =
        new BlockClient(
            cluster,
            FakeCluster.placement(),
            maps,
            clock,
            new BlockClient.Settings(DEADLINE, false, Thread::startVirtualThread))) {
      assertThat(write(following, 10_000).servers()).hasSize(2).doesNotContain(gone);
    }
    assertThat(cluster.blocks.unforced.get()).isEqualTo(1);
  }

  /** Which a mount hears seconds later, while that one server may be lost. */
  @Test
  void blockDoesNotStayWithOneServerWhereOthersHaveCome() {
    ClusterMap now = cluster.map();
    ClusterMap before =
        new ClusterMap(
            now.cluster(), now.epoch() - 1, now.created(), 1, now.servers().subList(0, 1));
    AtomicReference<ClusterMap> known = new AtomicReference<>(before);
    ClusterMaps maps =
        new ClusterMaps() {
          @Override
          public ClusterMap get() {
            return known.get();
          }

          @Override
          public ClusterMap asked() {
            known.set(now);
            return now;
          }
        };
    try (BlockClient late =
        new BlockClient(
            cluster,
            FakeCluster.placement(),
            maps,
            clock,
            new BlockClient.Settings(DEADLINE, false, Thread::startVirtualThread))) {
      assertThat(write(late, 10_000).servers()).hasSize(3);
    }
  }

  /** Eight at a time, each a quarter of the deadline: the last of forty waits for more than one. */
  @Test
  void blocksWaitForTheirTurnAsLongAsOthersEnd() {
    Duration deadline = Duration.ofSeconds(2);
    cluster.faults =
        message -> {
          if (message instanceof BlockPiece) {
            Waiting.pause(deadline.dividedBy(4)); // a slow disk
          }
          return FakeCluster.Fault.NONE;
        };
    try (BlockClient slow =
        new BlockClient(
            cluster,
            FakeCluster.placement(),
            cluster::map,
            ClientClock.system(),
            new BlockClient.Settings(deadline, false, Thread::startVirtualThread))) {
      List<CompletableFuture<BlockInfo>> writes = new ArrayList<>();
      for (int i = 0; i < 5 * BlockClient.WRITES_MAX; i++) {
        writes.add(
            CompletableFuture.supplyAsync(() -> write(slow, 10_000), Thread::startVirtualThread));
      }
      assertThat(writes).allSatisfy(write -> assertThat(write.join().servers()).hasSize(3));
    }
  }
}
