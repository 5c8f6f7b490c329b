package io.distfs.server.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.apply.Scenario;
import io.distfs.rules.row.DedupTable;
import io.distfs.server.task.ManualTask;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader's decisions, on the real state machine. All blocks here have the same checksum. */
class DeduplicatorTest implements DedupPorts {
  private final Scenario fs = new Scenario();
  private final InodeId file = fs.create(InodeId.ROOT, "file");
  private final Map<BlockId, ByteBuffer> contents = new HashMap<>();
  private long now;
  private int serversUp = 3;
  private int serversIntact = 3;
  private final Deduplicator deduplicator = new Deduplicator(this, () -> now);
  private final ManualTask task =
      new ManualTask(TaskSpec.onLeader("dedup", Duration.ofMillis(500)), deduplicator, () -> now);

  @BeforeEach
  void enable() {
    assertThat(fs.system(new Mutation.RaiseLevel(FeatureLevel.DATA_SERVICES)).errno())
        .isEqualTo(Errno.OK);
  }

  private BlockId write(int offset, int content) {
    BlockInfo block = fs.block(1).withEncoding(BlockEncoding.PLAIN.withDedup(true));
    contents.put(block.block(), ByteBuffer.wrap(new byte[] {(byte) content}));
    fs.ok(
        new Mutation.WriteData(
            file,
            List.of(new Extent(offset, 1, block.block(), 0)),
            List.of(block),
            Timestamp.EPOCH));
    return block.block();
  }

  private List<BlockId> blocksAfterRun() {
    now += TaskRunner.PATIENCE.toNanos();
    task.round();
    task.round();
    return fs.map(file).segments().stream().map(segment -> ((Extent) segment).block()).toList();
  }

  @Test
  void onlyEqualBytesAreMergedWithinARoundAndAcrossRounds() {
    BlockId one = write(0, 1);
    BlockId two = write(1, 2);
    var _ = write(2, 1);
    assertThat(blocksAfterRun()).containsExactly(one, two, one);

    var _ = write(3, 2);
    assertThat(blocksAfterRun()).containsExactly(one, two, one, two);
    assertThat(deduplicator.activities()).isEmpty();
  }

  @Test
  void duplicateWaitsUntilItsOriginalHasAllReplicas() {
    BlockId original = write(0, 1);
    BlockId copy = write(1, 1);
    serversUp = 2;
    assertThat(blocksAfterRun()).containsExactly(original, copy);
    assertThat(deduplicator.activities()).singleElement().asString().contains("lacks replicas");

    assertThat(blocksAfterRun()).containsExactly(original, copy);
    assertThat(task.findings()).as("SERVER_DOWN says it").isEmpty();

    serversUp = 3;
    assertThat(blocksAfterRun()).containsExactly(original, original);
  }

  @Test
  void blockThatFailsVerificationIsSkippedAndReportedUntilItPasses() {
    BlockId original = write(0, 1);
    BlockId copy = write(1, 1);
    BlockId other = write(2, 2);
    serversIntact = 2;
    assertThat(blocksAfterRun()).containsExactly(original, copy, other);
    assertThat(read(DedupTable::pending)).isOne();
    assertThat(task.findings()).isEmpty();
    assertThat(blocksAfterRun()).containsExactly(original, copy, other);
    task.assertFailed("task dedup", "block " + copy, "distfs scrub");

    serversIntact = 3;
    assertThat(blocksAfterRun()).containsExactly(original, original, other);
    assertThat(task.findings()).isEmpty();
  }

  @Test
  void copyOfALostBlockIsKept() {
    BlockId lost = write(0, 1);
    BlockId copy = write(1, 1);
    contents.remove(lost);

    assertThat(blocksAfterRun()).containsExactly(lost, copy);
    assertThat(deduplicator.activities()).isEmpty();
  }

  @Override
  public boolean isActive() {
    return true;
  }

  @Override
  public <T> T read(Function<DedupTable, T> reading) {
    return reading.apply(new DedupTable(fs.store()));
  }

  @Override
  public ClusterMap map() {
    return Clusters.ofThree();
  }

  @Override
  public ByteBuffer bytes(BlockInfo block) {
    return Optional.ofNullable(contents.get(block.block()))
        .orElseThrow(() -> new FsException(Errno.EIO, "lost"));
  }

  @Override
  public List<ServerId> verify(BlockInfo block) {
    return block.servers().subList(0, Math.min(serversUp, serversIntact));
  }

  @Override
  public boolean areUp(List<ServerId> servers) {
    return serversUp == 3;
  }

  @Override
  public void commit(Mutation.MergeBlocks command) {
    assertThat(fs.system(command).errno()).isEqualTo(Errno.OK);
  }
}
