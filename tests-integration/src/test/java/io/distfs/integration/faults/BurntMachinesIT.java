package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import io.distfs.shared.key.NodeKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers on machines of their own, which burn while somebody writes. */
@Tag("full")
final class BurntMachinesIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int WRITES = 10;

  @TempDir private Path folder;

  @Test
  void everyByteOutlivesAMachineThatBurns() throws Exception {
    burn(1);
  }

  /** One after the other, until none is left that the cluster began on. */
  @Test
  void everyByteOutlivesAllMachinesThatItWasWrittenTo() throws Exception {
    burn(3);
  }

  private void burn(int machines) throws Exception {
    try (TestHosts hosts = TestHosts.make(5);
        JoinedCluster cluster = new JoinedCluster(folder, hosts)) {
      Server first = cluster.begin(0);
      Path local = cluster.mount(first); // before there is another machine
      Deque<Server> servers = new ArrayDeque<>(List.of(first));
      servers.add(cluster.join(first, 1));
      servers.add(cluster.join(first, 2));
      Path mount = cluster.mount(first, 4);
      String localKey = NodeKey.load(cluster.key(first.host())).id().toString();
      assertThat(cluster.distfs(first, "keys", "--json")).contains(localKey);
      Map<Path, Map<String, Integer>> written = new LinkedHashMap<>();
      for (int round = 0; round < machines; round++) {
        cluster.awaitWhole(servers.getFirst(), 3);
        Server lost = servers.remove();
        Path files = Files.createDirectory(mount.resolve("round" + round));
        // The mount beside the first server outlives that, but not its replacement.
        Path through = round == 0 ? local.resolve(files.getFileName()) : files;
        written.put(files, writeWhileItBurns(through, lost));
        if (round == 0) {
          Shell.ok(List.of("umount", local.toString()));
        }
        String place = Integer.toString(lost.number());
        servers.add(cluster.join(servers.getFirst(), (round + 3) % 4, "--replace", place));
      }
      cluster.awaitWhole(servers.getFirst(), 3);
      for (Map.Entry<Path, Map<String, Integer>> files : written.entrySet()) {
        AckedFiles.assertAllThere(files.getKey(), files.getValue());
      }
      assertThat(cluster.distfs(servers.getFirst(), "keys", "--json")).doesNotContain(localKey);
      String verified = cluster.distfs(servers.getFirst(), "verify");
      assertThat(verified.lines().filter(line -> line.contains("clean"))).hasSize(3);
      assertThat(verified).doesNotContain("127.0.0.1");
    }
  }

  private static Map<String, Integer> writeWhileItBurns(Path files, Server burning)
      throws Exception {
    try (AckedFiles writer = new AckedFiles(files)) {
      await().atMost(LIMIT).until(() -> writer.acknowledgedCount() > WRITES);
      burning.process().kill();
      int before = writer.acknowledgedCount();
      await().atMost(LIMIT).until(() -> writer.acknowledgedCount() > before + WRITES);
      return writer.stop();
    }
  }
}
