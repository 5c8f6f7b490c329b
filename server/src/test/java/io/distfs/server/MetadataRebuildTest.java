package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.assembly.SupervisedServer;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.HealthCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers whose metadata is damaged or outdated rebuild it, and keep their IDs and blocks. */
class MetadataRebuildTest {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final ServerId FIRST = new ServerId(1);
  private static final ServerId SECOND = new ServerId(2);
  private static final ServerId THIRD = new ServerId(3);
  private static final int FILES = 20;

  /** The log keeps an unused file of this size ready. */
  private static final int SPARE_LOG_BYTES = 16 << 20;

  private static final ServerParts SOON_NOTED =
      new ServerParts() {
        @Override
        public Duration logNotes(Duration usual) {
          return Duration.ofMillis(100);
        }
      };

  @TempDir private Path folder;

  private final List<HostPort> addresses = new ArrayList<>();
  private final Map<ServerId, SupervisedServer> running = new TreeMap<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final List<InodeId> files = new ArrayList<>();
  private ServerParts parts = ServerParts.USUAL;

  @SuppressWarnings("NullAway.Init") // Set by each test.
  private TestClient client;

  @AfterEach
  void stopAll() {
    client.close();
    running.values().forEach(SupervisedServer::close);
  }

  /** With small files in tables and blob files, a snapshot of them, and later entries. */
  private void startCluster(int servers) {
    Stream.generate(FreePort::next).limit(servers).forEach(addresses::add);
    ClusterMap map = Formatter.newCluster(addresses, 0, Instant.EPOCH);
    for (ServerInfo server : map.servers()) {
      Formatter.format(data(server.id()), map, server.id());
      start(server.id());
    }
    client = new TestClient(addresses);
    client.open();
    Random random = new Random(servers);
    for (int n = 0; n < FILES; n++) {
      byte[] content = new byte[2000];
      random.nextBytes(content);
      files.add(client.create("file" + n));
      client.writeInline(files.getLast(), HexFormat.of().formatHex(content));
    }
    awaitEqualStates();
    running.keySet().forEach(id -> server(id).snapshot().join());
    write(3);
  }

  private void write(int entries) {
    for (int n = 0; n < entries; n++) {
      client.create("entry" + UUID.randomUUID());
    }
  }

  private Path data(ServerId server) {
    return folder.resolve(server.toString());
  }

  private HostPort address(ServerId server) {
    return addresses.get(server.value() - 1);
  }

  private void start(ServerId server) {
    ServerSettings settings = ServerSettings.of(data(server), address(server));
    running.put(server, SupervisedServer.start(settings, parts, failure::complete));
  }

  private void stop(ServerId server) {
    Objects.requireNonNull(running.remove(server)).close();
  }

  private @Nullable ServerAssembly current(ServerId server) {
    return Objects.requireNonNull(running.get(server)).running();
  }

  private ServerAssembly server(ServerId server) {
    return Objects.requireNonNull(current(server));
  }

  private ServerId leader() {
    return Polling.untilPresent(
        Duration.ofSeconds(30),
        () -> running.keySet().stream().filter(id -> server(id).isReady()).findFirst());
  }

  private void awaitEqualStates() {
    await()
        .atMost(SOON)
        .ignoreException(FsException.class)
        .until(
            () -> running.keySet().stream().map(id -> client.verify(address(id))).toList(),
            reports ->
                reports.stream().allMatch(report -> report.problems().isEmpty())
                    && reports.stream().map(VerifyReport::appliedIndex).distinct().count() == 1
                    && reports.stream().map(VerifyReport::stateHash).distinct().count() == 1);
    assertThat(failure).isNotDone();
  }

  /** The largest file below a directory of the data directory whose name matches. */
  private Path file(ServerId server, String directory, String name) throws IOException {
    try (Stream<Path> paths = Files.walk(data(server).resolve(directory))) {
      return paths
          .filter(path -> path.getFileName().toString().matches(name))
          .filter(path -> path.toFile().length() < SPARE_LOG_BYTES)
          .max(Comparator.comparingLong(path -> path.toFile().length()))
          .orElseThrow();
    }
  }

