package io.distfs.integration.operations;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Requests for the status that begin when the leader hangs, and so span its replacement. */
final class StatusInFailoverIT {

  @TempDir private Path folder;

  @Test
  void countsAndFindingsOfEachResponseAgree()
      throws IOException, InterruptedException, ExecutionException {
    try (TestCluster cluster = TestCluster.start(folder, 3);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      ServerProcess leader = cluster.leader();
      List<Callable<String>> requests = new ArrayList<>();
      requests.add(() -> command(cluster));
      for (ServerProcess server : cluster.servers()) {
        if (!server.equals(leader)) {
          requests.add(() -> page(server));
        }
      }

      Shell.ok(List.of("kill", "-STOP", Long.toString(leader.pid())));
      List<Future<String>> responses = threads.invokeAll(requests);
      leader.kill();

      for (Future<String> response : responses) {
        check(JSON.readTree(response.get()));
      }
    }
  }

  private static String command(TestCluster cluster) {
    List<String> words =
        List.of(Checkout.bin("distfs"), "status", "--json", "--servers", cluster.addresses());
    Shell.Output output = Shell.run(Shell.LIMIT, words);
    assertThat(output.status()).as(output.text()).isEqualTo(1);
    return output.text();
  }

  private static String page(ServerProcess server) {
    int port = HostPort.parse(server.address()).port() + 1000;
    return Shell.run(
            Shell.LIMIT, List.of("curl", "-sS", "http://127.0.0.1:" + port + "/api/v1/status"))
        .text();
  }

  /** On a busy machine the election may outlast a request, so either outcome is right. */
  private static void check(JsonNode status) {
    List<String> codes = status.path("health").findValuesAsString("code");
    int alive = status.path("serversAlive").asInt();
    if (codes.contains("NO_LEADER")) {
      assertThat(alive).as(status.toString()).isBetween(1, 2);
      assertThat(status.path("serversUnknown").asInt()).as(status.toString()).isZero();
    } else {
      assertThat(alive)
          .as(status.toString())
          .isEqualTo(3 - Collections.frequency(codes, "SERVER_DOWN"))
          .isEqualTo(status.path("votersAlive").asInt());
    }
  }
}
