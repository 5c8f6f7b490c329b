package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.call.BeforeWait;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.file.PendingRead;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads of a file that was overwritten at random, compared with an array. */
class FragmentedReadTest {
  private static final int MEBIBYTES = 8;
  private static final int SIZE = MEBIBYTES << 20;
  private static final int PAGE = 4096;
  private static final int O_RDWR = 2;
  private static final int REQUEST = 128 << 10;

  private final FakeCluster cluster = new FakeCluster(3);
  private final TestClient writer = new TestClient(cluster, List.of());
  private final TestClient reader = new TestClient(cluster, List.of());
  private final Random random = new Random(1);
  private final byte[] model = new byte[SIZE];

  @AfterEach
  void close() {
    writer.close();
    reader.close();
  }

  private void write(TestClient client, Vfs.OpenFile file, int offset, int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i += 16) { // compressible
      bytes[i] = (byte) random.nextInt();
    }
    client.write(file, offset, bytes);
    System.arraycopy(bytes, 0, model, offset, length);
  }

  /** Returns the file as the reader has opened it, with the counters at zero. */
  private Vfs.OpenFile fragment(int writes, int alignment) {
    Vfs.OpenFile file = writer.create("f");
    write(writer, file, 0, SIZE);
    for (int i = 0; i < writes; i++) {
      if (i % 32 == 0) {
        writer.vfs.sync(file, true);
      }
      write(
          writer,
          file,
          random.nextInt(SIZE - 2 * PAGE) / alignment * alignment,
          PAGE << random.nextInt(2));
    }
    writer.vfs.sync(file, true);
    writer.vfs.release(file);
    cluster.blocks.reads.set(0);
    cluster.blocks.readBytes.set(0);
    cluster.queries.set(0);
    return reader.vfs.open(file.inode(), O_RDWR, Credentials.ROOT);
  }

  private void assertReads(Vfs.OpenFile file, int from, int to, int step) {
    for (int at = from; at < to; at += step) {
      byte[] expected = Arrays.copyOfRange(model, at, Math.min(SIZE, at + step));
      assertThat(Arrays.mismatch(reader.read(file, at, step), expected))
          .as("first wrong byte of %d at %d", step, at)
          .isEqualTo(-1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 140, 1400, 4200})
  void sequentialReadIsNotAmplified(int writes) {
    assertReads(fragment(writes, PAGE), 0, SIZE, REQUEST);
    assertThat(cluster.blocks.reads.get() + cluster.queries.get())
        .isLessThanOrEqualTo(4 * MEBIBYTES);
    assertThat(cluster.blocks.readBytes.get()).isLessThan(SIZE * 3L / 2);
    assertThat(cluster.blocks.openPayloads).hasValue(0);
  }

  @Test
  void randomReadOfManyExtentsIsOneRequest() {
    assertReads(fragment(1400, PAGE), SIZE / 2, SIZE / 2 + REQUEST, REQUEST);
    assertThat(cluster.blocks.reads).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1400})
  void readIsFilledWithoutAThreadThatWaits(int writes) {
    Vfs.OpenFile file = fragment(writes, PAGE);
    ByteBuffer bytes = ByteBuffer.allocate(REQUEST);
    PendingRead read = PendingReads.of(reader.vfs).beginRead(file, SIZE / 2, bytes);
    AtomicInteger waits = new AtomicInteger();
    BeforeWait.run(waits::incrementAndGet);

    for (var next = read.poll(); next != null; next = read.poll()) {
      next.join();
    }

    assertThat(read.isFull()).isTrue();
    assertThat(read.await()).isEqualTo(REQUEST);
    assertThat(waits).hasValue(0);
    assertThat(bytes.flip()).isEqualTo(ByteBuffer.wrap(model, SIZE / 2, REQUEST));
  }

  @Test
  void blockingReadFillsMemoryThatOnlyItsCallerMayTouch() {
    Vfs.OpenFile file = fragment(140, PAGE);
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer bytes = arena.allocate(SIZE).asByteBuffer();

      assertThat(reader.vfs.read(file, 0, bytes)).isEqualTo(SIZE);
      assertThat(bytes.flip().mismatch(ByteBuffer.wrap(model))).isEqualTo(-1);
    }
  }

  @Test
  void compressedFramesAreNotFetchedForEachExtent() {
    TestClient.configure(cluster, "compression=lz4");
    assertReads(fragment(1400, PAGE), 0, SIZE, REQUEST);
    assertThat(cluster.blocks.readBytes.get()).isLessThan(SIZE);
  }

  @Test
  void slowServersSendNoMoreBytes() {
    cluster.blocks.vectorRangesMax = 7;
    assertReads(fragment(1400, PAGE), 0, SIZE, REQUEST);
    assertThat(cluster.blocks.readBytes.get()).isLessThan(SIZE * 3L / 2);
  }

  @Test
  void damagedAndMissingRangesComeFromAnotherReplica() {
    Vfs.OpenFile file = fragment(1400, PAGE);
    cluster.blocks.corrupt(1);
    cluster.blocks.delete(2);
    assertReads(file, 0, SIZE, REQUEST);
    assertThat(cluster.blocks.reads.get()).isLessThan(3 * 4 * MEBIBYTES);
    assertThat(cluster.blocks.openPayloads).hasValue(0);
  }

  @Test
  void rangeWithoutAnIntactReplicaIsAnError() {
    Vfs.OpenFile file = fragment(1400, PAGE);
    IntStream.rangeClosed(1, 3).forEach(cluster.blocks::corrupt);
    TestClient.assertErrno(Errno.EIO, () -> assertReads(file, 0, SIZE, REQUEST));
  }

  @ParameterizedTest
  @CsvSource({"1, compression=off", "2, compression=zstd", "3, compression=lz4 dedup=on"})
  void readsBetweenWritesAgreeWithTheModel(long seed, String settings) {
    random.setSeed(seed);
    TestClient.configure(cluster, settings);
    Vfs.OpenFile file = fragment(1000, 1);
    for (int run = 0; run < 60; run++) {
      int step = 1 + random.nextInt(1 << random.nextInt(10, 22));
      int from = random.nextInt(SIZE - 2 * PAGE);
      int middle = Math.min(SIZE - 2 * PAGE, from + 4 * step);
      assertReads(file, from, middle, step);
      write(reader, file, middle, 1 + random.nextInt(2 * PAGE)); // into the prefetched window
      if (random.nextBoolean()) {
        reader.vfs.sync(file, true);
      }
      assertReads(file, middle, Math.min(SIZE, middle + 4 * step), step);
    }
  }
}
