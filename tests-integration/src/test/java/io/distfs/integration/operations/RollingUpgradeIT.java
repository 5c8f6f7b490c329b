package io.distfs.integration.operations;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.S3Server;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.TestHosts.Host;
import io.distfs.shared.message.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The procedures of docs/operations/upgrade.md, from the previous release, under writers. */
@Tag("full")
class RollingUpgradeIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int CLIENT_HOST = 4;

  /** The settings under test, each with the class that its files end up in. */
  private static final Map<String, String> CLASSES =
      Map.of("pack=on", "replicas", "class=ec:2+1", "ec:2+1", "class=s3:cold", "s3:cold");

  private final Path directory;
  private final TestHosts hosts = TestHosts.make(5);
  private final JoinedCluster cluster;
  private final List<Server> servers;

  RollingUpgradeIT(@TempDir Path directory) {
    this.directory = directory;
    cluster = new JoinedCluster(directory, hosts);
    servers = List.of(cluster.install(0), cluster.install(1), cluster.install(2));
  }

  @AfterEach
  void stop() {
    try (hosts) {
      cluster.close();
    }
  }

  /** The newcomer begins at that level too, and has only servers of 0.4.0 to catch up with. */
  @Test
  void serverJoinsALastReleaseThatWasCreatedAtLevel6() throws IOException {
    Server first = servers.getFirst();
    servers.subList(0, 2).forEach(server -> server.process().install(ReleasedBuild.V0_4_0::bin));
    Shell.ok(JoinedCluster.setup(first, "init", "--no-start"));
    Path created = first.process().data().resolve("cluster.json");
    Shell.bash("sed -i '/formatVersion/s/17/7/' '%s'".formatted(created));
    first.process().start();
    awaitLevel(FeatureLevel.LEASES);
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .untilAsserted(() -> cluster.distfs(first, "upgrade", "--now"));
    awaitLevel(ReleasedBuild.V0_4_0.level());
    writeArchive(cluster.mount(first, 3));

    servers.subList(1, 3).forEach(server -> cluster.join(first, server));

    Server newcomer = servers.getLast();
    assertThat(newcomer.process().data().resolve("cluster.json")).hasSameTextualContentAs(created);
    cluster.awaitWhole(newcomer, 3);
    first.process().stop();
    compareArchive(cluster.mount(newcomer));
    first.process().start();
    cluster.awaitWhole(newcomer, 3);
    cluster.distfs(newcomer, "verify");
  }

  /** Administrators upgrade a client before its servers, after them, or not at all. */
  @Test
  void mountsOfTheLastReleaseAreTakenOver() throws IOException {
    Server first = startCluster(ReleasedBuild.V0_4_0);
    Path unchanged = cluster.mount(first, 3);
    Path early = cluster.mount(first, CLIENT_HOST);
    Path late = cluster.mount(first, CLIENT_HOST);
    String clientKey = "key=" + cluster.key(hosts.host(CLIENT_HOST));
    List<Path> local = new ArrayList<>();
    for (Server server : servers.subList(0, 2)) {
      local.add(cluster.mount(server));
      // As in a container, with a key that no server has sponsored.
      local.add(
          cluster.mountOn(
              server, server.host(), "--servers", first.host().address(), "-o", clientKey));
    }

    SteadyWriter writer = new SteadyWriter(unchanged, "old");
    try (writer) {
      takeOverUnderLoad(early, unchanged);
      roll(Checkout::bin, List.of(writer));
      upgradeLocalMounts(local, unchanged);
      cluster.distfs(first, "upgrade", "--now");
      awaitLevel(FeatureLevel.HIGHEST);
      takeOverUnderLoad(late, unchanged);
      writer.awaitProgress();
    }

    cluster.distfs(first, "verify");
    for (Path mount : List.of(unchanged, early, late)) {
      writer.verifyThrough(mount);
      assertThat(Files.readAllLines(Path.of(mount + ".log")))
          .filteredOn(line -> line.matches(".* session \\d+ opened"))
          .hasSize(1);
    }
  }

  /** At least two of them are on a follower's machine, and reach the leader with a key. */
  private void upgradeLocalMounts(List<Path> local, Path remote) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> cluster.distfs(servers.getFirst(), "upgrade"))
                    .hasMessageContainingAll(
                        local.stream().map(each -> each + " (").toArray(String[]::new))
                    .hasMessageNotContaining(remote + " ("));
    for (int i = 0; i < local.size(); i++) {
      servers
          .get(i / 2)
          .host()
          .ok(Checkout.bin("distfs-mount"), "--upgrade", local.get(i).toString());
      cluster.trackDaemon(local.get(i));
    }
  }

  /** The script holds open files, mappings and locks, and checks them through the other mount. */
  private void takeOverUnderLoad(Path mount, Path other) throws IOException {
    String output =
        hosts
            .host(CLIENT_HOST)
            .ok(
                "python3",
                Checkout.file("tests-integration/src/test/resources/tools/take_over.py").toString(),
                "upgrade",
                "1",
                Checkout.bin("distfs-mount"),
                mount + ".pid",
                mount.toString(),
                other.toString());
    cluster.trackDaemon(mount);

    assertThat(output).contains("took over from 0.4.0");
    Files.move(mount.resolve("upgrade"), mount.resolve(mount.getFileName()));
  }

  private Server startCluster(ReleasedBuild released) {
    servers.forEach(server -> server.process().install(released::bin));
    Server first = cluster.begin(servers.getFirst());
    servers.subList(1, 3).forEach(server -> cluster.join(first, server));
    cluster.awaitWhole(first, 3);
    return first;
  }

  @Test
  void lastReleaseUpgrades() throws IOException {
    ReleasedBuild released = ReleasedBuild.V0_4_0;
    Server first = startCluster(released);
    Path oldMount = cluster.mount(first, 3);
    writeArchive(oldMount);
    first.process().install(Checkout::bin);
    Path newMount = cluster.mount(first, 4);

    try (SteadyWriter oldWriter = new SteadyWriter(oldMount, "old");
        SteadyWriter newWriter = new SteadyWriter(newMount, "new")) {
      List<SteadyWriter> writers = List.of(oldWriter, newWriter);
      roll(Checkout::bin, writers);
      awaitLevel(released.level());
      copyWithReleasedJar(newMount, "before");
      roll(released::bin, writers);
      roll(Checkout::bin, writers);
      first.process().install(released::bin);
      cluster.awaitWhole(first, 3); // by the released command, which the new level locks out here
      first.process().install(Checkout::bin);
      cluster.distfs(first, "upgrade", "--now");
      awaitLevel(FeatureLevel.HIGHEST);
      copyWithReleasedJar(newMount, "after");
      for (String task : List.of("compact", "scrub", "rebalance", "heal")) {
        cluster.distfs(first, task, "--wait");
        writers.forEach(SteadyWriter::awaitProgress);
      }
      for (SteadyWriter writer : writers) {
        writer.close();
        writer.verifyThrough(oldMount);
        writer.verifyThrough(newMount);
      }
    }
    cluster.distfs(first, "verify");

    first.process().install(released::bin);
    assertCannotRollBack(first);
    try (S3Server store = S3Server.startOn(hosts.host(4), directory.resolve("store"))) {
      migrateArchive(store, newMount);
      first.process().install(released::bin);
      Path uncachedOldMount = cluster.mount(first, 3);
      List<Path> mounts = List.of(uncachedOldMount, oldMount, newMount);
      mounts.forEach(this::compareArchive);
      changeArchive(directory);
      changeArchive(oldMount);
      mounts.forEach(this::compareArchive);
      first.process().install(Checkout::bin);
      cluster.distfs(first, "verify");
    }
  }

  private void copyWithReleasedJar(Path mount, String name) {
    Host client = hosts.host(CLIENT_HOST);
    String source = "archive/pack=on/large";
    client.ok(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-cp",
        ReleasedBuild.V0_4_0.root() + "/target/distfs/lib/*",
        Checkout.file("tests-integration/src/test/resources/tools/ReleasedProgram.java").toString(),
        servers.getFirst().host().address(),
        cluster.key(client).toString(),
        source,
        name);
    assertThat(mount.resolve(name)).hasSameBinaryContentAs(directory.resolve(source));
  }

  /** One directory per setting, with a local copy to compare it with. */
  private void writeArchive(Path mount) {
    Shell.bash(
        """
        cd '%s'
        for setting in %s; do
          mkdir -p archive/$setting
          head -c 60000 /dev/urandom | split -d -b 3000 - archive/$setting/small
          head -c 9000001 /dev/urandom > archive/$setting/large
        done
        cp -r archive '%s'
        """
            .formatted(directory, String.join(" ", CLASSES.keySet()), mount));
  }

  private void migrateArchive(S3Server store, Path mount) throws IOException {
    Server first = servers.getFirst();
    String add =
        "stores add cold --endpoint " + store.access().endpoint() + " " + store.bucketOptions();
    cluster.distfs(first, add.split(" "));
    for (Map.Entry<String, String> setting : CLASSES.entrySet()) {
      Path tree = mount.resolve("archive", setting.getKey());
      cluster.distfs(first, "set", tree.toString(), setting.getKey());
      cluster.distfs(first, "migrate", tree.toString(), "--now", "--wait");
      for (Path file : List.of(tree.resolve("small00"), tree.resolve("large"))) {
        JsonNode info = JSON.readTree(cluster.distfs(first, "info", file.toString(), "--json"));
        assertThat(info.required("inlineBytes").asLong()).as("%s", info).isZero();
        assertThat(info.path("classBytes").path(setting.getValue()).asLong())
            .as("%s", info)
            .isEqualTo(Files.size(file));
      }
    }
  }

  private static void changeArchive(Path parent) {
    Shell.bash(
        """
        for tree in '%s'/archive/*; do
          cd "$tree"
          for file in small00 large; do
            echo changed | dd of=$file bs=1 seek=99 conv=notrunc,fsync status=none
            echo appended >> $file
            cp $file $file.copy
          done
          truncate -s 1000 small01
          mv small02 small03
        done
        """
            .formatted(parent));
  }

  private void compareArchive(Path mount) {
    Shell.bash("diff -r '%s/archive' '%s/archive'".formatted(directory, mount));
  }

  private void assertCannotRollBack(Server first) {
    first.process().stop();
    first.process().start();
    assertThat(first.process().awaitEnd()).as("released server at the new level").isNotZero();
    first.process().install(Checkout::bin);
    first.process().start();
    cluster.awaitWhole(first, 3);
  }

  private void roll(UnaryOperator<String> version, List<SteadyWriter> writers) {
    for (Server server : servers) {
      server.process().stop();
      server.process().install(version);
      server.process().start();
      cluster.awaitWhole(server, 3);
      writers.forEach(SteadyWriter::awaitProgress);
    }
  }

  private void awaitLevel(int level) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(cluster.distfs(servers.getFirst(), "status", "--json"))
                    .containsPattern("\"level\" : " + level + "\\b"));
  }
}
