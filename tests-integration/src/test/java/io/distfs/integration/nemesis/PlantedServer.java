package io.distfs.integration.nemesis;

import io.distfs.integration.harness.ServerProcess;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.assembly.SupervisedServer;
import io.distfs.server.setup.OwnAddress;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.transport.OtherUsers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server with other parts than usual, as a program that runs in place of the product's. */
final class PlantedServer {
  /** In place of a bug's name: the product, which only notes sooner how far logs went. */
  static final String NO_BUG = "none";

  private static final long CAPACITY_BYTES = 200L << 20;

  private PlantedServer() {}

  /**
   * Runs until it fails or is stopped.
   *
   * @param arguments the bug's name, then the command that it takes the place of
   */
  public static void main(String[] arguments) throws IOException {
    Map<String, String> config =
        Files.readAllLines(Path.of(arguments[arguments.length - 1])).stream()
            .map(line -> line.split(": ", 2))
            .collect(Collectors.toMap(line -> line[0], line -> line[1]));
    ServerSettings settings =
        new ServerSettings(
            Path.of(config.get("data")),
            HostPort.parse(Objects.requireNonNull(config.get("listen"))),
            CAPACITY_BYTES,
            0,
            StoreSettings.DEFAULT,
            ServerSettings.SESSION_DEFAULT,
            OtherUsers.REFUSED);
    LiveSettings usual = LiveSettings.DEFAULT;
    LiveSettings live =
        new LiveSettings(
            usual.healAfter(), usual.domain(), usual.scrubPeriod(), disks(config.get("disks")));
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    ServerParts parts =
        arguments[0].equals(NO_BUG)
            ? new PlantedParts.SoonNoted()
            : PlantedBug.valueOf(arguments[0]).parts();
    SupervisedServer server =
        SupervisedServer.start(
            settings
                .withAddress(OwnAddress.detect(settings.data(), settings.listen()))
                .withLive(() -> live),
            parts,
            failure::complete);
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> stop(server)));
    System.out.println("the server runs with the bug " + arguments[0]);
    System.out.println("it has failed: " + failure.join());
    Runtime.getRuntime().halt(1);
  }

  /** On SIGTERM, with the product's exit status. */
  private static void stop(SupervisedServer server) {
    server.close();
    Runtime.getRuntime().halt(0);
  }

  /** Of the line that {@link ServerProcess#addDisks} writes, such as {@code [/a, /b]}. */
  private static List<Path> disks(@Nullable String value) {
    return value == null
        ? List.of()
        : Stream.of(value.substring(1, value.length() - 1).split(", ", -1)).map(Path::of).toList();
  }
}
