package io.distfs.csi.command;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.machine.Machine;
import io.distfs.csi.controller.ControllerAssembly;
import io.distfs.csi.controller.ControllerService;
import io.distfs.csi.controller.VolumeListing;
import io.distfs.csi.node.NodeMount;
import io.distfs.csi.node.NodeService;
import io.distfs.csi.node.RegistrationService;
import io.distfs.csi.rpc.Endpoint;
import io.distfs.csi.rpc.IdentityService;
import io.distfs.csi.rpc.ReadyFile;
import io.distfs.csi.server.NodeAccess;
import io.distfs.csi.server.NodeDomain;
import io.distfs.csi.server.SecretClient;
import io.distfs.csi.server.ServerPod;
import io.distfs.mount.takeover.KeeperService;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.key.NodeKey;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code distfs-csi}: the processes that the Helm chart runs. Each serves until it is signalled.
 */
@Command(
    name = "distfs-csi",
    mixinStandardHelpOptions = true,
    description = "Run a part of the Kubernetes driver csi.distfs.io.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
      "2:Invalid command line.",
      "3:It could not start, or kubelet has refused the node plugin. 'server' also passes on the status of distfs-server."
    })
public final class CsiMain {
  private static final int FAILED = 3;
  private static final Duration READY_PERIOD = Duration.ofSeconds(10);

  @Spec private CommandSpec spec = CommandSpec.create();

