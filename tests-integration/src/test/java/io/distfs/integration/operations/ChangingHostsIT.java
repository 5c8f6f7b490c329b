package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.TestHosts.Host;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What happens to the hosts of a cluster over time: new addresses, clones, new keys, bad switches.
 */
final class ChangingHostsIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int SPARE = 3;
  private static final int CLIENT = 4;

  private final TestHosts hosts;
  private final JoinedCluster cluster;

  ChangingHostsIT(@TempDir Path folder) {
    hosts = TestHosts.make(5);
    cluster = new JoinedCluster(folder, hosts);
  }

  @AfterEach
  void end() {
    try (hosts) {
      cluster.close();
    }
  }

  private List<Server> threeServers() {
    Server first = cluster.begin(0);
    List<Server> servers = List.of(first, cluster.join(first, 1), cluster.join(first, 2));
    cluster.awaitWhole(first, 3);
    return servers;
  }

  private void setAddress(int host, String address) {
    hosts
        .host(host)
        .ok("sh", "-ec", "ip address flush dev eth0; ip address add dev eth0 " + address);
  }

  private void awaitListed(Server asked, String address) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(cluster.distfs(asked, "servers"))
                    .containsPattern(Pattern.quote(address + ":7400") + " +alive"));
  }

  @Test
  void ipv6ClientFollowsAServerThatJoinedAndMovedWhileItWasOff() {
    List.of(0, 1, CLIENT).forEach(host -> setAddress(host, "fd77::1" + host + "/64 nodad"));
    Server first = cluster.begin(0);
    Host client = hosts.host(CLIENT);
    Path mount =
        cluster.mountOn(
            first,
            client,
            "--servers",
            "fd77::10",
            "--token-file",
            cluster.token(first, "mount").toString());
    Shell.bash("echo kept > %1$s/file && sync %1$s/file && umount %1$s".formatted(mount));
    cluster.distfs(first, "servers", "pair");
    Server second = cluster.join(first, 1);
    awaitListed(first, "[fd77::11]");

    mount =
        cluster.mountOn(first, client, "--servers", "fd77::11"); // the first server vouches for it
    Shell.ok(List.of("umount", mount.toString()));
    second.process().kill();
    setAddress(1, "fd77::51/64 nodad");
    second.process().start();
    awaitListed(first, "[fd77::51]");
    assertThat(cluster.mountOn(first, client, "--servers", "fd77::11").resolve("file"))
        .hasContent("kept");
  }

  @Test
  @Tag("full")
  void commandsOnAMountOutliveTheOnlyServerThatItNames() {
    Server first = threeServers().getFirst();
    Path mount = cluster.mount(first, CLIENT);
    first.process().stop();

    hosts.host(CLIENT).ok(Checkout.bin("distfs"), "snapshot", "create", mount.toString(), "taken");

    assertThat(mount.resolve(".snapshots/taken")).isDirectory();
  }

  /** The original cannot know at its start that its clone has taken over. */
  @Test
  @Tag("full")
  void originalThatReturnsAfterItsCloneRetires() {
    List<Server> servers = threeServers();
    ServerProcess original = servers.getLast().process();
    original.kill();
    Server clone = cluster.install(SPARE);
    Shell.ok(List.of("cp", "-a", original.data().toString(), clone.process().data().toString()));
    clone.process().start();
    awaitListed(servers.getFirst(), clone.host().address());

    original.start();
    assertThat(original.endsWithin(LIMIT)).isTrue();
    assertThat(original.data().resolve("ended"))
        .content()
        .contains("runs at " + clone.host().address());
    awaitListed(servers.getFirst(), clone.host().address());
  }

  @Test
  @Tag("full")
  void serverWhoseKeyWasRemovedRejoinsUnderItsId() {
    List<Server> servers = threeServers();
    Server third = servers.getLast();
    String row =
        cluster
            .distfs(servers.getFirst(), "keys")
            .lines()
            .filter(line -> line.contains("server 3"))
            .findFirst()
            .orElseThrow();
    cluster.distfs(servers.getFirst(), "keys", "remove", row.strip().split(" ", 2)[0]);
    await()
        .atMost(LIMIT)
        .until(
            () ->
                Files.readString(third.process().log()).contains("run 'distfs-server join' here"));
    assertThat(cluster.status(servers.getFirst())).doesNotContain("127.0.0.1");

    third.process().stop();
    cluster.join(servers.getFirst(), third);
    cluster.awaitWhole(servers.getFirst(), 3);
    assertThat(third.number()).isEqualTo(3);
    assertThat(Shell.ok(JoinedCluster.setup(third, "join", "--no-start")))
        .contains("Server 3 answers at " + third.host().address());
  }

  @Test
  @Tag("full")
  void leaderBehindAPortThatDropsJumboFramesIsReplaced() {
    for (int host = 0; host <= CLIENT; host++) {
      hosts.setPortMtu(host, 9000);
      hosts.host(host).ok("ip", "link", "set", "eth0", "mtu", "9000", "gso_max_segs", "1");
    }
    List<Server> servers = threeServers();
    Path mount = cluster.mount(servers.getFirst(), CLIENT);
    String status = cluster.status(servers.getFirst());
    Server leader =
        servers.stream()
            .filter(server -> status.contains(" at " + server.host().address()))
            .findFirst()
            .orElseThrow();
    hosts.setPortMtu(servers.indexOf(leader), 1500);

    await().atMost(LIMIT).until(() -> Files.readString(leader.process().log()).contains("MTU"));
    Shell.bash(
        "cd %s; head -c 3000 /dev/urandom > small; head -c 8M /dev/urandom > large; sync small large"
            .formatted(mount));
  }
}
