package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.transport.FreePort;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four servers in one process, with three replicas and a short {@code heal-after}. */
class FourServersTest {
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final LiveSettings LIVE =
      new LiveSettings(
          Duration.ofSeconds(6), LiveSettings.DEFAULT.domain(), LiveSettings.DEFAULT.scrubPeriod());

  @TempDir private Path folder;
  private final List<HostPort> addresses = Stream.generate(FreePort::next).limit(4).toList();
  private final ClusterMap map = Formatter.newCluster(addresses, 3, Instant.EPOCH);
  private final Map<ServerId, ServerAssembly> running = new TreeMap<>();
  private final TestClient client = new TestClient(addresses);
  private final byte[] bytes = "data".repeat(20_000).getBytes(StandardCharsets.US_ASCII);

  @BeforeEach
  void startAll() {
    map.servers()
        .forEach(
            server -> Formatter.format(folder.resolve(server.id().toString()), map, server.id()));
    IntStream.rangeClosed(1, 4).forEach(this::start);
    await(() -> assertThat(running.values()).anyMatch(ServerAssembly::isReady));
    client.open();
  }

  @AfterEach
  void stopAll() {
    client.close();
    running.values().forEach(ServerAssembly::close);
  }

  @Test
  void deadServerIsHealedLosesItsVoteAndGetsItBack() {
    InodeId file = write(ids(2, 3), ids(1, 2, 3));
    stop(3);
    await(
        () ->
            assertThat(state().local().servers())
                .contains(new ServerStatus(new ServerId(3), ServerStatus.State.OUT, false)));
    await(
        () -> assertThat(client.blocks(file).getFirst().servers()).hasSameElementsAs(ids(1, 2, 4)));

    stop(1);
    client.create("two of four still commit");
    assertThat(
            client.readBlock(
                addresses.get(3), client.blocks(file).getFirst().block(), 0, bytes.length))
        .isEqualTo(bytes);

    start(3);
    await(
        () ->
            assertThat(state().local().servers())
                .contains(new ServerStatus(new ServerId(3), ServerStatus.State.UP, true)));
    await(
        () -> assertThat(client.blocks(file).getFirst().servers()).hasSameElementsAs(ids(2, 3, 4)));
    // Its old replica was queued for deletion; the new one must have come after that.
    assertThat(
            client.readBlock(
                addresses.get(2), client.blocks(file).getFirst().block(), 0, bytes.length))
        .isEqualTo(bytes);
  }

  @Test
  void strayIsReportedAndDeleted() {
    InodeId file = write(ids(2, 3, 4), ids(1, 2, 3));
    stop(4);
    start(4);
    BlockId block = client.blocks(file).getFirst().block();
    await(
        () ->
            assertThatThrownBy(() -> client.readBlock(addresses.get(3), block, 0, 1))
                .hasMessageContaining("ENOENT"));
    await(() -> assertThat(replicas()).isEqualTo(3));
  }

  /** Uploads a block to server 1 and down a chain, and commits it as being on {@code listed}. */
  private InodeId write(List<ServerId> chain, List<ServerId> listed) {
    await(
        () ->
            assertThat(state().reports())
                .hasSize(4)
                .noneMatch(member -> member.report().opening()));
    InodeId file = client.create("file");
    BlockId block = client.grantBlock();
    assertThat(client.writeBlock(block, bytes, addresses.getFirst(), chain).failed()).isEmpty();
    assertThat(client.commit(file, block, bytes, listed, 3).errno()).isEqualTo(Errno.OK);
    return file;
  }

  private void start(int server) {
    ServerSettings settings =
        ServerSettings.of(folder.resolve(Integer.toString(server)), addresses.get(server - 1));
    running.put(new ServerId(server), ServerAssembly.start(settings.withLive(() -> LIVE), _ -> {}));
  }

  private void stop(int server) {
    Objects.requireNonNull(running.remove(new ServerId(server))).close();
  }

  private ClusterState state() {
    return client.cluster(addresses.get(RunningServers.leader(running).value() - 1));
  }

  private long replicas() {
    return state().reports().stream().mapToLong(member -> member.report().blocks()).sum();
  }

  private static List<ServerId> ids(int... numbers) {
    return Arrays.stream(numbers).mapToObj(ServerId::new).toList();
  }

  private static void await(Runnable assertion) {
    Awaitility.await()
        .atMost(SOON)
        .ignoreException(FsException.class)
        .untilAsserted(assertion::run);
  }
}
