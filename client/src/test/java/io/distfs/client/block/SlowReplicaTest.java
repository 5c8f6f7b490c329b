package io.distfs.client.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.fake.FakeClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HoldsNothing;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Readers avoid a replica while it is far slower than the others. */
final class SlowReplicaTest {
  private static final Duration DEADLINE = Duration.ofSeconds(8);

  private final FakeClock clock = new FakeClock();
  private final int[] millis = {1, 1, 1};
  private final int[] requests = new int[3];
  private final FakeCluster cluster =
      new FakeCluster(3) {
        @Override
        public CompletableFuture<BlockBytes> readBlock(
            HostPort to, BlockRead read, Duration deadline) {
          serve(addresses().indexOf(to));
          return super.readBlock(to, read, deadline);
        }

        @Override
        public CompletableFuture<VectorBytes> readVector(
            HostPort to, VectorRead read, Duration deadline) {
          serve(addresses().indexOf(to));
          return super.readVector(to, read, deadline);
        }
      };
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

  private void serve(int index) {
    requests[index]++;
    clock.advance(Duration.ofMillis(millis[index]));
  }

  @AfterEach
  void close() {
    blocks.close();
    metadata.close(Duration.ofSeconds(2));
  }

  private BlockInfo write() {
    metadata.connect();
    try (Payload payload = Payload.of(ByteBuffer.allocate(10_000))) {
      return blocks.write(
          metadata.session(), payload, new BlockPiece.Hint(InodeId.ROOT, 0, 0), BlockFormat.PLAIN);
    }
  }

  /** Returns how many of 90 reads went to each server. */
  private int[] read(BlockInfo block) {
    Arrays.fill(requests, 0);
    for (int i = 0; i < 90; i++) {
      Futures.join(blocks.read(new BlockSlice(block, 0, 100), DEADLINE)).close();
    }
    return requests;
  }

  /** The index of the server that gets the reads while all are fast. */
  private int preferred(BlockInfo block) {
    int[] counts = read(block);
    assertThat(counts).containsExactlyInAnyOrder(90, 0, 0);
    return IntStream.range(0, counts.length).filter(i -> counts[i] > 0).findAny().orElseThrow();
  }

  @Test
  void slowReplicaIsAvoidedProbedAndUsedAgainOnceItIsFast() {
    BlockInfo block = write();
    int usual = preferred(block);
    millis[usual] = 500;
    assertThat(read(block)[usual]).isEqualTo(2);
    assertThat(read(block)[usual]).isZero();

    clock.advance(Duration.ofSeconds(10));
    assertThat(read(block)[usual]).as("probes").isOne();

    millis[usual] = 1;
    clock.advance(Duration.ofSeconds(10));
    assertThat(read(block)[usual]).isEqualTo(90);
  }

  @Test
  void allBlocksAreReadFromOneReplica() {
    int usual = preferred(write());

    for (int i = 0; i < 5; i++) {
      assertThat(preferred(write())).isEqualTo(usual);
    }
  }

  @Test
  void readsSpreadWhenTheDisksLimitThem() {
    BlockInfo block = write();
    Arrays.fill(millis, 15);
    read(block);

    assertThat(read(block)).containsExactly(30, 30, 30);
  }

  @Test
  void largeReadsMayTakeLongerBeforeTheySpread() {
    ServerHealth health = new ServerHealth(clock);
    List<ServerId> replicas = write().servers();
    ServerId usual = health.inReadOrder(replicas, 1 << 20).getFirst();
    for (int i = 0; i < 2; i++) {
      long began = health.readTimes().begin();
      clock.advance(Duration.ofMillis(30));
      health.readTimes().record(usual, began);
    }
    health.begin(usual, 1);

    assertThat(health.inReadOrder(replicas, 1 << 20)).startsWith(usual);
    assertThat(health.inReadOrder(replicas, 4096)).endsWith(usual);
  }

  @ParameterizedTest
  @CsvSource({"4096, 32", "1048576, 8"})
  void readsBeyondTheLimitGoToTheOtherReplicas(int bytes, int readsMax) {
    ServerHealth health = new ServerHealth(clock);
    List<ServerId> replicas = write().servers();
    ServerId usual = health.inReadOrder(replicas, bytes).getFirst();

    for (int i = 0; i < 2 * readsMax; i++) {
      health.begin(health.inReadOrder(replicas, bytes).getFirst(), ReplicaOrder.loadOf(bytes));
    }

    for (ServerId server : replicas) {
      assertThat(health.load(server))
          .isEqualTo(ReplicaOrder.LOAD_MAX / (server.equals(usual) ? 1 : 2));
    }
  }

  @Test
  void uniformlySlowReplicasShareTheReads() {
    BlockInfo block = write();
    Arrays.fill(millis, 500);
    read(block);

    assertThat(read(block)).containsExactly(30, 30, 30);
  }

  @Test
  void slowReplicaServesWhenItIsTheLast() {
    BlockInfo block = write();
    millis[0] = 500;
    read(block);
    cluster.kill(2);
    cluster.kill(3);

    assertThat(read(block)[0]).isEqualTo(90);
  }

  @Test
  void vectoredReadsAvoidItToo() {
    BlockInfo block = write();
    int usual = preferred(block);
    Arrays.fill(requests, 0);
    millis[usual] = 500;

    for (int i = 0; i < 30; i++) {
      blocks
          .tryRead(
              List.of(new BlockSlice(block, 0, 100), new BlockSlice(block, 8192, 100)), DEADLINE)
          .join()
          .forEach(range -> Objects.requireNonNull(range).close());
    }

    assertThat(requests[usual]).isBetween(2, 4);
  }
}
