package io.distfs.server.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was appended is there, after any change, start or crash; what is not whole is refused. */
class WriteAheadLogTest {
  private static final int MEBIBYTE = 1 << 20;

  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // Set before each test.
  private WriteAheadLog log;

  /** Not forced: nobody cuts the power here, and each file would take a while. */
  @BeforeEach
  void open() throws IOException {
    log = WriteAheadLog.open(folder, false);
  }

  @AfterEach
  void close() {
    log.close();
  }

  private void reopen() throws IOException {
    close();
    open();
  }

  /** Differs by index and writing. */
  private static byte[] content(long index, int writing, int bytes) {
    byte[] content = new byte[bytes];
    new Random(31 * index + writing).nextBytes(content);
    return content;
  }

  private void append(long from, long to, int bytes) throws IOException {
    List<WalEntry> entries = new ArrayList<>();
    for (long index = from; index <= to; index++) {
      entries.add(new WalEntry(index, index % 10 == 0, content(index, 0, bytes)));
    }
    log.append(entries);
  }

  private void requireEntries(long from, long to, int bytes) throws IOException {
    assertThat(log.first()).isEqualTo(from);
    assertThat(log.last()).isEqualTo(to);
    assertThat(log.read(from - 1)).isNull();
    assertThat(log.read(to + 1)).isNull();
    for (long index = from; index <= to; index++) {
      assertThat(log.read(index)).isEqualTo(content(index, 0, bytes));
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.sorted().toList();
    }
  }

  /** Each of the three has entries in it when the log is closed. */
  private void writeThreeFiles() throws IOException {
    append(1, 9, 3 * MEBIBYTE);
    log.append(List.of(new WalEntry(10, true, content(10, 0, 3 * MEBIBYTE))));
    append(11, 15, 3 * MEBIBYTE);
    close();
    assertThat(files()).hasSize(3);
  }

  @Test
  void newLogIsEmptyAndBeginsWithOne() throws IOException {
    requireEntries(1, 0, 0);
    assertThat(WriteAheadLog.exists(folder)).isTrue();
    assertThat(WriteAheadLog.exists(folder.resolve("none"))).isFalse();
    reopen();
    requireEntries(1, 0, 0);
    append(1, 1, 0);
    requireEntries(1, 1, 0);
  }

  @Test
  void entriesOfAllFilesAreThereAfterAStart() throws IOException {
    writeThreeFiles();
    open();
    assertThat(log.marked()).containsExactly(10L);
    requireEntries(1, 15, 3 * MEBIBYTE);
    append(16, 16, 3 * MEBIBYTE);
    requireEntries(1, 16, 3 * MEBIBYTE);
  }

  @Test
  void filesWithRemovedEntriesOnlyGo() throws IOException {
    writeThreeFiles();
    open();
    log.removeBefore(12);
    requireEntries(12, 15, 3 * MEBIBYTE);
    close();
    assertThat(files()).hasSize(1);
    open();
    requireEntries(11, 15, 3 * MEBIBYTE);
  }

