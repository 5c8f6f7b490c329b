package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Folders whose number is somebody else's now, or that have lost what they had promised. */
class FoldersThatMustNotVoteTest {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final ServerId THIRD = new ServerId(3);

  /** What takes ten minutes else. */
  private static final ServerParts NOTES =
      new ServerParts() {
        @Override
        public Duration logNotes(Duration usual) {
          return Duration.ofMillis(100);
        }
      };

  @TempDir private Path folder;
  private final List<HostPort> addresses =
      List.of(FreePort.next(), FreePort.next(), FreePort.next());
  private final ClusterMap map =
      Formatter.newCluster(addresses, 0, Instant.ofEpochSecond(1_700_000_000));
  private final List<ServerAssembly> running = new ArrayList<>();
  private CompletableFuture<Throwable> failure = new CompletableFuture<>();

  @BeforeEach
  void startAll() {
    for (ServerInfo server : map.servers()) {
      Path data = folder.resolve("disk" + server.id());
      Formatter.format(data, map, server.id());
      running.add(start(data, server.id()));
    }
    try (TestClient client = new TestClient(addresses)) {
      client.open();
    }
  }

  @AfterEach
  void stopAll() {
    InProcessCluster.closeAll(running);
  }

  private ServerAssembly start(Path data, ServerId place) {
    HostPort address = addresses.get(place.value() - 1);
    return ServerAssembly.start(ServerSettings.of(data, address), NOTES, failure::complete);
  }

  private void stopThird() {
    running.removeLast().close();
  }

  private void assertEnded(Path data, String why) {
    assertThatThrownBy(() -> start(data, THIRD))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ESTALE))
        .hasMessageContaining(why);
  }

  @Test
  void folderOfAReplacedServerEndsForGood() throws Exception {
    stopThird();
    Path old = folder.resolve("disk3");
    Path anew = folder.resolve("anew");
    Formatter.format(anew, map, THIRD);
    running.add(start(anew, THIRD));
    ServerId newcomer = new ServerId(4);
    try (TestClient client = new TestClient(addresses)) {
      Awaitility.await()
          .atMost(SOON)
          .ignoreException(FsException.class) // it connects anew when the server knows who it is
          .until(() -> client.cluster(addresses.getLast()).map().server(newcomer) != null);
    }
    assertThat(running.getLast().self().id()).isEqualTo(newcomer);
    assertEnded(old, "has been replaced"); // by the one that has its address
    stopThird();
    Files.delete(old.resolve("ended")); // as if it had been away all the time
    failure = new CompletableFuture<>();
    running.add(start(old, THIRD));
    assertThat(failure.get(SOON.toSeconds(), TimeUnit.SECONDS))
        .hasMessageContaining("has been replaced");
    stopThird();
    assertEnded(old, "has been replaced");
  }

  @Test
  void copyBesideItsOriginalEndsForGood() throws IOException {
    stopThird();
    Path original = folder.resolve("disk3");
    Path copy = folder.resolve("copy");
    copy(original, copy);
    running.add(start(original, THIRD));
    assertEnded(copy, "one of them is a copy");
    stopThird();
    assertEnded(copy, "one of them is a copy");
    running.add(start(original, THIRD));
  }

  /** As when a disk's image is restored: it has forgotten what it helped to keep. */
  @Test
  void olderCopyOfAFolderDoesNotVoteUntilItIsRebuilt() throws Exception {
    stopThird();
    Path data = folder.resolve("disk3");
    Path copy = folder.resolve("copy");
    copy(data, copy);
    running.add(start(data, THIRD));
    long before = knownLogEnd();
    Awaitility.await().atMost(SOON).until(() -> knownLogEnd() > before + 10);
    stopThird();

    failure = new CompletableFuture<>();
    running.add(start(copy, THIRD));
    assertThat(failure.get(SOON.toSeconds(), TimeUnit.SECONDS))
        .hasMessageContaining("the data directory is an older copy");
    stopThird();
    assertEnded(copy, "the data directory is an older copy");
    running.add(start(data, THIRD));
    assertThat(running.getLast().self().id()).isEqualTo(THIRD);
  }

  /** What the first server's state says of the third. */
  private long knownLogEnd() {
    try (TestClient client = new TestClient(addresses)) {
      client.open(); // an entry of the log
    }
    try (NettyRpcClient rpc =
        new NettyRpcClient(Identity.server(map.cluster(), THIRD), ServerTrust.own())) {
      Greeting greeting = rpc.greet(addresses.getFirst()).join();
      return Objects.requireNonNull(greeting.introduction()).logEndThere();
    }
  }

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        if (!file.endsWith("admin")) {
          Files.copy(file, to.resolve(from.relativize(file).toString()));
        }
      }
    }
  }

  @Test
  void serverThatHasLostItsMemoryDoesNotStart() throws IOException {
    stopThird();
    Path data = folder.resolve("disk3");
    DirectoryTree.delete(data.resolve("raft"));
    DirectoryTree.delete(data.resolve("meta"));
    DirectoryTree.delete(data.resolve("blocks"));
    Files.deleteIfExists(data.resolve("blocks.txt"));
    assertThatThrownBy(() -> start(data, THIRD)).hasMessageContaining("join --replace 3");
  }
}
