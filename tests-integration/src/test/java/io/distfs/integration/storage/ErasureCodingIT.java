package io.distfs.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.BitRot;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.message.ServerReport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Erasure-coded data takes less space, and survives what its code promises. */
final class ErasureCodingIT {
  @TempDir private Path folder;

  @Test
  void codedDataIsReadRepairedDrainedAndBroughtBack() throws IOException {
    try (Site site = new Site(folder, 4)) {
      site.run(
          "small d 50 3000; large d/f 16M; large d/odd 1234567; distfs snapshot create d s; distfs clone d e");
      String look = "sums d e d/.snapshots/s";
      String before = site.run(look);
      assertThat(site.run(3, "distfs set . class=ec:4+2"))
          .contains("needs 6 servers in service, and the cluster has 4");
      assertThat(site.run(2, "distfs set . class=ec:1+1")).contains("K from 2 to 16");

      assertThat(site.run("distfs set d class=ec:2+1; distfs migrate --now --wait"))
          .contains("survives one failure");
      assertThat(site.json("info d/f").at("/classBytes/replicas").asLong())
          .as("shared with a warmer clone")
          .isEqualTo(16 * Site.MIB);
      site.run("distfs set . class=ec:2+1; distfs migrate --now --wait");
      JsonNode usage = site.json("status").at("/classes/0");
      awaitSpace(site, usage.path("bytes").asLong() * 155 / 100);
      assertOneRequestReads4KiB(site);

      scrubRestoresAFlippedByte(site);
      site.run("distfs servers drain 4 --wait");
      for (JsonNode segment : site.json("info d/f").path("segments")) {
        assertThat(segment.path("shards").findValuesAsString("server"))
            .containsExactlyInAnyOrder("1", "2", "3");
      }
      site.server(1).kill();
      assertThat(site.runUncached(look)).isEqualTo(before);
      site.server(1).start();

      site.run(
          "distfs set d class=replicas; distfs set . class=inherit; distfs migrate --now --wait");
      assertThat(site.json("status").path("classes")).isEmpty();
      assertThat(site.json("info d/f").at("/segments/0/servers")).hasSize(3);
      assertThat(site.runUncached(look)).isEqualTo(before);
      site.run("distfs snapshot delete d s");
      site.empty();
    }
  }

  /** An election during a move leaves shards, which the servers then sweep. */
  private static void awaitSpace(Site site, long bytesMax) {
    Site.await("at most " + bytesMax + " raw bytes", () -> site.rawUsedBytes() <= bytesMax);
  }

  private static void assertOneRequestReads4KiB(Site site) {
    try (TestMount reader = site.newMount("noatime")) {
      String metrics =
          site.run(
              reader,
              0,
              "dd if=d/f of=/dev/null bs=4k skip=700 count=1 iflag=direct; %s metrics \"$PWD\""
                  .formatted(Checkout.bin("distfs")));
      assertThat(
              metrics
                  .lines()
                  .filter(
                      line -> line.matches("(?i)distfs_rpc_duration_seconds_count.*block_read.*")))
          .singleElement()
          .asString()
          .endsWith(" 1");
    }
    for (ServerProcess server : site.cluster.servers()) {
      assertThat(Site.metrics(server)).containsPattern("gateway_read_bytes_total 0");
    }
  }

  private static void scrubRestoresAFlippedByte(Site site) throws IOException {
    int holder = site.json("info d/f").at("/segments/0/shards/0/server").asInt();
    try (InputStream file = Files.newInputStream(site.mount.path("d/f"))) {
      assertThat(BitRot.behind(site.server(holder).data(), file.readNBytes(32), 100)).isPositive();
    }
    assertThat(site.json("scrub --wait").path("repaired").asInt()).isOne();
  }

  /** Healing takes the vote of the first, so that the other two remain a quorum. */
  @Test
  @Tag("full")
  void twoServersOfFourAreLostOneAfterTheOther() {
    try (Site site = new Site(folder, 4, "heal-after: 10s")) {
      String before = site.run("large f 256M; sums .");
      site.run("distfs set . class=ec:2+1; distfs migrate --now --wait");
      awaitSpace(site, 256 * Site.MIB * 155 / 100);
      site.server(1).kill();
      Site.await("the loss", () -> site.healthCodes().contains("SERVER_DOWN"));
      site.run("distfs heal --wait");
      site.server(2).kill();
      assertThat(site.runUncached("sums .")).isEqualTo(before);

      site.run("large new 2M; distfs set . class-after=1s");
      Site.await("the stall", () -> site.healthCodes().contains("CLASS_STALLED"));
    }
  }

  @Test
  @Tag("full")
  void threePlusTwoSurvivesTwoServersAndNamesWhatThreeDamagedShardsLose() {
    try (Site site = new Site(folder, 5)) {
      String before = site.run("large f 256M; sums .");
      site.run("distfs set . class=ec:3+2; distfs migrate --now --wait");
      awaitSpace(site, 256 * Site.MIB * 170 / 100);
      assertThat(site.run(1, "distfs servers drain 5")).contains("cannot hold the 5 shards");
      Stream.of(1, 2).map(site::server).forEach(ServerProcess::kill);
      assertThat(site.runUncached("sums .")).isEqualTo(before);
      Stream.of(1, 2).map(site::server).forEach(ServerProcess::start);

      site.run("distfs status --wait");
      long shards = site.total(ServerReport::blocks);
      site.cluster.servers().forEach(server -> BitRot.scatter(server, 0));
      assertThat(site.run(1, "distfs scrub --wait")).contains("/f");
      Site.await("the loss", () -> site.healthCodes().contains("BLOCKS_LOST"));
      assertThat(site.runUncached("! cat f > /dev/null")).contains("Input/output error");
      assertThat(site.total(ServerReport::blocks)).isEqualTo(shards);
    }
  }
}
