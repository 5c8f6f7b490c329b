package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Acknowledged changes of a session that the leader has ended. */
class RescueTest {
  private static final byte[] SMALL = TestClient.random(1, 3000);
  private static final byte[] LARGE = TestClient.random(2, 200_000);
  private static final Credentials WHO = Credentials.ROOT;

  @TempDir private Path rescue;
  private final FakeCluster cluster = new FakeCluster(1);
  private TestClient client;
  private Vfs vfs;
  private InodeId out;
  private boolean closed;

  /** The first rescue directory cannot be created. */
  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
    client = new TestClient(cluster, List.of(Path.of("/dev/null/rescue"), rescue));
    vfs = client.vfs;
    out = vfs.makeNode(InodeId.ROOT, FileName.of("out"), NewMode.of(0040755), 0, WHO).inode();
    put("old", LARGE);
    vfs.syncAll();
  }

  @AfterEach
  void close() {
    drop(Void.class);
    if (!closed) {
      client.close();
    }
  }

  private Vfs.OpenFile create(String name) {
    return vfs.create(out, FileName.of(name), NewMode.of(0644), TestClient.CREATE, WHO);
  }

  private void put(String name, byte[] bytes) {
    Vfs.OpenFile file = create(name);
    client.write(file, 0, bytes);
    vfs.flush(file);
    vfs.release(file);
  }

  private void drop(Class<?>... kinds) {
    cluster.faults =
        message ->
            Stream.of(kinds).anyMatch(kind -> kind.isInstance(message))
                ? FakeCluster.Fault.LOSE_REQUEST
                : FakeCluster.Fault.NONE;
  }

  private void endSession() {
    cluster.forgetSessions();
    drop(Void.class);
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> find("manifest.json").isPresent());
  }

  private Optional<Path> find(String suffix) {
    return below(rescue).filter(path -> path.endsWith(suffix)).findAny();
  }

  /** Unlike {@link Files#walk}, it tolerates a file that is renamed meanwhile. */
  private static Stream<Path> below(Path path) {
    String[] names = path.toFile().list();
    return names == null
        ? Stream.of(path)
        : Stream.of(names).map(path::resolve).flatMap(RescueTest::below);
  }

  private Path saved(String suffix) {
    return find(suffix).orElseThrow();
  }

  @Test
  void contentIsSavedFromEveryStageOfItsWay() throws IOException {
    drop(Command.class);
    put("inline", SMALL);
    put("uploaded", LARGE);
    client.write(create("buffered"), 0, LARGE);
    drop(Command.class, BlockPiece.class);
    put("in flight", LARGE);
    endSession();
    assertThat(saved("complete/out/inline")).hasBinaryContent(SMALL);
    for (String name : List.of("uploaded", "buffered", "in flight")) {
      assertThat(saved("complete/out/" + name)).hasBinaryContent(LARGE);
    }
    assertThat(Files.getPosixFilePermissions(saved("manifest.json").getParent()))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    Awaitility.await()
        .untilAsserted(
            () ->
                assertThat(vfs.unsavedFiles())
                    .contains(
                        "./out/inline: 3000 bytes not saved",
                        "./out/in flight: 200000 bytes not saved")
                    .noneMatch(line -> line.contains(" 0 bytes")));
  }

  @Test
  void closedFileThatFindsNoSpaceIsSaved() {
    drop(BlockPiece.class);
    put("copy", LARGE);
    cluster.blocks.full.add(new ServerId(1));
    drop(Void.class);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> find("manifest.json").isPresent() && !vfs.unsavedFiles().isEmpty());

    assertThat(saved("complete/out/copy")).hasBinaryContent(LARGE);
    assertThat(vfs.unsavedFiles()).contains("./out/copy: 200000 bytes not saved");
  }

  @Test
  void mountWithoutLeasesSavesWhatItGivesUpAtTheDeadline() throws IOException {
    FakeCluster old = new FakeCluster(1);
    HurriedClock clock = new HurriedClock();
    byte[] bytes = TestClient.random(3, Extent.BLOCK_BYTES_MAX + 1000);
    try (TestClient plain =
        TestClient.library(
            old,
            clock,
            ClientSettings.defaults(old.addresses(), "test")
                .withWriteBehind(true)
                .withRescueDirectories(List.of(rescue)))) {
      Vfs.OpenFile file = plain.create("late");
      old.faults =
          message ->
              message instanceof BlockPiece
                  ? FakeCluster.Fault.LOSE_REQUEST
                  : FakeCluster.Fault.NONE;
      plain.write(file, 0, bytes);
      clock.run(20);
      assertThatThrownBy(() -> plain.vfs.flush(file)).isInstanceOf(FsException.class);
      clock.run(1);
      plain.vfs.release(file);
    }

    // The two batches may be reported separately; each file has holes for the other's bytes.
    BitSet found = new BitSet();
    for (Path part : below(rescue).filter(path -> path.endsWith("late")).toList()) {
      found.or(BitSet.valueOf(Files.readAllBytes(part)));
    }
    found.xor(BitSet.valueOf(bytes));
    assertThat(found.cardinality()).isZero();
  }

  @Test
  void overwritesTruncationsAndRenamesAreReplayed() {
    drop(Command.class);
    Vfs.OpenFile file = create("temporary");
    client.write(file, 0, SMALL);
    vfs.flush(file);
    vfs.setAttributes(file.inode(), file, AttributeChange.ofSize(3), WHO);
    vfs.rename(out, FileName.of("temporary"), out, FileName.of("final"), 0, WHO);
    client.write(file, 2, new byte[] {7, 8});
    endSession();
    assertThat(saved("complete/out/final")).hasBinaryContent(new byte[] {SMALL[0], SMALL[1], 7, 8});
    assertThat(saved("manifest.json"))
        .content()
        .isEqualToIgnoringWhitespace(
            """
        {"version": 2, "mount": "test",
         "files": [{"path": "./out/final", "savedAs": "complete/out/final", "size": 4, "unsentBytes": 4,
                    "complete": true, "ranges": [[0, 4]]}],
         "changes": ["creation of ./out/temporary", "attributes of ./out/final",
                     "renaming of ./out/temporary to ./out/final"]}
        """);
  }

  @Test
  void aReplacedFileDoesNotTakeThePathOfItsSuccessor() {
    drop(Command.class);
    put("name", new byte[] {1});
    put("next", new byte[] {2});
    InodeId replaced = vfs.lookup(out, FileName.of("name")).inode();
    vfs.rename(out, FileName.of("next"), out, FileName.of("name"), 0, WHO);
    endSession();

    assertThat(saved("complete/out/name")).hasBinaryContent(new byte[] {2});
    assertThat(below(rescue))
        .anyMatch(path -> path.toString().contains("/unplaced/complete/" + replaced.value() + "-"));
  }

  @Test
  void nextChangeOfEachAffectedInodeFailsWhateverOthersHaveSynced() {
    Vfs.OpenFile journal =
        vfs.open(vfs.lookup(out, FileName.of("old")).inode(), TestClient.APPEND | 1, WHO);
    drop(Command.class);
    client.write(journal, 0, SMALL);
    vfs.flush(journal);
    endSession();
    assertThat(saved("manifest.json"))
        .content()
        .containsIgnoringWhitespaces("\"complete\": false, \"ranges\": [[200000, 3000]]");
    assertThat(saved("partial/out/old")).hasSize(203_000);

    Vfs.OpenFile unrelated = client.create("unrelated");
    TestClient.assertErrno(Errno.EIO, () -> vfs.sync(unrelated, false));
    List<Runnable> calls =
        List.of(
            () -> vfs.syncDirectory(out),
            () -> create("_SUCCESS"),
            () -> client.write(journal, 0, SMALL));
    for (Runnable call : calls) {
      TestClient.assertErrno(Errno.EIO, call::run);
      call.run();
    }
  }

  @Test
  void directoryWithAGapIsNotPublishedByARename() {
    drop(Command.class);
    put("part", SMALL);
    endSession();
    TestClient.assertErrno(
        Errno.EIO,
        () ->
            vfs.rename(
                InodeId.ROOT, FileName.of("out"), InodeId.ROOT, FileName.of("done"), 0, WHO));
  }

  @Test
  void closingWithoutServersSavesWhatIsUnsent() {
    drop(Command.class, BlockPiece.class);
    put("small", SMALL);
    put("large", LARGE);
    vfs.close(Duration.ofMillis(100));
    closed = true;
    assertThat(saved("complete/out/small")).hasBinaryContent(SMALL);
    assertThat(saved("complete/out/large")).hasBinaryContent(LARGE);
  }
}
