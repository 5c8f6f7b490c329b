package io.distfs.integration.nio;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.client.DistfsFilesystem;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.nio.DistfsFileSystemProvider;
import io.distfs.client.vfs.ToolClient;
import io.distfs.integration.harness.EmbeddedSystem;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.ClosedFileSystemException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the default provider cannot show. Two filesystems stand for two machines. */
class ProviderTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir static Path data;
  private static EmbeddedSystem system;
  private static URI uri;
  private static int tests;

  private FileSystem files;
  private FileSystem others;
  private Path here;
  private Path there;

  @BeforeAll
  static void start() {
    system = EmbeddedSystem.start(data);
    uri = URI.create("distfs://" + system.address() + "/");
  }

  @AfterAll
  static void stop() {
    system.close();
  }

  @BeforeEach
  void open() throws IOException {
    files = FileSystems.newFileSystem(uri, Map.of());
    others = FileSystems.newFileSystem(URI.create("distfs://localhost:" + uri.getPort()), Map.of());
    here = Files.createDirectory(files.getPath("/test-" + tests++));
    there = others.getPath(here.toString());
  }

  @AfterEach
  void close() throws IOException {
    try (FileSystem _ = others) {
      files.close();
    }
  }

  @Test
  void aWriteIsVisibleElsewhereWhenItReturns() throws IOException {
    assertThat(Files.exists(there.resolve("f"))).isFalse();
    try (FileChannel writer = FileChannel.open(here.resolve("f"), CREATE, WRITE);
        FileChannel reader = FileChannel.open(there.resolve("f"))) {
      for (int round = 1; round <= 50; round++) {
        int _ = writer.write(ByteBuffer.allocate(4).putInt(0, round), 0);
        ByteBuffer seen = ByteBuffer.allocate(4);
        assertThat(reader.read(seen, 0)).isEqualTo(4);
        assertThat(seen.getInt(0)).isEqualTo(round);
      }
    }
  }

  @Test
  void aPathIsResolvedAnewWhenAnAncestorHasMoved() throws IOException {
    Path file =
        Files.writeString(Files.createDirectories(here.resolve("a/b/c")).resolve("f"), "old");
    assertThat(Files.readString(file)).isEqualTo("old");

    Files.move(there.resolve("a/b"), there.resolve("a/former"));
    assertThat(Files.exists(file)).isFalse();
    Files.writeString(Files.createDirectories(there.resolve("a/b/c")).resolve("f"), "new");
    assertThat(Files.readString(file)).isEqualTo("new");
    Files.move(here.resolve("a"), here.resolve("moved"));
    assertThat(Files.exists(file)).isFalse();
  }

  @Test
  void appendsOfTwoClientsDoNotOverlap() throws IOException {
    try (FileChannel one = FileChannel.open(here.resolve("log"), CREATE, APPEND);
        FileChannel two = FileChannel.open(there.resolve("log"), APPEND)) {
      for (int round = 0; round < 10; round++) {
        long _ = one.write(new ByteBuffer[] {UTF_8.encode("a"), UTF_8.encode("b")});
        int _ = two.write(UTF_8.encode("c"));
      }
    }
    assertThat(Files.readString(here.resolve("log"))).isEqualTo("abc".repeat(10));
  }

  @Test
  void aLockExcludesOtherClientsUntilItIsReleased() throws IOException {
    try (FileChannel one = FileChannel.open(here.resolve("f"), CREATE, READ, WRITE);
        FileChannel two = FileChannel.open(there.resolve("f"), READ, WRITE)) {
      FileLock held = one.lock(0, 10, false);
      FileChannel.open(here.resolve("f"), WRITE).close();
      assertThat(two.tryLock(9, 1, true)).isNull();
      assertThat(two.tryLock(10, 1, false)).isNotNull();
      var granted = new FutureTask<>(() -> two.lock(0, 10, false));
      awaitWaiting(Thread.ofPlatform().start(granted));
      assertThat(held.isValid()).isTrue();
      held.release();
      assertThat(granted).succeedsWithin(PATIENCE).matches(FileLock::isValid);
      assertThat(held.isValid()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWaitForALockEndsByAnInterruptOrAClose(boolean interrupts) throws IOException {
    try (FileChannel one = FileChannel.open(here.resolve("f"), CREATE, WRITE)) {
      FileLock held = one.lock();
      FileChannel two = FileChannel.open(there.resolve("f"), WRITE);
      var wait = new FutureTask<FileLock>(two::lock);
      Thread waiter = Thread.ofPlatform().start(wait);
      awaitWaiting(waiter);
      if (interrupts) {
        waiter.interrupt();
      } else {
        two.close();
      }
      assertThat(wait)
          .failsWithin(PATIENCE)
          .withThrowableOfType(ExecutionException.class)
          .withCauseExactlyInstanceOf(
              interrupts ? FileLockInterruptionException.class : AsynchronousCloseException.class);
      assertThat(two.isOpen()).isFalse();
      held.release();
      assertThat(one.lock().isValid()).isTrue();
    }
  }

  private static void awaitWaiting(Thread thread) {
    await().atMost(PATIENCE).until(() -> thread.getState() == Thread.State.WAITING);
  }

  @Test
  void anInterruptClosesAChannelButNoStream() throws IOException {
    Path file = Files.writeString(here.resolve("f"), "text");
    try (FileChannel channel = FileChannel.open(file)) {
      Thread.currentThread().interrupt();
      try {
        assertThat(Files.readString(Files.writeString(file, "other"))).isEqualTo("other");
        assertThatThrownBy(channel::size).isInstanceOf(ClosedByInterruptException.class);
      } finally {
        assertThat(Thread.interrupted()).isTrue();
      }
      assertThat(channel.isOpen()).isFalse();
    }
  }

  @Test
  void aCopySharesTheBlocksOfItsOriginal() throws IOException {
    byte[] content = new byte[9_000_001];
    new Random(1).nextBytes(content);
    Path copy = Files.copy(Files.write(here.resolve("original"), content), here.resolve("copy"));
    assertThat(Files.readAllBytes(there.resolve("copy"))).isEqualTo(content);
    assertThat(blocksOf(copy)).isNotEmpty().isEqualTo(blocksOf(here.resolve("original")));
  }

  private static Set<BlockId> blocksOf(Path file) {
    try (AdminClient admin = new AdminClient(HostPort.parseAll(system.address()));
        DistfsFilesystem byPath = DistfsFilesystem.open(system.address())) {
      return admin.layout(byPath.attributes(file.toString()).inode()).segments().stream()
          .flatMap(
              segment ->
                  segment instanceof Extent extent ? Stream.of(extent.block()) : Stream.empty())
          .collect(Collectors.toSet());
    }
  }

  @Test
  void transfersWithoutALimitConcatenateFiles() throws IOException {
    try (FileChannel in = FileChannel.open(Files.writeString(here.resolve("in"), "ab"));
        FileChannel out = FileChannel.open(here.resolve("out"), CREATE, WRITE)) {
      assertThat(in.transferTo(0, Long.MAX_VALUE, out)).isEqualTo(2);
      assertThat(in.transferTo(1, Long.MAX_VALUE, out)).isEqualTo(1);
      assertThat(out.transferFrom(in, out.size(), Long.MAX_VALUE)).isEqualTo(2);
      assertThat(in.position()).isEqualTo(2);
    }
    assertThat(Files.readString(there.resolve("out"))).isEqualTo("abbab");
  }

  @Test
  void filesMoveBetweenFilesystemsAndProviders(@TempDir Path local) throws IOException {
    FileTime time = FileTime.fromMillis(1_000_000);
    Path first = Files.setLastModifiedTime(Files.writeString(local.resolve("f"), "text"), time);
    Path second = Files.move(first, here.resolve("f"));
    assertThatThrownBy(() -> Files.move(second, there.resolve("g"), StandardCopyOption.ATOMIC_MOVE))
        .isInstanceOf(AtomicMoveNotSupportedException.class);
    Files.move(second, there.resolve("f"), StandardCopyOption.REPLACE_EXISTING); // the same file
    Files.move(Files.move(second, there.resolve("g")), first);
    assertThat(first).hasContent("text");
    assertThat(Files.getLastModifiedTime(first)).isEqualTo(time);
    assertThat(names(here)).isEmpty();
  }

  @Test
  void temporaryFilesHaveTheModesOfALocalDisk(@TempDir Path local) throws IOException {
    assertThat(modesOfNewFiles(here))
        .startsWith("rw-------", "rwx------")
        .isEqualTo(modesOfNewFiles(local));
  }

  private static List<String> modesOfNewFiles(Path directory) throws IOException {
    var given = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-----"));
    List<String> modes = new ArrayList<>();
    for (Path created :
        List.of(
            Files.createTempFile(directory, null, null),
            Files.createTempDirectory(directory, null),
            Files.createTempFile(directory, null, null, given),
            Files.createTempDirectory(directory, null, given),
            Files.createFile(directory.resolve("123.tmp")),
            Files.createDirectory(directory.resolve("123")))) {
      modes.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(created)));
    }
    return modes;
  }

  @Test
  void theZipFilesystemOfTheJdkWorksOnIt() throws IOException {
    String text = "line\n".repeat(100_000);
    try (FileSystem zip =
        FileSystems.newFileSystem(here.resolve("a.zip"), Map.of("create", "true"))) {
      Files.writeString(Files.createDirectories(zip.getPath("d")).resolve("one"), text);
    }
    try (FileSystem zip = FileSystems.newFileSystem(there.resolve("a.zip"))) {
      Files.writeString(zip.getPath("two"), "added");
    }
    try (FileSystem zip = FileSystems.newFileSystem(here.resolve("a.zip"))) {
      assertThat(Files.readString(zip.getPath("d/one"))).isEqualTo(text);
      assertThat(Files.readString(zip.getPath("two"))).isEqualTo("added");
    }
    assertThat(names(here)).containsExactly("a.zip");
  }

  @Test
  void aLargeDirectoryIsListedWhileItIsEmptied() throws IOException {
    Path first = Files.createFile(here.resolve("0"));
    for (int name = 1; name < 1100; name++) {
      Files.createLink(here.resolve(Integer.toString(name)), first);
    }
    int count = 0;
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(here)) {
      for (Path entry : entries) {
        Files.delete(entry);
        count++;
      }
    }
    assertThat(count).isEqualTo(1100);
  }

  @Test
  void aNameThatIsNotUtf8LeadsToItsFile() throws IOException {
    Files.writeString(Path.of(URI.create(here.toUri() + "/caf%E9")), "Latin-1");
    Files.writeString(here.resolve("caf\u00e9"), "UTF-8");
    try (Stream<Path> entries = Files.list(there)) {
      List<Path> sorted = entries.sorted().toList();
      assertThat(Files.readString(sorted.getFirst())).isEqualTo("UTF-8");
      assertThat(Files.readString(sorted.getLast())).isEqualTo("Latin-1");
    }
  }

  @Test
  void aQuotaIsTheSizeOfTheStoreAndFailsTheWriter() throws IOException {
    try (ToolClient admin =
        ToolClient.connect(HostPort.parseAll(system.address()), "admin", data.resolve("key.p12"))) {
      InodeId directory =
          admin.vfs().lookup(InodeId.ROOT, FileName.of(here.getFileName().toString())).inode();
      Result _ =
          admin
              .metadata()
              .mutate(
                  new Mutation.ChangeSettings(
                      SettingsOwner.of(directory), Map.of(Setting.QUOTA, 1L << 20)));
      await()
          .atMost(PATIENCE)
          .until(
              () ->
                  ((Answer.Usage) admin.metadata().query(new Query.GetUsage(directory)))
                          .inodesToCount()
                      == 0);
    }
    await().atMost(PATIENCE).until(() -> Files.getFileStore(here).getTotalSpace() == 1 << 20);
    await("the quota reaches this client")
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> Files.write(here.resolve("f"), new byte[2 << 20]))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("quota"));
    try (FileChannel channel =
        FileChannel.open(here.resolve("f"), WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
      ByteBuffer buffer = ByteBuffer.allocate(3 << 20);
      assertThatThrownBy(() -> channel.write(buffer)).hasMessageContaining("quota");
      assertThat(channel.position()).as("where a retry would write").isEqualTo(buffer.position());
    }
    assertThat(Files.getFileStore(here)).isEqualTo(Files.getFileStore(here.getRoot()));
  }

  @Test
  void closingTheFilesystemSavesAndClosesItsChannels() throws IOException {
    FileChannel channel = FileChannel.open(here.resolve("f"), CREATE, WRITE);
    int _ = channel.write(UTF_8.encode("unflushed"));
    files.close();
    assertThat(channel.isOpen()).isFalse();
    assertThat(Files.readString(there.resolve("f"))).isEqualTo("unflushed");
    assertThatThrownBy(() -> Files.size(here)).isInstanceOf(ClosedFileSystemException.class);
    assertThatThrownBy(() -> Path.of(uri)).isInstanceOf(FileSystemNotFoundException.class);
  }

  @Test
  void whatItCannotDoIsRefusedByName() throws IOException {
    assertThat(FileSystems.getFileSystem(uri)).isSameAs(files);
    assertThatThrownBy(() -> FileSystems.newFileSystem(uri, Map.of()))
        .isInstanceOf(FileSystemAlreadyExistsException.class);
    assertThatThrownBy(files::newWatchService).isInstanceOf(UnsupportedOperationException.class);
    try (FileChannel channel = FileChannel.open(Files.createFile(here.resolve("f")))) {
      assertThatThrownBy(() -> channel.map(FileChannel.MapMode.READ_ONLY, 0, 0))
          .isInstanceOf(UnsupportedOperationException.class);
    }
    var provider = new DistfsFileSystemProvider();
    assertThatThrownBy(() -> provider.newFileSystem(uri, Map.of("keyfile", "k")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("key-file");
    assertThatThrownBy(() -> provider.newFileSystem(uri, Map.of("token", "secret")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> provider.newFileSystem(URI.create("distfs:///a"), Map.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("distfs://HOST:PORT");
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> directory.relativize(entry).toString()).toList();
    }
  }
}
