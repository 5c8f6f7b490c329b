package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.TestHosts.Host;
import io.distfs.shared.cluster.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Machines become servers of one cluster by {@code distfs-server join}. */
final class JoinIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String HERE = "127.0.0.1:7400";

  @TempDir private Path folder;
  private final TestHosts hosts = TestHosts.make(3);
  private final List<ServerProcess> servers = new ArrayList<>();

  @BeforeEach
  void begin() {
    for (int i = 0; i < 3; i++) {
      servers.add(
          new ServerProcess(
              folder.resolve("server" + i),
              new HostPort("0.0.0.0", HostPort.DEFAULT_PORT),
              "1GiB",
              hosts.host(i).command(List.of())));
    }
    hosts.host(0).ok(words(0, "init"));
    servers.getFirst().start();
  }

  @AfterEach
  void end() {
    servers.stream().filter(ServerProcess::isStarted).forEach(ServerProcess::kill);
    hosts.close();
  }

  private String[] words(int server, String command, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of(
                Checkout.bin("distfs-server"),
                command,
                "--no-start",
                "--config",
                servers.get(server).config().toString()));
    words.addAll(List.of(more));
    return words.toArray(String[]::new);
  }

  private Shell.Output join(int server, Path token, String... more) {
    List<String> words = new ArrayList<>(List.of(words(server, "join", more)));
    words.addAll(List.of("--token-file", token.toString()));
    return Shell.run(LIMIT, hosts.host(server).command(words));
  }

  /** As soon as there is a leader to make it. */
  private Path token(String role) throws Exception {
    List<String> command =
        hosts.host(0).command(List.of(Checkout.bin("distfs"), "token", role, "--servers", HERE));
    Shell.Output made =
        await()
            .atMost(LIMIT)
            .until(() -> Shell.run(LIMIT, command), output -> output.status() == 0);
    return Files.writeString(folder.resolve("token-" + role), made.text());
  }

  @Test
  void machinesBecomeServersByAToken() throws Exception {
    Path token = token("server");
    assertThat(join(1, token("mount")).text()).contains("'distfs token server' creates one");
    for (int i = 1; i < 3; i++) {
      Host host = hosts.host(i);
      for (int again = 0; again < 2; again++) {
        Shell.Output output = join(i, token);
        assertThat(output.status()).as(output.text()).isZero();
        assertThat(output.text()).contains(host.address() + ":7400");
      }
      servers.get(i).start();
    }
    // It ends with 1 while a server that was just taken in has not reported as a member.
    List<String> status =
        hosts
            .host(0)
            .command(List.of(Checkout.bin("distfs"), "status", "--json", "--servers", HERE));
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(Shell.run(LIMIT, status).text())
                    .contains("\"replicas\" : 3,", "\"healthy\" : true"));
    servers.forEach(ServerProcess::stop);
  }
}
