package io.distfs.server.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockStoreSettings;
import io.distfs.server.block.format.BlockListCodec;
import io.distfs.server.block.format.Geometry;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pace, position and findings of one server's scrub, by a clock that the test sets. */
class ScrubberTest {
  private static final int BLOCKS = 16;
  private static final int LENGTH = 1 << 20;
  private static final ScrubRequest REQUEST = new ScrubRequest(5, 1);

  @TempDir private Path folder;
  private final Map<BlockId, BlockInfo> rows = new TreeMap<>();
  private BlockStore store;
  private Scrubber scrubber;
  private Duration period = Duration.ofSeconds(100);
  private long second;
  private long applied = 1;
  private boolean busy;

  private final class Rows implements ListedReplicas {
    @Override
    public long appliedIndex() {
      return applied;
    }

    @Override
    public @Nullable BlockInfo row(BlockId block) {
      return rows.get(block);
    }

    @Override
    public @Nullable BlockId visitAfter(BlockId after, Consumer<BlockId> visitor) {
      rows.keySet().forEach(visitor);
      return null;
    }
  }

  @BeforeEach
  void fill() {
    store =
        BlockStore.open(
            folder.resolve("blocks"),
            folder.resolve("blocks.txt"),
            new BlockStoreSettings(32 << 20, 32 << 20, 4096, 0),
            UUID.randomUUID());
    int checksum =
        new Crc32c().ofChecksums(Checksums.wrap(new Crc32c().units(ByteBuffer.allocate(LENGTH))));
    for (int id = 1; id <= BLOCKS; id++) {
      BlockInfo row = new BlockInfo(new BlockId(id), LENGTH, checksum, List.of(new ServerId(1)), 1);
      rows.put(row.block(), row);
      store.replace(row, ByteBuffer.allocate(LENGTH));
    }
    start();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void start() {
    scrubber =
        new Scrubber(
            new Scrubber.Parts(
                store,
                new Rows(),
                ScrubberTest::assemble,
                () -> null,
                () -> period,
                () -> busy,
                () -> second * 1000,
                folder.resolve("scrub.json")));
  }

  private static ByteBuffer assemble(BlockInfo row) {
    if (row.block().value() == 1) {
      throw new FsException(Errno.EIO, "damaged everywhere");
    }
    return ByteBuffer.allocate(LENGTH);
  }

  private long blocksReadAt(long when) {
    second = when;
    scrubber.run();
    return scrubber.poll(ScrubRequest.CURRENT).bytesRead() / LENGTH;
  }

  @Test
  void passIsSpreadOverThePeriodAndYieldsToClientsUntilItIsLate() {
    assertThat(blocksReadAt(1)).isZero();
    busy = true;
    assertThat(blocksReadAt(40)).isEqualTo(3);
    busy = false;
    assertThat(blocksReadAt(40)).isEqualTo(5);
    busy = true;
    assertThat(blocksReadAt(96)).isEqualTo(BLOCKS);
    assertThat(blocksReadAt(100)).isZero();
    assertThat(blocksReadAt(196)).isEqualTo(BLOCKS);
  }

  @Test
  void positionSurvivesARestartAndADamagedFileStartsOver() throws IOException {
    blocksReadAt(40);
    scrubber.save();
    start();
    assertThat(blocksReadAt(40)).isEqualTo(5);
    assertThat(blocksReadAt(80)).isEqualTo(BLOCKS);

    Path file =
        Files.writeString(
            folder.resolve("scrub.json"),
            "{\"version\":1,\"beganMillis\":2,\"position\":3,\"bytesRead\":4}");
    assertThat(ScrubPosition.load(file, 9)).isEqualTo(new ScrubPosition(1, 2, 3, 4));
    assertThat(ScrubPosition.load(Files.writeString(file, "{"), 9))
        .isEqualTo(ScrubPosition.start(9));
  }

  @Test
  void requestWaitsForTheLogThenRestoresWhatItCanAndReportsTheRest() {
    period = Duration.ZERO;
    List<BlockId> reported = new ArrayList<>();
    store.onDamage(reported::add);
    store.delete(new BlockId(1));
    store.delete(new BlockId(2));
    applied = 0;
    scrubber.poll(REQUEST);
    assertThat(blocksReadAt(1_000_000)).isZero();

    applied = 1;
    scrubber.run();
    assertThat(scrubber.poll(REQUEST))
        .isEqualTo(
            new ScrubReport(
                true, (BLOCKS - 2L) * LENGTH, 0, -1, 2, 1, List.of(new BlockId(1)), ""));
    assertThat(reported).containsExactly(new BlockId(1));
    assertThat(store.contains(new BlockId(2))).isTrue();
  }

  @Test
  void damagedBlockListIsFoundAndRewritten() throws IOException {
    listIdleFiles();
    try (FileChannel file =
        FileChannel.open(folder.resolve("blocks/00000000.blk"), StandardOpenOption.WRITE)) {
      assertThat(file.write(ByteBuffer.allocate(1), BlockListCodec.PAGE_OFFSET)).isOne();
    }
    long fsyncs = store.statistics().forces();

    scrubber.poll(REQUEST);
    scrubber.run();
    listIdleFiles();

    assertThat(store.statistics().forces()).isEqualTo(fsyncs + 2);
  }

  @Test
  void slotThatTheBlockListLacksFailsEveryPass() throws IOException {
    Path path = folder.resolve("blocks/00000000.blk");
    ByteBuffer before = ByteBuffer.wrap(Files.readAllBytes(path));
    rows.remove(new BlockId(2));
    store.delete(new BlockId(2));
    store.sync();
    listIdleFiles();
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      assertThat(file.write(before.position(Geometry.HEAD_BYTES), Geometry.HEAD_BYTES))
          .isPositive();
    }

    for (ScrubRequest request : List.of(REQUEST, new ScrubRequest(6, 1))) {
      scrubber.poll(request);
      scrubber.run();
      assertThat(scrubber.poll(request).failure()).contains("blocks/00000000", "restart");
    }
  }

  private void listIdleFiles() {
    for (int i = 0; i < 2; i++) {
      second += 60;
      store.listIdleFiles(() -> TimeUnit.SECONDS.toNanos(second));
    }
  }

  @Test
  void passIsOverdueFromTheEndOfThePeriodUntilItFinishes() {
    blocksReadAt(40);
    assertThat(scrubber.isOverdue()).isFalse();
    blocksReadAt(101);
    assertThat(scrubber.isOverdue()).isTrue();
    blocksReadAt(102);
    assertThat(scrubber.isOverdue()).isFalse();
  }
}