  /** The entry point of {@code bin/distfs-csi}. */
  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  /** The parser, also for the generated reference. */
  public static CommandLine commandLine() {
    CommandLine line = new CommandLine(new CsiMain());
    line.getCommandSpec().version(ProductVersion.of("distfs-csi"));
    return line.setExecutionExceptionHandler(
        (failure, command, _) -> {
          if (!(failure instanceof FsException || failure instanceof IOException)) {
            throw failure;
          }
          command.getErr().println("distfs-csi: " + Reasons.of(failure));
          return FAILED;
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Create, expand, snapshot and delete volumes. Needs no mount.")
  void controller(
      @Option(
              names = "--endpoint",
              required = true,
              paramLabel = "unix://PATH",
              description = "The socket to listen at.")
          String endpoint,
      @Option(
              names = "--servers",
              required = true,
              paramLabel = "HOST:PORT,...",
              description = "Servers of the cluster.")
          String servers,
      @Option(
              names = "--key",
              paramLabel = "FILE",
              description = "A client's key (default: this machine's).")
          @Nullable Path key,
      @Option(
              names = "--root",
              paramLabel = "DIR",
              defaultValue = "/kubernetes",
              description =
                  "The directory of the filesystem that holds the volumes (default: ${DEFAULT-VALUE}).")
          Path root,
      @Option(
              names = "--ready-file",
              paramLabel = "FILE",
              description =
                  "Exists while the controller reaches the servers, for a readiness probe.")
          @Nullable Path readyFile)
      throws IOException, InterruptedException {
    Endpoint socket = parsed("--endpoint", () -> Endpoint.parse(endpoint));
    List<HostPort> addresses = parsed("--servers", () -> HostPort.parseAll(servers));
    requireNormal(root);
    if (key != null) {
      NodeKey _ = NodeKey.load(key);
    }
    ReadyFile ready = new ReadyFile(readyFile);
    var assembly = new ControllerAssembly(addresses, key == null ? Machine.usualKey() : key, root);
    socket.serve(new IdentityService(assembly::isReady), new ControllerService(assembly));
    AdminSession session = assembly.connect();
    Runtime.getRuntime().addShutdownHook(new Thread(session::close, "distfs-stop"));
    if (readyFile != null) {
      while (true) {
        ready.set(assembly.isServing());
        Thread.sleep(READY_PERIOD);
      }
    }
    awaitSignal();
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "List the volumes with their claims, as after the loss of Kubernetes.")
  void volumes(
      @Option(
              names = "--servers",
              paramLabel = "HOST:PORT,...",
              defaultValue = "127.0.0.1:7400",
              description = "Servers of the cluster (default: ${DEFAULT-VALUE}).")
          String servers,
      @Option(
              names = "--root",
              paramLabel = "DIR",
              defaultValue = "/kubernetes",
              description = "The controller's --root (default: ${DEFAULT-VALUE}).")
          Path root) {
    requireNormal(root);
    PrintWriter out = spec.commandLine().getOut();
    VolumeListing.lines(parsed("--servers", () -> HostPort.parseAll(servers)), root)
        .forEach(out::println);
    out.flush();
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Bind volumes from this node's mount into pods.")
  void node(
      @Option(
              names = "--endpoint",
              required = true,
              paramLabel = "unix://PATH",
              description = "The socket to listen at.")
          String endpoint,
      @Option(
              names = "--node-id",
              required = true,
              paramLabel = "NAME",
              description = "This node's name.")
          String nodeId,
      @Option(
              names = "--mount",
              required = true,
              paramLabel = "DIR",
              description = "Where the controller's --root is mounted.")
          Path point,
      @Option(
              names = "--registration-dir",
              paramLabel = "DIR",
              description = "Register with kubelet through its plugins_registry.")
          @Nullable Path registry,
      @Option(
              names = "--ready-file",
              paramLabel = "FILE",
              description = "Exists once kubelet has registered the plugin, for a readiness probe.")
          @Nullable Path readyFile)
      throws IOException, InterruptedException {
    Endpoint socket = parsed("--endpoint", () -> Endpoint.parse(endpoint));
    if (nodeId.isBlank()) {
      throw invalid("--node-id", "the name is empty");
    }
    if (registry != null && !Files.isDirectory(registry)) {
      throw invalid("--registration-dir", registry + " is not a directory");
    }
    if (registry == null && readyFile != null) {
      throw invalid("--ready-file", "it needs --registration-dir");
    }
    NodeMount mount = new NodeMount(point);
    socket.serve(new IdentityService(mount::isReady), new NodeService(nodeId, mount));
    if (registry != null) {
      var registration = new RegistrationService(socket, new ReadyFile(readyFile));
      new Endpoint(registry.toAbsolutePath().resolve(IdentityService.DRIVER + "-reg.sock"))
          .serve(registration);
      throw new IOException("kubelet has refused the plugin: " + registration.awaitRefusal());
    }
    awaitSignal();
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Hold mounts that have -o keeper=PATH while their daemon restarts.")
  void keeper(
      @Option(
              names = "--socket",
              required = true,
              paramLabel = "PATH",
              description = "The socket to listen at.")
          Path socket)
      throws IOException, InterruptedException {

    KeeperService.start(socket.toAbsolutePath());
    awaitSignal();
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Run a server in a StatefulSet, first creating or joining the cluster if its data directory is empty.")
  int server(
      @Option(
              names = "--secret",
              required = true,
              paramLabel = "NAME",
              description = "The existing Secret in which the cluster is recorded.")
          String secret,
      @Option(
              names = "--node-secret",
              paramLabel = "NAME",
              description =
                  "An existing Secret that gets the key of the nodes. In a new filesystem, that key is scoped to --root.")
          @Nullable String nodeSecret,
      @Option(
              names = "--root",
              paramLabel = "DIR",
              defaultValue = "/kubernetes",
              description = "The controller's --root (default: ${DEFAULT-VALUE}).")
          Path root,
      @Option(
              names = "--founders",
              paramLabel = "N",
              defaultValue = "1",
              description =
                  "Create a filesystem only once the first N pods have all found their directory empty (default: ${DEFAULT-VALUE}).")
          int founders,
      @Option(
              names = "--domain-label",
              paramLabel = "LABEL",
              description =
                  "A new server takes its failure domain from this label of the node that $NODE names.")
          @Nullable String domainLabel,
      @Option(
              names = "--config",
              paramLabel = "FILE",
              defaultValue = "/etc/distfs/server.yaml",
              description = "Configuration file (default: ${DEFAULT-VALUE}).")
          Path config)
      throws IOException, InterruptedException {
    requireNormal(root);
    return new ServerPod(
            new SecretClient(secret),
            nodeSecret == null ? null : new NodeAccess(new SecretClient(nodeSecret), root),
            Path.of(System.getProperty("distfs.serverLauncher", "distfs-server")),
            config,
            founders,
            domainLabel == null ? null : new NodeDomain(domainLabel, config))
        .run();
  }

  private void requireNormal(Path root) {
    if (!root.isAbsolute() || !root.normalize().equals(root)) {
      throw invalid("--root", root + " must be an absolute path without '.' or '..'");
    }
  }

  private <T> T parsed(String option, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (FsException e) {
      throw invalid(option, e.detail());
    }
  }

  private ParameterException invalid(String option, String cause) {
    return new ParameterException(
        spec.commandLine().getParseResult().asCommandLineList().getLast(), option + ": " + cause);
  }

  private static void awaitSignal() throws InterruptedException {
    Thread.currentThread().join();
  }
}
