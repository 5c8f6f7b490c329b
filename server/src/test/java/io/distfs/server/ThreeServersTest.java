package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.VerifyReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three servers in one process over real TCP: blocks on all, state equal on all, any one may go.
 */
class ThreeServersTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  @AutoClose private InProcessCluster cluster;
  private TestClient client;

  @BeforeEach
  void start(@TempDir Path folder) {
    cluster = new InProcessCluster(folder).format(3, 0).startAll();
    client = cluster.newClient();
    client.open();
  }

  private List<VerifyReport> awaitEqualStates() {
    return Awaitility.await()
        .atMost(SOON)
        .ignoreException(FsException.class) // one that has just begun may not be reachable yet
        .until(
            () ->
                cluster.running().keySet().stream()
                    .map(server -> client.verify(cluster.address(server)))
                    .toList(),
            reports ->
                reports.stream().map(VerifyReport::appliedIndex).distinct().count() == 1
                    && reports.stream().map(VerifyReport::stateHash).distinct().count() == 1);
  }

  private static byte[] random(int bytes) {
    byte[] data = new byte[bytes];
    new Random(bytes).nextBytes(data);
    return data;
  }

  private List<ServerId> chainBehind(ServerId first) {
    List<ServerId> chain = new ArrayList<>(cluster.running().keySet());
    chain.remove(first);
    return chain;
  }

  @Test
  void blockLiesOnAllThreeAndIsReadWhenOneIsGone() {
    InodeId inode = client.create("file");
    BlockId block = client.grantBlock();
    byte[] bytes = random(3 << 20);
    ServerId first = new ServerId(2);
    BlockPiece.Reply reply =
        client.writeBlock(block, bytes, cluster.address(first), chainBehind(first));
    assertThat(reply.failed()).isEmpty();
    assertThat(reply.forced()).containsExactly(new ServerId(2), new ServerId(1), new ServerId(3));
    assertThat(client.commit(inode, block, bytes, reply.forced(), 3).errno()).isEqualTo(Errno.OK);
    for (ServerId server : cluster.running().keySet()) {
      assertThat(client.readBlock(cluster.address(server), block, 4096, 10_000))
          .startsWith(Arrays.copyOfRange(bytes, 4096, 14_096));
    }
    cluster.stop(cluster.leader());
    assertThat(client.blocks(inode).getFirst().servers()).hasSize(3);
    ServerId left = cluster.running().firstKey();
    assertThat(client.readBlock(cluster.address(left), block, 0, bytes.length)).isEqualTo(bytes);
  }

  @Test
  void deadServerOfAChainIsNamedAndTheOthersHaveTheBlock() {
    cluster.stop(new ServerId(3));
    client.create("before");
    BlockId block = client.grantBlock();
    List<ServerId> chain = List.of(new ServerId(3));
    BlockPiece.Reply reply =
        client.writeBlock(block, random(100_000), cluster.address(new ServerId(1)), chain);
    assertThat(reply.forced()).containsExactly(new ServerId(1));
    assertThat(reply.failed())
        .extracting(BlockPiece.Failure::server)
        .containsExactly(new ServerId(3));
  }

  @Test
  void copyThatAServerMissedIsMadeWhenItIsBack() {
    ServerId late = new ServerId(3);
    cluster.stop(late);
    InodeId inode = client.create("file");
    BlockId block = client.grantBlock();
    byte[] bytes = random((3 << 20) + 1234);
    BlockPiece.Reply reply =
        client.writeBlock(block, bytes, cluster.address(new ServerId(1)), List.of(new ServerId(2)));
    assertThat(client.commit(inode, block, bytes, reply.forced(), 3).errno()).isEqualTo(Errno.OK);
    Awaitility.await()
        .atMost(SOON)
        .until(() -> repair().map(RepairStatus::withFewerCopies).orElse(0L) == 1);
    cluster.start(late);
    Awaitility.await()
        .atMost(SOON)
        .until(() -> client.blocks(inode).getFirst().servers().contains(late));
    assertThat(client.readBlock(cluster.address(late), block, 0, bytes.length)).isEqualTo(bytes);
    Awaitility.await().atMost(SOON).until(() -> repair().map(RepairStatus::isWhole).orElse(false));
    assertThat(awaitEqualStates()).allMatch(report -> report.problems().isEmpty());
  }

  /** Until no server is left that the cluster began with. */
  @Test
  void everyServerLosesItsDiskAndNothingIsLost() throws IOException {
    Map<InodeId, byte[]> files = new LinkedHashMap<>();
    try (FileWriter writer = new FileWriter(cluster.addresses(), "w")) {
      for (ServerId lost : List.copyOf(cluster.running().keySet())) {
        files.put(client.create("file" + lost), random((1 << 20) + lost.value()));
        files.forEach(
            (inode, bytes) -> {
              if (client.blocks(inode).isEmpty()) {
                write(inode, bytes);
              }
            });
        cluster.stop(lost);
        DirectoryTree.delete(cluster.data(lost));
        writer.awaitMore();
        Formatter.format(cluster.data(lost), cluster.map(), lost);
        cluster.start(lost);
        writer.awaitMore();
        awaitCopiesWithout(lost, files.keySet());
      }
    }
    ClusterMap now = leaderState().map();
    assertThat(now.servers())
        .extracting(ServerInfo::id)
        .containsExactly(new ServerId(4), new ServerId(5), new ServerId(6));
    assertThat(now.servers()).extracting(ServerInfo::address).isEqualTo(cluster.addresses());
    for (ServerId place :
        List.copyOf(cluster.running().keySet())) { // each comes back as who it is now
      cluster.stop(place);
      cluster.start(place);
      cluster.leader();
    }
    files.forEach(
        (inode, bytes) ->
            cluster
                .addresses()
                .forEach(
                    server ->
                        assertThat(
                                client.readBlock(
                                    server,
                                    client.blocks(inode).getFirst().block(),
                                    0,
                                    bytes.length))
                            .isEqualTo(bytes)));
    assertThat(awaitEqualStates()).allMatch(report -> report.problems().isEmpty());
  }

  private void write(InodeId inode, byte[] bytes) {
    BlockId block = client.grantBlock();
    List<ServerId> chain = leaderState().map().servers().stream().map(ServerInfo::id).toList();
    BlockPiece.Reply reply =
        client.writeBlock(
            block, bytes, cluster.addresses().getFirst(), chain.subList(1, chain.size()));
    assertThat(client.commit(inode, block, bytes, reply.forced(), 3).errno()).isEqualTo(Errno.OK);
  }

  /** On all servers there are, when another has the place of the lost one. */
  private void awaitCopiesWithout(ServerId lost, Collection<InodeId> files) {
    Awaitility.await()
        .atMost(SOON)
        .until(
            () -> {
              List<ServerId> now =
                  leaderState().map().servers().stream().map(ServerInfo::id).toList();
              return !now.contains(lost)
                  && files.stream()
                      .map(client::blocks)
                      .allMatch(blocks -> blocks.getFirst().servers().containsAll(now));
            });
  }

  private ClusterState leaderState() {
    return client.cluster(cluster.address(cluster.leader()));
  }

  /** What the leader says of repair. */
  private Optional<RepairStatus> repair() {
    return Optional.ofNullable(leaderState().local().repair());
  }

  @Test
  void statesAreEqualAfterLosingTheLeaderAndItsReturn() {
    for (int i = 0; i < 20; i++) {
      client.writeInline(client.create("a" + i), "content " + i);
    }
    ServerId leader = cluster.leader();
    cluster.stop(leader);
    for (int i = 0; i < 20; i++) {
      client.writeInline(client.create("b" + i), "content " + i);
    }
    cluster.start(leader);
    List<VerifyReport> reports = awaitEqualStates();
    assertThat(reports).hasSize(3).allMatch(report -> report.problems().isEmpty());
    assertThat(reports.get(0).inodes()).isEqualTo(41);
  }

  @Test
  void serverThatFellBehindThePurgedLogCatchesUpBySnapshot() throws IOException {
    ServerId leader = cluster.leader();
    ServerId laggard = chainBehind(leader).get(0);
    client.writeInline(client.create("before"), "before");
    cluster.stop(laggard);
    for (int round = 0; round < 3; round++) {
      // The log is purged up to the snapshot before the last one.
      client.writeInline(client.create("meanwhile" + round), "x".repeat(10_000));
      cluster.server(cluster.leader()).snapshot().join();
    }
    cluster.start(laggard);
    List<VerifyReport> reports = awaitEqualStates();
    assertThat(reports).hasSize(3).allMatch(report -> report.problems().isEmpty());
    assertThat(Files.readString(cluster.data(laggard).resolve("meta").resolve("current")))
        .as("a loaded snapshot is a new generation")
        .contains("generation-000002");
    cluster.stop(laggard);
    cluster.start(laggard);
    assertThat(awaitEqualStates()).isNotEmpty();
  }
}
