package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.disk.DiskSetup;
import io.distfs.server.setup.Entry;
import io.distfs.server.setup.Joining;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.OtherUsers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The third of three servers loses its data directory, and keeps its disk. */
class AdoptedDisksTest {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final ServerId LOST = new ServerId(3);
  private static final ServerId HEIR = new ServerId(4);

  @TempDir private Path folder;
  private final List<HostPort> addresses = Stream.generate(FreePort::next).limit(3).toList();
  private final List<ServerAssembly> running = new ArrayList<>();
  private final TestClient client = new TestClient(addresses);
  private final byte[] bytes = new byte[8192];

  @AfterEach
  void stop() {
    client.close();
    InProcessCluster.closeAll(running);
  }

  private void start(Path data, HostPort address, List<Path> disks) {
    LiveSettings live = new LiveSettings(SOON, "", Duration.ZERO, disks);
    ServerSettings settings =
        new ServerSettings(
            data, address, 64 << 20, 16 << 20, StoreSettings.DEFAULT, SOON, OtherUsers.REFUSED);
    running.add(ServerAssembly.start(settings.withLive(() -> live), _ -> {}));
  }

  private void join(Entry entry, String name, HostPort address, List<Path> disks) {
    Path data = folder.resolve(name);
    DiskSetup setup = new DiskSetup(data, disks);
    new Joining(data, address, address, address, null, false, setup.labelledOwner())
        .by(entry, _ -> {});
    assertThat(setup.setAsideFormer()).isEmpty();
    start(data, address, disks);
  }

  private BlockId storeOnLostServer(InodeId file) {
    BlockId block = client.grantBlock();
    await()
        .atMost(SOON)
        .ignoreException(FsException.class)
        .until(
            () -> client.writeBlock(block, bytes, addresses.get(2), List.of()).failed().isEmpty());
    assertThat(client.commit(file, block, bytes, List.of(LOST), 1).errno()).isEqualTo(Errno.OK);
    return block;
  }

  @Test
  void onlyReplicaSurvivesOnTheDiskAndAnUnreferencedOneIsFreed() throws IOException {
    new SplittableRandom(1).nextBytes(bytes);
    HostPort first = addresses.getFirst();
    Path data = folder.resolve("1");
    Formatter.format(data, Formatter.newCluster(List.of(first), 1, Instant.now()), new ServerId(1));
    NodeKey.loadOrMake(data.resolve("key.p12"));
    start(data, first, List.of());
    Administrator admin =
        new Administrator(List.of(data, folder.resolve("2"), folder.resolve("3")));
    Entry entry = Entry.by(admin.token(Token.Role.SERVER, 3600, IssuedToken.ANY_NUMBER));
    List<Path> disks = List.of(Files.createDirectory(folder.resolve("disk")));
    join(entry, "2", addresses.get(1), List.of());
    join(entry, "3", addresses.get(2), disks);
    await().atMost(SOON).until(() -> client.cluster(first).map().servers().size() == 3);
    admin.ask(new AdminRequest.ChangeMembers(new MemberChange.SetCopies(1)));
    client.open();
    InodeId kept = client.create("kept");
    BlockId block = storeOnLostServer(kept);
    InodeId overwritten = client.create("overwritten");
    BlockId freed = storeOnLostServer(overwritten);
    running.removeLast().close();
    BlockId newer = client.grantBlock();
    var _ =
        client.commit(
            overwritten,
            newer,
            bytes,
            client.writeBlock(newer, bytes, first, List.of()).forced(),
            1);
    client.mutate(new Mutation.CloseSession()); // and with it the grants

    assertThatThrownBy(() -> join(entry, "4", addresses.get(2), List.of()))
        .hasMessageContaining("only server 3 has a copy");
    join(entry, "4", addresses.get(2), disks);

    try (TestClient reader = new TestClient(addresses)) {
      reader.open();
      await()
          .atMost(SOON)
          .until(() -> reader.blocks(kept).getFirst().servers().equals(List.of(HEIR)));
      assertThat(reader.readBlock(addresses.get(2), block, 0, bytes.length)).isEqualTo(bytes);
      await()
          .atMost(SOON)
          .untilAsserted(
              () ->
                  assertThatThrownBy(
                          () -> reader.readBlock(addresses.get(2), freed, 0, bytes.length))
                      .hasMessageContaining("is not here"));
    }
  }
}
