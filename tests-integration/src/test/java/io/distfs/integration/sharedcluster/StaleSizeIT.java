package io.distfs.integration.sharedcluster;

import static io.distfs.integration.syscall.Flags.F_RDLCK;
import static io.distfs.integration.syscall.Flags.F_UNLCK;
import static io.distfs.integration.syscall.Flags.F_WRLCK;
import static io.distfs.integration.syscall.Flags.O_APPEND;
import static io.distfs.integration.syscall.Flags.O_CREAT;
import static io.distfs.integration.syscall.Flags.O_RDONLY;
import static io.distfs.integration.syscall.Flags.O_RDWR;
import static io.distfs.integration.syscall.Flags.O_WRONLY;
import static io.distfs.integration.syscall.Flags.SEEK_CUR;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.TwoMounts;
import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import io.distfs.integration.syscall.Locks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A file stays open on one mount while another changes its size. The tests make raw system calls,
 * because an {@code fstat} would refresh the size that the kernel has cached.
 */
@ParameterizedClass
@ValueSource(strings = {"direct", "jnr"})
final class StaleSizeIT {
  private static final int HEADER_BYTES = 8;
  private static final int RECORD_BYTES = 100;
  private static final int RECORDS = 20;
  private static final int ROTATIONS = 300;
  private static final int LINES_PER_ROTATION_MAX = 5;

  @Parameter String adapter = "";
  private TwoMounts.Seen work;

  /** A call that can extend the file. */
  enum Extension {
    WRITE,
    FALLOCATE
  }

  @BeforeEach
  void makeADirectory(SharedCluster shared) throws IOException {
    work = shared.newDirectory(adapter, adapter);
  }

  @AfterEach
  void closeFiles() {
    Descriptors.closeAll();
  }

  private static int open(Path directory, String name, int flags) {
    return Descriptors.open(directory.resolve(name).toString(), flags | O_CREAT, 0600);
  }

  private List<Integer> openOnBoth(String name, int flags) {
    return List.of(open(work.byOne(), name, flags), open(work.byOther(), name, flags));
  }

  /** The lock is on another file, because locking the table itself would invalidate its pages. */
  @ParameterizedTest
  @EnumSource
  void recordsAddedInTurnUnderALockAreAllKept(Extension extension) throws IOException {
    Files.writeString(work.byOne().resolve("table"), header(0));
    List<Integer> tables = openOnBoth("table", O_RDWR);
    List<Integer> locks = openOnBoth("lock", O_RDWR);
    StringBuilder expected = new StringBuilder(header(RECORDS));

    for (int turn = 0; turn < RECORDS; turn++) {
      String record = "record %2d ".formatted(turn).repeat(RECORD_BYTES / 10);
      expected.append(record);
      Locks.setLockWait(locks.get(turn % 2), F_WRLCK, 0, 0);
      addRecord(tables.get(turn % 2), record, extension);
      Locks.setLock(locks.get(turn % 2), F_UNLCK, 0, 0);
    }

    assertThat(Files.readString(work.byOne().resolve("table")).replace('\0', '_'))
        .isEqualTo(expected.toString());
  }

  /** Writes the whole table back, which stores whatever the mount has read. */
  private static void addRecord(int table, String record, Extension extension) {
    int count = Integer.parseInt(Data.preadText(table, HEADER_BYTES, 0).strip());
    long end = HEADER_BYTES + (long) RECORD_BYTES * count;
    if (extension == Extension.FALLOCATE) {
      Data.fallocate(table, 0, end, RECORD_BYTES);
    }
    Data.pwrite(table, record, end);
    String records = Data.preadText(table, RECORD_BYTES * (count + 1L), HEADER_BYTES);
    Data.pwrite(table, header(count + 1) + records, 0);
    Data.fsync(table);
  }

  private static String header(int count) {
    return "%8d".formatted(count);
  }

