package io.distfs.integration.storage;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.S3Server;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A schedule on servers that were joined on separate hosts, none of which has a mount. */
@Tag("full")
final class ScheduledBackupIT {
  private static final int CLIENT = 3;

  @TempDir private Path folder;

  @Test
  void itGoesOnAfterAFailoverAndNoClientChangesIt() throws IOException {
    try (TestHosts hosts = TestHosts.make(4);
        S3Server s3 =
            S3Server.startOn(hosts.host(CLIENT), Files.createDirectories(folder.resolve("s3")));
        JoinedCluster cluster = new JoinedCluster(folder, hosts)) {
      JoinedCluster.Server first = cluster.begin(0);
      List<JoinedCluster.Server> servers =
          List.of(first, cluster.join(first, 1), cluster.join(first, 2));
      cluster.awaitWhole(first, 3);
      Path mount = cluster.mount(first, CLIENT);
      Shell.bash(
          "cd '%s'; mkdir home; head -c 20M /dev/urandom > home/large; head -c 4M /dev/urandom | split -b 100K - home/; sync ."
              .formatted(mount));
      run(
          cluster,
          first,
          "stores add vault --endpoint " + s3.access().endpoint() + " " + s3.bucketOptions());
      run(cluster, first, "stores key");
      run(cluster, first, "set distfs:/home backup=vault backup-keep=minutely:1");
      String oldest = awaitOnlyBackup(cluster, first, "");

      assertThat(
              Shell.run(
                      Shell.LIMIT,
                      hosts
                          .host(CLIENT)
                          .command(
                              List.of(
                                  Checkout.bin("distfs"), "set", mount + "/home", "backup=off")))
                  .text())
          .contains("only an administrator");
      Shell.bash("cd '%s'; head -c 5M /dev/urandom > home/later; sync .".formatted(mount));
      int leader = JSON.readTree(run(cluster, first, "status --json")).path("leader").asInt();
      servers.stream()
          .filter(server -> server.number() == leader)
          .findAny()
          .orElseThrow()
          .process()
          .kill();
      JoinedCluster.Server survivor =
          servers.stream().filter(server -> server.number() != leader).findAny().orElseThrow();
      String newest =
          awaitOnlyBackup(
              cluster, survivor, run(cluster, survivor, "backup list --store vault") + oldest);

      run(cluster, survivor, "backup restore " + newest + " /back --store vault");
      assertThat(Shell.bash("cd '%s'; diff -r home back".formatted(mount))).isEmpty();
      assertThat(run(cluster, survivor, "get /home backup")).isEqualTo("vault\n");
    }
  }

  private static String run(JoinedCluster cluster, JoinedCluster.Server server, String command) {
    return cluster.distfs(server, command.split(" ", -1));
  }

  /** Waits until the list has one complete backup, which the text does not name. */
  private static String awaitOnlyBackup(
      JoinedCluster cluster, JoinedCluster.Server server, String earlier) {
    return Awaitility.await("a backup")
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(2))
        .until(
            () ->
                JSON.readTree(run(cluster, server, "backup list --store vault --json"))
                    .path("backups"),
            all ->
                all.size() == 1
                    && all.at("/0/complete").asBoolean()
                    && !earlier.contains(all.at("/0/id").asString()))
        .at("/0/id")
        .asString();
  }
}
