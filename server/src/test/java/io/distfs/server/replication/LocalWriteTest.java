package io.distfs.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockStoreSettings;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Blocks that come while the disk takes nothing. */
class LocalWriteTest {
  private static final int UNIT = 4096;
  private static final int FILE_BYTES = 1 << 20;

  @TempDir private Path folder;

  /** What the threads that write would do, if the disk did not hang. */
  private final List<Runnable> stuck = new ArrayList<>();

  private final AtomicInteger held = new AtomicInteger();
  private BlockStore store;

  @BeforeEach
  void open() {
    store =
        BlockStore.open(
            folder.resolve("blocks"),
            folder.resolve("blocks.txt"),
            new BlockStoreSettings(4 * FILE_BYTES, FILE_BYTES, UNIT, 0),
            UUID.randomUUID());
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static BlockPiece piece(int offset) {
    return new BlockPiece(
        new BlockId(1),
        3 * UNIT,
        offset,
        Checksums.wrap(new int[1]),
        List.of(),
        new BlockPiece.Hint(InodeId.ROOT, 0, 0));
  }

  private LocalWrite twoPieces() {
    LocalWrite write = new LocalWrite(store::begin, piece(0), stuck::add);
    add(write, 0);
    add(write, UNIT);
    assertThat(held).hasValue(2);
    return write;
  }

  private void add(LocalWrite write, int offset) {
    held.incrementAndGet();
    write.add(piece(offset), Payload.of(held::decrementAndGet, ByteBuffer.allocate(UNIT)), false);
  }

  @Test
  void memoryOfABlockThatTookTooLongIsFreeThoughTheDiskStillHangs() {
    LocalWrite write = twoPieces();
    assertThatThrownBy(() -> write.doneWithin(20).get())
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(TimeoutException.class);
    await().untilAsserted(() -> assertThat(held).hasValue(0));
    add(write, 2 * UNIT);
    assertThat(held).hasValue(0);
    stuck.forEach(Runnable::run);
  }

  @Test
  void whatThePoolDoesNotTakeIsRefusedAndNotWrittenHere() {
    LocalWrite write =
        new LocalWrite(
            store::begin,
            piece(0),
            _ -> {
              throw new RejectedExecutionException();
            });
    add(write, 0);
    assertThat(held).hasValue(0);
    assertThat(write.done()).isCompletedExceptionally();
    assertThat(store.usage().blocks()).isZero();
  }

  @Test
  void aBatchTakesOneFsyncAlsoIfItsLastBlockFailsAndAnotherDiskHangs() {
    Checksums ofZeros = Checksums.wrap(new Crc32c().units(ByteBuffer.allocate(UNIT)));
    List<BlockPiece> pieces =
        IntStream.rangeClosed(1, 4)
            .mapToObj(
                id ->
                    new BlockPiece(
                        new BlockId(id),
                        UNIT,
                        0,
                        id < 4 ? ofZeros : Checksums.wrap(0),
                        List.of(),
                        piece(0).hint()))
            .toList();
    Executor disk = Runnable::run;
    List<LocalWrite> writes =
        pieces.stream().map(one -> new LocalWrite(store::begin, one, disk)).toList();
    LocalWrite.shareFsync(
        Stream.concat(
                writes.stream(), Stream.of(new LocalWrite(store::begin, piece(0), stuck::add)))
            .toList());

    for (int i = 0; i < writes.size(); i++) {
      assertThat(writes).noneMatch(write -> write.done().isDone());
      writes.get(i).add(pieces.get(i), Payload.of(ByteBuffer.allocate(UNIT)), true);
    }

    writes
        .subList(0, 3)
        .forEach(write -> assertThat(write.done()).succeedsWithin(Duration.ofSeconds(30)));
    assertThat(writes.getLast().done()).isCompletedExceptionally();
    assertThat(store.statistics().forces()).isOne();
  }

  @Test
  void soIsThatOfOneGivenUp() {
    LocalWrite write = twoPieces();
    write.giveUp(new FsException(Errno.ETIMEDOUT, "its sender is gone"));
    assertThat(held).hasValue(0);
    stuck.forEach(Runnable::run);
    assertThat(write.done()).isCompletedExceptionally();
  }
}
