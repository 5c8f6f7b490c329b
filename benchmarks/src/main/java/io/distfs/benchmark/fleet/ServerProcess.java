package io.distfs.benchmark.fleet;

import io.distfs.benchmark.cluster.ServerReadings;
import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A server with the default sizes, in a network namespace that the launcher has bound to a file of
 * the working directory. Confined to one thread.
 */
final class ServerProcess {
  static final List<HostPort> ADDRESSES = HostPort.parseAll("10.99.0.1,10.99.0.2,10.99.0.3");

  private static final Duration COMMAND_MAX = Duration.ofMinutes(3);

  private final Path directory;
  private final int id;
  private final String http;
  private final String secret = UUID.randomUUID().toString();
  private final Process process;

  /** Sets the server up with these arguments of {@code distfs-server}, and starts it. */
  ServerProcess(Path directory, int id, String... setUp) throws IOException, InterruptedException {
    this.directory = directory;
    this.id = id;
    http = ADDRESSES.get(id - 1).host() + ":8400";
    String config = "--config=" + writeConfiguration();
    String _ =
        run(
            "distfs-server",
            Stream.concat(Stream.of(setUp), Stream.of(config, "--no-start"))
                .toArray(String[]::new));
    process = command("distfs-server", config).redirectOutput(log()).start();
  }

  private Path writeConfiguration() throws IOException {
    Path token = Files.writeString(Files.createTempFile(directory, "http", ".token"), secret);
    return Files.writeString(
        directory.resolve("server" + id + ".yaml"),
        """
        data: %s
        capacity: 64GiB
        block-file-size: 256MiB
        http: %s
        http-plain: true
        http-token-file: %s
        """
            .formatted(quoted(directory.resolve("data" + id)), http, quoted(token)));
  }

  private static String quoted(Path path) {
    return "'" + path.toString().replace("'", "''") + "'";
  }

  /** Runs a program on this server's host, and returns its output. */
  String run(String program, String... arguments) throws IOException, InterruptedException {
    Path output = directory.resolve("command.out");
    Process running = command(program, arguments).redirectOutput(output.toFile()).start();
    running.getOutputStream().close();
    if (!running.waitFor(COMMAND_MAX) || running.exitValue() != 0) {
      running.destroy();
      throw new IOException(
          "'%s %s' failed; see server%d.log. %s"
              .formatted(program, arguments[0], id, Files.readString(output)));
    }
    return Files.readString(output).strip();
  }

  private ProcessBuilder command(String program, String... arguments) {
    Path launcher = Path.of(System.getProperty("distfs.root"), "bin", program);
    // Linux shares the CPU between sessions first, so the clients' many threads starve no server.
    List<String> words =
        new ArrayList<>(List.of("setsid", "nsenter", "--net=net" + id, launcher.toString()));
    words.addAll(List.of(arguments));
    return new ProcessBuilder(words).redirectError(log());
  }

  private ProcessBuilder.Redirect log() {
    return ProcessBuilder.Redirect.appendTo(directory.resolve("server" + id + ".log").toFile());
  }

  ServerSample sample(HttpClient client) throws IOException, InterruptedException {
    if (!process.isAlive()) {
      throw new IOException(
          "server %d has exited with status %d".formatted(id, process.exitValue()));
    }
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + http + "/metrics"))
            .header("Authorization", "Bearer " + secret)
            .timeout(COMMAND_MAX)
            .build();
    HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException("server " + id + " sends no metrics: " + response.body());
    }
    return new ServerSample(
        response.body(),
        process.info().totalCpuDuration().orElseThrow(),
        ServerReadings.residentBytes(process.toHandle()));
  }

  void kill() {
    Process _ = process.destroyForcibly().onExit().join();
  }
}