  @Test
  void missingFileIsRefused() throws IOException {
    writeThreeFiles();
    Files.delete(files().get(1));
    assertThatThrownBy(this::open)
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EIO))
        .hasMessageContaining("ends with entry 5")
        .hasMessageContaining("begins with entry 11");
  }

  @Test
  void fileOfAnotherLogIsRefused() throws IOException {
    writeThreeFiles();
    Path other = Files.createDirectory(folder.resolve("other"));
    try (WriteAheadLog stranger = WriteAheadLog.open(other, true)) {
      stranger.restart(16);
      stranger.append(List.of(new WalEntry(16, false, new byte[1])));
    }
    Path file = other.resolve("00000002.wal");
    byte[] bytes = Files.readAllBytes(file);
    ByteBuffer head = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    new FileHead(head.getLong(16), 16, false).put(head);
    Files.write(folder.resolve("00000009.wal"), bytes);
    assertThatThrownBy(this::open).hasMessageContaining("of another log");
  }

  /** Any byte of an entry that others were written after. */
  @ParameterizedTest
  @ValueSource(ints = {FileHead.BYTES, FileHead.BYTES + 9, FileHead.BYTES + 25, 101, 120})
  void damageBeforeTheEndIsRefused(int at) throws IOException {
    append(1, 1, 40);
    append(2, 2, 40);
    close();
    Path file = files().getFirst();
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= 4;
    Files.write(file, bytes);
    assertThatThrownBy(this::open)
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EIO))
        .hasMessageContaining("entry 1 is damaged or missing, but entry 2");
  }

  @Test
  void damageUnderAReaderIsTold() throws IOException {
    append(1, 2, 40);
    try (FileChannel file = FileChannel.open(files().getFirst(), StandardOpenOption.WRITE)) {
      int _ = file.write(ByteBuffer.wrap(new byte[3]), FileHead.BYTES + Records.HEAD_BYTES);
    }
    assertThatThrownBy(() -> log.read(1)).hasMessageContaining("entry 1 at byte 64 is damaged");
    assertThat(log.read(2)).isEqualTo(content(2, 0, 40));
  }

  @Test
  void laterVersionIsRefused() throws IOException {
    append(1, 1, 40);
    close();
    Path file = files().getFirst();
    byte[] bytes = Files.readAllBytes(file);
    bytes[8] = 2;
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, 12);
    crc.update(bytes, 16, 48);
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(12, (int) crc.getValue());
    Files.write(file, bytes);
    assertThatThrownBy(this::open)
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EOPNOTSUPP))
        .hasMessageContaining("version 2, this program reads 1");
  }

  /**
   * A crash during an append: of what was being written, any sectors may be on the disk. What was
   * durable before is there, and of the rest no more than a beginning.
   */
  @Test
  void tornEndIsIgnored() throws IOException {
    Random random = new Random(7);
    for (int round = 0; round < 40; round++) {
      close();
      for (Path file : files()) {
        Files.delete(file);
      }
      open();
      long durable = random.nextInt(4);
      append(1, durable, 300);
      int end = FileHead.BYTES + (int) durable * Records.bytes(300);
      long last = durable + 1 + random.nextInt(6);
      append(durable + 1, last, 300);
      byte[] whole = Arrays.copyOf(Files.readAllBytes(files().getFirst()), 8 << 10);
      close();
      for (int sector = end / 512 * 512; sector < whole.length; sector += 512) {
        if (random.nextBoolean()) {
          Arrays.fill(whole, Math.max(end, sector), sector + 512, (byte) 0);
        }
      }
      writeAsIfOpen(files().getFirst(), whole);
      open();
      long left = log.last();
      assertThat(left).as("round %d", round).isBetween(durable, last);
      if (left > 0) {
        requireEntries(1, left, 300);
      }
      append(left + 1, left + 3, 300);
      reopen();
      requireEntries(1, left + 3, 300);
    }
  }

  /** With the zeros behind it that an open file has. */
  private static void writeAsIfOpen(Path file, byte[] bytes) throws IOException {
    Path _ = Files.write(file, bytes);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      int _ = channel.write(ByteBuffer.wrap(new byte[1]), WalFolder.FILE_BYTES - 1);
    }
  }

  /** A crash may leave such an end; closing in order does not. */
  @Test
  void damagedEndOfALogThatWasClosedIsRefused() throws IOException {
    append(1, 2, 40);
    close();
    Path file = files().getFirst();
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Path _ = Files.write(file, bytes);
    assertThatThrownBy(this::open).hasMessageContaining("entry 2 at byte 136 of 208 is damaged");
    writeAsIfOpen(file, bytes);
    open();
    requireEntries(1, 1, 40);
  }

  @Test
  void fileWithoutAHeadBeforeOthersIsRefused() throws IOException {
    writeThreeFiles();
    writeAsIfOpen(files().getFirst(), new byte[0]);
    assertThatThrownBy(this::open)
        .hasMessageContaining("00000001.wal has no head")
        .hasMessageContaining("00000002.wal follows it");
  }

  @Test
  void onlyFileWithoutAHeadIsRefused() throws IOException {
    append(1, 1, 40);
    close();
    byte[] bytes = Files.readAllBytes(files().getFirst());
    Arrays.fill(bytes, 0, 64, (byte) 0);
    writeAsIfOpen(files().getFirst(), bytes);
    assertThatThrownBy(this::open).hasMessageContaining("00000001.wal has entries, but no head");
  }

  @Test
  void failedAppendIsTheLast() throws IOException {
    append(1, 2, 40);
    assertThatThrownBy(() -> append(4, 4, 40)).hasMessageContaining("entry 4 after entry 2");
    assertThatThrownBy(() -> append(3, 3, 40)).hasMessageContaining("after a failed write");
    requireEntries(1, 2, 40);
  }

  /** Against a plain map, by seed; a start may bring removed beginnings back. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void behavesLikeAMap(long seed) throws IOException {
    Random random = new Random(seed);
    Map<Long, byte[]> entries = new HashMap<>();
    for (int step = 0; step < 150; step++) {
      long first = log.first();
      long last = log.last();
      switch (random.nextInt(12)) {
        case 0 -> {
          reopen();
          assertThat(log.first()).isBetween(1L, first);
          assertThat(log.last()).isEqualTo(last);
        }
        case 1 -> log.removeBefore(first + random.nextInt(8));
        case 2 -> log.removeAfter(Math.max(first - 1, last - random.nextInt(8)));
        case 3 -> log.restart(last + 1 + random.nextInt(3));
        default -> {
          List<WalEntry> more = new ArrayList<>();
          for (long index = last + 1; index <= last + 1 + random.nextInt(4); index++) {
            int bytes = random.nextInt(random.nextInt(5) == 0 ? 4 * MEBIBYTE : 2000);
            byte[] content = content(index, step, bytes);
            byte[] _ = entries.put(index, content);
            more.add(new WalEntry(index, false, content));
          }
          log.append(more);
        }
      }
      assertThat(log.read(log.last() + 1)).isNull();
      for (long index = log.first(); index <= log.last(); index++) {
        assertThat(log.read(index))
            .as("entry %d, step %d", index, step)
            .isEqualTo(entries.get(index));
      }
    }
  }

  /** Written once by version 1; every later version reads it. */
  @Test
  void fileOfVersion1IsRead() throws IOException {
    close();
    try (InputStream golden = WriteAheadLogTest.class.getResourceAsStream("00000001.v1.wal")) {
      long _ =
          Files.copy(
              Objects.requireNonNull(golden),
              folder.resolve("00000001.wal"),
              StandardCopyOption.REPLACE_EXISTING);
    }
    open();
    assertThat(log.marked()).containsExactly(10L);
    requireEntries(7, 12, 13);
  }
}
