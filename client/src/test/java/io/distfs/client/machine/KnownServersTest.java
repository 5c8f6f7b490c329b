package io.distfs.client.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownServersTest {
  private static final ClusterId ONE = new ClusterId(new UUID(1, 1));
  private static final ClusterId OTHER = new ClusterId(new UUID(2, 2));

  @TempDir private Path folder;

  private KnownServers load() {
    return KnownServers.load(folder.resolve("key-servers.json"));
  }

  private static KeyedServer server(int id, String host) {
    return new KeyedServer(
        new ServerId(id),
        HostPort.parse(host),
        new KeyId(Token.sha256(ByteString.of("key " + id))));
  }

  @Test
  void snapshotFollowsAMachineAndRestoresItWithoutItsFiles() throws IOException {
    Path file = folder.resolve("key.p12");
    Machine machine = new Machine(file, List.of(), "root");
    List<MachineSnapshot> snapshots = new ArrayList<>();
    MachineSnapshot.onChange(machine, () -> snapshots.add(MachineSnapshot.of(machine)));
    NodeKey key = machine.key();
    machine.known().learn(ONE, List.of(server(1, "a")));
    assertThat(snapshots).hasSize(2);
    WireWriter out = new WireWriter();
    snapshots.getLast().write(out);
    Files.delete(file);
    Files.writeString(Machine.serversBeside(file), "broken");

    Machine restored =
        MachineSnapshot.read(new WireReader("snapshot", out.toBuffer()))
            .restore(file, List.of(), "root");

    assertThat(restored.tls()).isNotNull();
    assertThat(restored.key()).isEqualTo(key);
    assertThat(restored.known().isServer(server(1, "a").key())).isTrue();
  }

  @Test
  void formerAddressesAndNamesLeadToTheCurrentServers() {
    load().learn(ONE, List.of(server(1, "a")));
    load().follow(ONE, List.of(server(1, "a"), server(2, "b")), HostPort.parseAll("storage"));
    load().follow(ONE, List.of(server(3, "c")));
    for (String old : List.of("a", "b", "storage")) {
      assertThat(load().addressesFor(HostPort.parseAll(old))).isEqualTo(HostPort.parseAll("c"));
    }
    assertThat(load().addressesFor(HostPort.parseAll("unrelated"))).isEmpty();
    assertThat(load().isServer(server(1, "a").key())).isFalse();
  }

  @Test
  void addressThatAnotherClusterTakesOverLeadsThereOnly() {
    KnownServers earlier = load();
    load().learn(ONE, List.of(server(1, "a"), server(2, "b")));
    earlier.learn(OTHER, List.of(server(8, "a"), server(9, "z")));
    assertThat(load().addressesFor(HostPort.parseAll("a"))).isEqualTo(HostPort.parseAll("a,z"));
    assertThat(load().addressesFor(HostPort.parseAll("a,b"))).as("ambiguous").isEmpty();
    assertThat(load().isServer(server(1, "a").key())).isTrue();
  }

  @Test
  void recoveredClusterIsFollowedAndAnUnrelatedOneIsNot() {
    load().learn(ONE, List.of(server(1, "a"), server(2, "b")));
    load().follow(OTHER, List.of(server(9, "z")));
    assertThat(load().addresses()).containsExactly(HostPort.parseAll("a,b"));
    load().follow(OTHER, List.of(server(1, "a"), server(4, "d")));
    assertThat(load().addresses()).containsExactly(HostPort.parseAll("a,d"));
  }

  @Test
  void mountsThatLearnAtOnceKeepEachOthersServers()
      throws InterruptedException, ExecutionException {
    int mounts = 8;
    CyclicBarrier start = new CyclicBarrier(mounts);
    List<Future<?>> updates = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(mounts)) {
      for (int id = 1; id <= mounts; id++) {
        KnownServers known = load();
        ClusterId cluster = new ClusterId(new UUID(id, id));
        List<KeyedServer> servers = List.of(server(id, "host" + id));
        updates.add(
            threads.submit(
                () -> {
                  start.await();
                  known.learn(cluster, servers);
                  return known;
                }));
      }
    }
    for (Future<?> update : updates) {
      update.get();
    }
    assertThat(load().addresses()).hasSize(mounts);
  }

  @Test
  void serversThatCannotBeSavedAreKnownAllTheSame() {
    KnownServers known = KnownServers.load(folder.resolve("missing/key-servers.json"));
    assertThatThrownBy(() -> known.learn(ONE, List.of(server(1, "a"))))
        .hasMessageContaining("cannot write");
    assertThat(known.isServer(server(1, "a").key())).isTrue();
  }

  @Test
  void commandsUseTheLearnedAddresses() {
    Path key = folder.resolve("key.p12");
    List<HostPort> old = HostPort.parseAll("203.0.113.1");
    load().learn(ONE, List.of(server(1, "203.0.113.1")));
    load().follow(ONE, List.of(server(2, "203.0.113.2")));

    assertThat(new Machine(key, old, "root").withLearned(old))
        .isEqualTo(HostPort.parseAll("203.0.113.1,203.0.113.2"));
    assertThat(Machine.onlyCluster(key)).isEqualTo(HostPort.parseAll("203.0.113.2"));
    load().learn(OTHER, List.of(server(9, "203.0.113.9")));
    assertThat(Machine.onlyCluster(key)).isEmpty();
  }
}
