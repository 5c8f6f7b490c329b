package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.TestHosts.Host;
import io.distfs.server.object.S3ObjectStore;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/** A real S3 server, with one empty bucket that requires credentials. */
public final class S3Server implements AutoCloseable {
  /** The programs that ./run-tests installs. */
  public enum Kind {
    SEAWEEDFS,
    GARAGE
  }

  private static final String REGION = "us-east-1";
  private static final String BUCKET = "distfs-test";
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);

  /** In the form that Garage requires. */
  private static final StoreCredentials KEYS =
      new StoreCredentials("GK" + "a1".repeat(12), "5e".repeat(32));

  private final Path program;
  private final Path folder;
  private final @Nullable Host host;
  private final int port = Ports.free(1).getFirst();
  private final List<Path> sockets = new ArrayList<>();
  private @Nullable Process process;

  private S3Server(Path program, Path folder, @Nullable Host host) {
    this.program = program;
    this.folder = folder;
    this.host = host;
  }

  /**
   * On loopback. Returns once the bucket takes writes. Aborts the test if the program is not
   * installed.
   */
  public static S3Server start(Kind kind, Path folder) {
    return start(kind, folder, null);
  }

  /** Garage, for servers on the other machines of that host's network. The test cannot reach it. */
  public static S3Server startOn(Host host, Path folder) {
    return start(Kind.GARAGE, folder, host);
  }

  private static S3Server start(Kind kind, Path folder, @Nullable Host host) {
    Path program = programs().resolve(kind == Kind.GARAGE ? "garage" : "weed");
    OptionalTool.S3.require(Files.isExecutable(program));
    var server = new S3Server(program, folder.toAbsolutePath(), host);
    try {
      Files.createDirectories(folder);
      Files.writeString(
          server.credentialsFile(),
          "access-key: %s\nsecret-key: %s\n".formatted(KEYS.accessKey(), KEYS.secretKey()));
      switch (kind) {
        case SEAWEEDFS -> server.startSeaweedFs();
        case GARAGE -> server.startGarage();
      }
      if (host == null) {
        try (var store = new S3ObjectStore(server.access())) {
          server.repeatUntilDone(() -> store.put("ready", ByteBuffer.allocate(1)));
          store.delete("ready");
        }
      }
      return server;
    } catch (IOException | RuntimeException | AssertionError e) {
      server.close();
      String log = Shell.run(WAIT_MAX, List.of("tail", server.log().toString())).text();
      throw new IllegalStateException(kind + " did not start:\n" + log, e);
    }
  }

  public StoreAccess access() {
    return new StoreAccess("http://" + endpoint(), REGION, BUCKET, false, "", KEYS);
  }

  /** The options of {@code distfs stores add} for its bucket, apart from the endpoint. */
  public String bucketOptions() {
    return "--region %s --bucket %s --credentials-file %s"
        .formatted(REGION, BUCKET, credentialsFile());
  }

  public Path credentialsFile() {
    return folder.resolve("credentials");
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
      sockets.forEach(socket -> socket.toFile().delete());
    }
  }

  private String endpoint() {
    return (host == null ? "127.0.0.1" : host.address()) + ":" + port;
  }

  private List<String> onHost(List<String> command) {
    return host == null ? command : host.command(command);
  }

  /** As in scripts/setup.bash. */
  public static Path programs() {
    String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    return Path.of(cache.isEmpty() ? home + "/.cache" : cache, "distfs-tests/s3/bin");
  }

  private void startSeaweedFs() throws IOException {
    Files.writeString(
        folder.resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(KEYS.accessKey(), KEYS.secretKey()));
    List<Integer> ports = Ports.free(7);
    // No option moves these, and a killed server leaves them behind.
    Map.of(
            "master",
            ports.get(1),
            "volume",
            ports.get(3),
            "filer",
            ports.get(5),
            "s3",
            ports.get(6))
        .forEach(
            (part, grpc) ->
                sockets.add(Path.of("/tmp/seaweedfs-%s-grpc-%d.sock".formatted(part, grpc))));
    launch(
        """
        server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.peers=none
        -master.port=%d -master.port.grpc=%d -master.volumeSizeLimitMB=1024
        -volume.port=%d -volume.port.grpc=%d -volume.max=32 -volume.minFreeSpace=0
        -filer -filer.port=%d -filer.port.grpc=%d -filer.localSocket=filer.sock
        -s3 -s3.config=s3.json -s3.port.grpc=%d -s3.port.iceberg=0 -s3.localSocket=s3.sock
        """
                .formatted(ports.toArray())
            + "-s3.port="
            + port);
    // A bucket is a directory of the filer. With the right to create one, any PUT would do so.
    URI bucket = URI.create("http://127.0.0.1:%d/buckets/%s/".formatted(ports.get(4), BUCKET));
    repeatUntilDone(
        () -> {
          var connection = (HttpURLConnection) bucket.toURL().openConnection(Proxy.NO_PROXY);
          connection.setRequestMethod("POST");
          connection.getInputStream().close();
        });
  }

  private void startGarage() throws IOException {
    Files.writeString(
        folder.resolve("garage.toml"),
        """
        metadata_dir = "%1$s/meta"
        data_dir = "%1$s/data"
        db_engine = "sqlite"
        replication_factor = 1
        compression_level = "none"
        rpc_bind_addr = "127.0.0.1:%2$d"
        rpc_public_addr = "127.0.0.1:%2$d"
        rpc_secret = "%3$s"
        [s3_api]
        s3_region = "%4$s"
        api_bind_addr = "%5$s"
        """
            .formatted(folder, Ports.free(1).getFirst(), "7c".repeat(32), REGION, endpoint()));
    launch("-c garage.toml server");
    repeatUntilDone(() -> garage("status"));
    garage("layout assign -z test -c 10G " + garage("node id -q").substring(0, 16));
    garage("layout apply --version 1");
    garage("bucket create " + BUCKET);
    garage("key import --yes " + KEYS.accessKey() + " " + KEYS.secretKey());
    garage("bucket allow --read --write --key " + KEYS.accessKey() + " " + BUCKET);
  }

  private String garage(String arguments) {
    String script = "env -i '%s' -c '%s/garage.toml' %s".formatted(program, folder, arguments);
    return Shell.ok(onHost(List.of("bash", "-c", script)));
  }

  private void launch(String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(arguments.split("\\s+", -1)));
    command.addFirst(program.toString());
    var builder = new ProcessBuilder(onHost(command)).directory(folder.toFile());
    builder.environment().clear(); // both programs take settings and credentials from it
    builder.environment().putAll(Map.of("HOME", folder.toString(), "TMPDIR", folder.toString()));
    process = builder.redirectErrorStream(true).redirectOutput(log().toFile()).start();
  }

  private Path log() {
    return folder.resolve("server.log");
  }

  private void repeatUntilDone(ThrowingRunnable step) {
    await()
        .atMost(WAIT_MAX)
        .failFast(() -> process == null || !process.isAlive())
        .ignoreExceptions()
        .untilAsserted(step);
  }
}
