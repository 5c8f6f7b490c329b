package io.distfs.benchmark.fleet;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Three servers, set up by {@code init} and {@code join}. Confined to one thread. */
final class JoinedServers implements AutoCloseable {
  /** In the server's namespace. The default would be the cluster of any mount on this machine. */
  private static final String OWN_SERVER = "--servers=127.0.0.1:7400";

  private final List<ServerProcess> running = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder()
          .proxy(HttpClient.Builder.NO_PROXY)
          .version(HttpClient.Version.HTTP_1_1)
          .build();

  /** Returns a token for mounts, once the cluster is healthy. */
  String start(Path directory) throws IOException, InterruptedException {
    ServerProcess first = new ServerProcess(directory, 1, "init");
    running.add(first);
    String _ = first.run("distfs", "status", "--wait", OWN_SERVER);
    Path token =
        Files.writeString(
            Files.createTempFile(directory, "server", ".token"),
            first.run("distfs", "token", "server", OWN_SERVER));
    for (int id = 2; id <= ServerProcess.ADDRESSES.size(); id++) {
      running.add(new ServerProcess(directory, id, "join", "--token-file=" + token));
    }
    String _ = first.run("distfs", "status", "--wait", OWN_SERVER);
    return first.run("distfs", "token", "mount", "--admin", OWN_SERVER);
  }

  /** Of the running servers, in a fixed order. */
  List<ServerSample> sample() throws IOException, InterruptedException {
    List<ServerSample> samples = new ArrayList<>();
    for (ServerProcess server : running) {
      samples.add(server.sample(http));
    }
    return samples;
  }

  /** Kills the leader of these samples, and returns the samples of the others. */
  List<ServerSample> killLeader(List<ServerSample> samples) throws IOException {
    int leader = leaderOf(samples);
    running.remove(leader).kill();
    List<ServerSample> others = new ArrayList<>(samples);
    others.remove(leader);
    return others;
  }

  static int leaderOf(List<ServerSample> samples) throws IOException {
    return IntStream.range(0, samples.size())
        .filter(server -> samples.get(server).isLeader())
        .findAny()
        .orElseThrow(() -> new IOException("the cluster has lost its leader"));
  }

  @Override
  public void close() {
    running.forEach(ServerProcess::kill);
    http.close();
  }
}
