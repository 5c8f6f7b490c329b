package io.distfs.integration.operations;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.machine.Machine;
import io.distfs.integration.harness.LocalServers;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerParts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The history of events on running servers. */
final class EventsIT {

  @Test
  void historySurvivesAFailoverALostQuorumAndARestartOfAllServers(@TempDir Path folder)
      throws IOException {
    try (LocalServers cluster =
        new LocalServers(folder, 3, 3, _ -> LiveSettings.DEFAULT, _ -> ServerParts.USUAL)
            .startAll()) {
      int first = cluster.leader();
      awaitEverywhere(cluster, "elected " + first);
      cluster.stop(first);
      int second = cluster.leader();
      awaitEverywhere(cluster, "elected " + first, "elected " + second, "down " + first);
      cluster.stop(6 - first - second);
      String[] outage = {
        "elected " + first, "elected " + second, "down " + first, "leaderless " + second
      };
      awaitEverywhere(cluster, outage);
      assertThat(cluster.distfs("events", "--last", "1").text().lines().skip(1))
          .singleElement()
          .asString()
          .contains(
              "leaderless",
              "no response from",
              "server " + first + " at",
              "host " + Machine.hostName());

      cluster.stop(second);
      cluster.startAll();

      awaitEverywhere(
          cluster,
          Stream.concat(Stream.of(outage), Stream.of("up " + first)).toArray(String[]::new));
      assertThat(events(cluster.distfs("events", "--json").text()))
          .containsOnlyOnce("down " + first);
      assertThat(cluster.distfs("events", "--last", "0").status()).isEqualTo(2);
    }
  }

  private static void awaitEverywhere(LocalServers cluster, String... expected) {
    await()
        .atMost(Duration.ofSeconds(40))
        .untilAsserted(
            () -> {
              for (int id : cluster.running().keySet()) {
                assertThat(events(cluster.get(id, "/api/v1/events"))).containsSubsequence(expected);
              }
              assertThat(events(cluster.distfs("events", "--json").text()))
                  .containsSubsequence(expected);
            });
  }

  private static List<String> events(String json) throws IOException {
    return Stream.of(JSON.readValue(json, JsonNode[].class))
        .map(event -> event.path("kind").asString() + " " + event.path("server"))
        .toList();
  }
}