  /** The remedy that posix.md gives: sendfile itself sends the daemon no request. */
  @Test
  void sendfileSeesAnotherMountsAppendAfterAStat() {
    int writer = open(work.byOne(), "log", O_WRONLY | O_APPEND);
    Data.write(writer, "first ");
    int reader = open(work.byOther(), "log", O_RDONLY);
    List<Integer> pipe = Descriptors.pipe();
    assertThat(Data.sendfile(pipe.getLast(), reader, 0, 100)).isEqualTo(6);

    Data.write(writer, "second");

    assertThat(Attributes.fstat(reader).size()).isEqualTo(12);
    assertThat(Data.sendfile(pipe.getLast(), reader, 6, 100)).isEqualTo(6);
    assertThat(Data.readText(pipe.getFirst(), 100)).isEqualTo("first second");
  }

  /**
   * A read could not rely on its own refresh of the size, which a recall may overtake. sendfile
   * shows the cached size without such a race.
   */
  @ParameterizedTest
  @EnumSource
  void aChangeWithinTheCachedSizeBringsItUpToDate(Extension call) {
    List<Integer> tables = openOnBoth("table", O_RDWR);
    Data.pwrite(tables.getFirst(), header(0), 0);
    Data.pwrite(tables.getLast(), "record", 10_000);

    switch (call) {
      case WRITE -> Data.pwrite(tables.getFirst(), header(1), 0);
      case FALLOCATE -> Data.fallocate(tables.getFirst(), 0, 0, HEADER_BYTES);
    }

    List<Integer> pipe = Descriptors.pipe();
    assertThat(Data.sendfile(pipe.getLast(), tables.getFirst(), 10_000, 100)).isEqualTo(6);
    assertThat(Data.readText(pipe.getFirst(), 100)).isEqualTo("record");
  }

  /** Here another program's lock would overtake the refresh. */
  @Test
  void aLockBringsTheCachedSizeUpToDate() {
    List<Integer> tables = openOnBoth("table", O_RDWR);
    Data.pwrite(tables.getFirst(), header(0), 0);
    Data.pwrite(tables.getLast(), "record", 10_000);

    Locks.setLockWait(tables.getFirst(), F_RDLCK, 0, 0);

    List<Integer> pipe = Descriptors.pipe();
    assertThat(Data.sendfile(pipe.getLast(), tables.getFirst(), 10_000, 100)).isEqualTo(6);
    assertThat(Data.readText(pipe.getFirst(), 100)).isEqualTo("record");
  }

  /** The remedy that posix.md gives: the kernel computes the offset before its request. */
  @Test
  void offsetAfterAnAppendIncludesAnotherMountsAppendAfterAStat() {
    List<Integer> logs = openOnBoth("log", O_WRONLY | O_APPEND);

    Data.write(logs.getFirst(), "a".repeat(100));
    assertThat(Attributes.fstat(logs.getLast()).size()).isEqualTo(100);
    Data.write(logs.getLast(), "b".repeat(10));

    assertThat(Data.lseek(logs.getLast(), 0, SEEK_CUR)).isEqualTo(110);
  }

  @ParameterizedTest(name = "opened before the first line: {0}")
  @ValueSource(booleans = {true, false})
  void followersPrintNoZerosWhileTheLogIsRotated(boolean openEarly) throws Exception {
    int log = open(work.byOne(), "log", O_WRONLY | O_APPEND);
    if (!openEarly) {
      Data.write(log, "the first line\n");
    }
    try (LogFollowers followers = new LogFollowers(work.byOther().resolve("log"))) {
      for (int rotation = 0; rotation < ROTATIONS; rotation++) {
        for (int line = 0; line <= rotation % LINES_PER_ROTATION_MAX; line++) {
          Data.write(log, "line %d of log %d\n".formatted(line, rotation).repeat(1 + line));
        }
        followers.awaitPoll();
        Data.ftruncate(log, 0);
      }

      String printed = followers.stop();
      assertThat(printed).contains(" of log ");
      assertThat(printed.chars().filter(c -> c == 0).count()).as("zeros printed").isZero();
    }
  }
}
