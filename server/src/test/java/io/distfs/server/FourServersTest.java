package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.assembly.LiveSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerStatus;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four servers in one process, with three replicas and a short {@code heal-after}. In real time,
 * because the votes have to move in JRaft.
 */
class FourServersTest {
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final LiveSettings LIVE =
      new LiveSettings(
          Duration.ofSeconds(6), LiveSettings.DEFAULT.domain(), LiveSettings.DEFAULT.scrubPeriod());

  @AutoClose private InProcessCluster cluster;
  private TestClient client;
  private final byte[] bytes = "data".repeat(20_000).getBytes(StandardCharsets.US_ASCII);

  @BeforeEach
  void startAll(@TempDir Path folder) {
    cluster = new InProcessCluster(folder).live(_ -> LIVE).patience(SOON).format(4, 3).startAll();
    client = cluster.newClient();
    client.open();
  }

  @Test
  void deadServerIsHealedLosesItsVoteAndGetsItBack() {
    InodeId file = write(ids(2, 3), ids(1, 2, 3));
    cluster.stop(new ServerId(3));
    await(
        () ->
            assertThat(state().local().servers())
                .contains(new ServerStatus(new ServerId(3), ServerStatus.State.OUT, false)));
    await(
        () -> assertThat(client.blocks(file).getFirst().servers()).hasSameElementsAs(ids(1, 2, 4)));

    cluster.stop(new ServerId(1));
    client.create("two of four still commit");
    assertThat(
            client.readBlock(
                cluster.addresses().get(3),
                client.blocks(file).getFirst().block(),
                0,
                bytes.length))
        .isEqualTo(bytes);

    cluster.start(new ServerId(3));
    await(
        () ->
            assertThat(state().local().servers())
                .contains(new ServerStatus(new ServerId(3), ServerStatus.State.UP, true)));
    await(
        () -> assertThat(client.blocks(file).getFirst().servers()).hasSameElementsAs(ids(2, 3, 4)));
    // Its old replica was queued for deletion; the new one must have come after that.
    assertThat(
            client.readBlock(
                cluster.addresses().get(2),
                client.blocks(file).getFirst().block(),
                0,
                bytes.length))
        .isEqualTo(bytes);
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
    assertThat(client.writeBlock(block, bytes, cluster.addresses().getFirst(), chain).failed())
        .isEmpty();
    assertThat(client.commit(file, block, bytes, listed, 3).errno()).isEqualTo(Errno.OK);
    return file;
  }

  private ClusterState state() {
    return client.cluster(cluster.address(cluster.leader()));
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