  /** Inverts some bytes, early in the file: its first record, or its list of members. */
  private static void rot(Path file) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      long from = Math.min(bytes.length() / 4, 70);
      for (long at = from; at < from + 8; at++) {
        bytes.seek(at);
        int old = bytes.read();
        bytes.seek(at);
        bytes.write(~old);
      }
    }
  }

  @Test
  void leaderThatMeetsDamageHandsOverAndRebuildsWhileEveryReadSucceeds() throws IOException {
    startCluster(3);
    byte[] bytes = new byte[100_000];
    InodeId large = client.create("large");
    BlockId block = client.grantBlock();
    List<ServerId> forced =
        client.writeBlock(block, bytes, address(FIRST), List.of(SECOND, THIRD)).forced();
    assertThat(client.commit(large, block, bytes, forced, 3).errno()).isEqualTo(Errno.OK);
    ServerId leader = leader();
    ServerAssembly damaged = server(leader);
    rot(file(leader, "meta", ".*[.]blob"));

    for (InodeId file : files) {
      assertThat(client.query(new Query.GetFileMap(file, 0, Long.MAX_VALUE)))
          .isInstanceOf(Answer.Map.class);
    }

    await().atMost(SOON).until(() -> current(leader) != null && current(leader) != damaged);
    write(1);
    awaitEqualStates();
    server(leader).blocksOpened().join();
    assertThat(server(leader).self().id()).isEqualTo(leader);
    assertThat(client.readBlock(address(leader), block, 0, bytes.length)).isEqualTo(bytes);
  }

  @Test
  void serverThatCannotStartIsRebuiltWhicheverFileIsDamaged() throws IOException {
    startCluster(3);
    for (String name :
        List.of(
            "meta MANIFEST-.*",
            "meta current",
            "raft .*[.]wal",
            "raft raft_meta",
            "raft __raft_snapshot_meta")) {
      write(3);
      awaitEqualStates();
      stop(THIRD);
      rot(file(THIRD, name.substring(0, 4), name.substring(5)));
      write(3); // the leader's next entry for it then lies before the snapshot it gets

      start(THIRD);

      assertThat(current(THIRD)).as(name).isNull();
      await(name).atMost(SOON).until(() -> current(THIRD) != null);
    }
    stop(FIRST); // it votes and stores entries again
    write(1);
    awaitEqualStates();
  }

  @Test
  void olderCopyIsRebuilt() throws IOException {
    parts = SOON_NOTED;
    startCluster(3);
    stop(THIRD);
    Path image = folder.resolve("image");
    FoldersThatMustNotVoteTest.copy(data(THIRD), image);
    start(THIRD);
    long before = knownLogEnd(THIRD);
    await().atMost(SOON).until(() -> knownLogEnd(THIRD) > before + 20);
    stop(THIRD);
    DirectoryTree.delete(data(THIRD));
    Files.move(image, data(THIRD));

    start(THIRD);

    write(1);
    awaitEqualStates();
    assertThat(DataFolder.isEnded(data(THIRD))).isFalse();
  }

  private long knownLogEnd(ServerId server) {
    write(1);
    try (NettyRpcClient rpc =
        new NettyRpcClient(DataFolder.identity(data(server)), ServerTrust.own())) {
      return Objects.requireNonNull(rpc.greet(address(FIRST)).join().introduction()).logEndThere();
    }
  }

  @Test
  void lostLogWaitsForAQuorumOfTheOthersButADamagedStateDoesNot() throws IOException {
    startCluster(3);
    stop(FIRST);
    write(1);
    stop(THIRD);
    rot(file(THIRD, "meta", "MANIFEST-.*"));
    start(THIRD);
    await().atMost(SOON).until(() -> current(THIRD) != null);
    write(1);
    awaitEqualStates();

    stop(THIRD);
    Files.delete(file(THIRD, "raft", "raft_meta"));
    start(THIRD);
    await().during(Duration.ofSeconds(8)).atMost(SOON).until(() -> current(THIRD) == null);
    start(FIRST);

    await().atMost(SOON).until(() -> current(THIRD) != null);
    awaitEqualStates();
  }

  @Test
  void scrubFindsDamageThatNoRequestMeetsAndADamagedSnapshotIsReplacedLocally() throws IOException {
    startCluster(3);
    ServerId leader = leader();
    ServerId follower = leader.equals(THIRD) ? SECOND : THIRD;
    ServerAssembly intact = server(leader);
    ServerAssembly damaged = server(follower);
    Path manifest = file(leader, "raft", "MANIFEST-.*");
    Files.delete(manifest);
    rot(file(follower, "meta", ".*[.]sst"));

    scrub(leader);
    scrub(follower);

    await().atMost(SOON).until(() -> !Files.exists(manifest.getParent()));
    await().atMost(SOON).until(() -> current(follower) != null && current(follower) != damaged);
    awaitEqualStates();
    assertThat(current(leader)).isSameAs(intact);
  }

  private List<String> healthCodes() {
    return HealthCodec.REPORT
        .decode(client.callLeader(MessageKind.HEALTH, ByteBuffer.allocate(0)))
        .checks()
        .stream()
        .map(HealthCheck::code)
        .toList();
  }

  private ScrubReport scrub(ServerId server) {
    RpcClient.Outgoing request =
        RpcClient.Outgoing.of(MaintenanceCodec.SCRUB.encode(new ScrubRequest(1, 0)));
    return MaintenanceCodec.SCRUB_REPORT.decode(
        client.call(address(server), Lane.CONTROL, MessageKind.SCRUB, request).header());
  }

  @Test
  void serverWithADamagedLogRunsOnWhileTheOthersNeedItsVote() throws IOException {
    startCluster(2);
    ServerAssembly damaged = server(SECOND);
    rot(data(SECOND).resolve("raft/wal/00000001.wal"));

    ScrubReport report = await().atMost(SOON).until(() -> scrub(SECOND), ScrubReport::finished);

    assertThat(report.failure()).contains("of the Raft log");
    await().during(Duration.ofSeconds(4)).atMost(SOON).until(() -> current(SECOND) == damaged);
    write(1);
  }

  /** The first step of "Damaged metadata" in recovery.md. */
  @Test
  void onlyServerRegeneratesItsStateFromSnapshotAndLog() throws IOException {
    startCluster(1);
    // A leader also commits by itself, so states are comparable only as of a marked entry.
    long mark = client.mark();
    VerifyReport before = client.verifyAt(address(FIRST), mark);
    stop(FIRST);
    Files.move(
        Objects.requireNonNull(file(FIRST, "meta", "CURRENT").getParent()),
        folder.resolve("damaged"));

    start(FIRST);

    leader();
    assertThat(client.verifyAt(address(FIRST), mark).stateHash()).isEqualTo(before.stateHash());
  }

  @Test
  void onlyServerKeepsServingWhatItCanAndNamesTheProcedure() throws IOException {
    startCluster(1);
    ServerAssembly only = server(FIRST);
    rot(file(FIRST, "meta", ".*[.]blob"));

    assertThatThrownBy(() -> client.verify(address(FIRST))).hasMessageContaining("EIO");
    await().atMost(SOON).until(() -> healthCodes().contains(HealthCode.METADATA_DAMAGED.name()));
    write(1);
    assertThat(current(FIRST)).isSameAs(only);

    stop(FIRST);
    rot(file(FIRST, "raft", ".*[.]wal"));
    assertThatThrownBy(() -> start(FIRST))
        .hasMessageContaining(".wal")
        .hasMessageContaining("see 'Damaged metadata' in docs/operations/recovery.md");
  }
}
