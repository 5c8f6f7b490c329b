package io.distfs.csi.server;

import io.distfs.client.machine.Machine;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.command.ServerConfiguration;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up a pod's data directory if it is empty, and runs the server as a child. Used once. */
public final class ServerPod {
  private static final Logger LOG = LoggerFactory.getLogger(ServerPod.class);
  private static final Duration POLL = Duration.ofSeconds(5);

  private final SecretClient secrets;
  private final @Nullable NodeAccess nodes;
  private final Path launcher;
  private final Path config;
  private final int founders;
  private final @Nullable NodeDomain domain;
  private final String pod = Machine.hostName().split("\\.", 2)[0];
  private volatile @Nullable Process child;
  private String lastObstacle = "";

  /**
   * With the path of {@code distfs-server} and its configuration file.
   *
   * @param nodes null if the nodes use the cluster's Secret
   * @param founders how many pods, from the first, must be empty before a filesystem is created
   * @param domain null if the configuration alone decides the failure domain
   */
  public ServerPod(
      SecretClient secrets,
      @Nullable NodeAccess nodes,
      Path launcher,
      Path config,
      int founders,
      @Nullable NodeDomain domain) {
    this.domain = domain;
    this.nodes = nodes;
    this.founders = founders;
    this.secrets = secrets;
    this.launcher = launcher;
    this.config = config;
  }

  /** Returns the exit status of the server, or of the step that failed before it. */
  public int run() throws IOException, InterruptedException {
    ServerSettings settings = ServerConfiguration.settings(config);
    Runtime.getRuntime().addShutdownHook(new Thread(this::stopChild, "distfs-stop"));
    // A formatted server starts without the API server.
    int status = DataFolder.isFormatted(settings.data()) ? 0 : setUp().waitFor();
    if (status != 0) {
      return status;
    }
    if (domain != null) {
      domain.configure();
    }
    Process server = start(List.of(), "");
    SecretPublisher publisher = new SecretPublisher(secrets, nodes, pod, settings.here());
    while (!server.waitFor(POLL)) {
      try {
        publisher.update();
        lastObstacle = "";
      } catch (IOException | FsException e) {
        report("cannot update the Secret yet: " + Reasons.of(e));
      } catch (RuntimeException e) {
        LOG.error("cannot update the Secret", e); // no reason to stop the server
      }
    }
    return server.exitValue();
  }

  private Process setUp() throws InterruptedException {
    while (true) {
      try {
        if (domain != null) {
          domain.record();
        }
        ClusterSecret secret = secrets.read();
        if (secret.has(ClusterSecret.TOKEN)) {
          return join(secret);
        }
        if (!secret.has(ClusterSecret.CLUSTER) && mayCreate(secret)) {
          if (nodes != null) {
            nodes.requestScope();
          }
          LOG.info("the Secret records no cluster: creating a new filesystem");
          return start(List.of("init", "--no-start"), "");
        }
        report("the data directory is empty: waiting for the other server pods");
      } catch (IOException e) {
        report("cannot set the server up yet: " + Reasons.of(e));
      }
      Thread.sleep(POLL);
    }
  }

  /** An empty Secret alone proves nothing: it may have been lost while the other disks were not. */
  private boolean mayCreate(ClusterSecret secret) throws IOException {
    String ordinal = pod.substring(pod.lastIndexOf('-') + 1);
    if (ordinal.equals("0")) {
      return IntStream.range(1, founders)
          .allMatch(other -> secret.has(ClusterSecret.EMPTY_PREFIX + other));
    }
    secret.put(ClusterSecret.EMPTY_PREFIX + ordinal, "true");
    if (secret.isChanged()) {
      secrets.write(secret);
    }
    return false;
  }

  private Process join(ClusterSecret secret) throws IOException {
    List<String> join =
        new ArrayList<>(List.of("join", "--no-start", "--wait", "10m", "--token-file", "-"));
    if (secret.has(ClusterSecret.MEMBER_PREFIX + pod)) {
      join.add("--replace=" + secret.text(ClusterSecret.MEMBER_PREFIX + pod));
    }
    LOG.info("the data directory is empty: joining cluster {}", secret.text(ClusterSecret.CLUSTER));
    return start(join, secret.text(ClusterSecret.TOKEN));
  }

  private Process start(List<String> arguments, String input) throws IOException {
    List<String> command =
        Stream.of(List.of(launcher.toString()), arguments, List.of("--config", config.toString()))
            .flatMap(List::stream)
            .toList();
    Process started =
        new ProcessBuilder(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE).start();
    child = started;
    try (OutputStream in = started.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    }
    return started;
  }

  /** The container ends with this process, so it waits for the server's clean stop. */
  private void stopChild() {
    Process running = child;
    if (running != null && running.isAlive()) {
      running.destroy();
      Runtime.getRuntime().halt(running.onExit().join().exitValue());
    }
  }

  private void report(String obstacle) {
    if (!obstacle.equals(lastObstacle)) {
      LOG.warn("{}", obstacle);
      lastObstacle = obstacle;
    }
  }
}
