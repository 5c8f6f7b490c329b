package io.distfs.server.command;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.disk.DiskSetup;
import io.distfs.server.setup.OwnAddress;
import io.distfs.server.setup.SettingsFile;
import io.distfs.server.setup.Unit;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Which machine this is to others, and how its server is run: the options of {@code init} and
 * {@code join}.
 */
final class MachineOptions {
  private static final String DATA_USUAL = "/var/lib/distfs/server";
  private static final Path CONFIG_USUAL = Path.of("/etc/distfs/server.yaml");
  private static final String EVERYWHERE = "0.0.0.0";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file (default: ${DEFAULT-VALUE}).")
  private Path config = CONFIG_USUAL;

  @Option(
      names = "--address",
      paramLabel = "HOST[:PORT]",
      description = "Address to advertise to other machines (default: detected).")
  private @Nullable String address;

  @Option(
      names = "--no-start",
      description = "Do not start or stop the service; run 'distfs-server --config FILE' yourself.")
  private boolean noStart;

  /** What came of them. */
  record Machine(Path config, boolean isChanged, ServerSettings settings, DiskSetup disks) {
    /** What to do where no service runs the server. */
    String toRun() {
      return "The server at %s is set up. Run it: distfs-server --config %s"
          .formatted(settings.address(), config);
    }
  }

  /** Completes the configuration, so that other machines reach this one. */
  Machine prepare() {
    boolean changed = SettingsFile.complete(config, missing());
    Config complete = ServerKeys.load(config);
    DiskSetup disks = ServerKeys.disks(complete);
    if (!disks.configured().isEmpty()) {
      boolean isForService = !noStart || config.toAbsolutePath().equals(CONFIG_USUAL);
      disks.prepare(isForService ? Unit.account() : null);
      changed |= isForService && Unit.writeDropIn(DiskSetup.DROP_IN, disks.dropIn());
    }
    return new Machine(
        config.toAbsolutePath(),
        changed,
        ServerKeys.announced(ServerKeys.settings(complete)),
        disks);
  }

  /** Whether the service is left alone. */
  boolean isNotToStart() {
    return noStart;
  }

  /** What the configuration does not say yet, or says otherwise than the command. */
  private Map<String, String> missing() {
    Map<String, String> missing = new LinkedHashMap<>();
    Config have = Files.exists(config) ? ServerKeys.load(config) : null;
    if (have == null) {
      missing.put(ServerKeys.DATA.name(), DATA_USUAL);
    }
    HostPort listen = new HostPort(EVERYWHERE, HostPort.DEFAULT_PORT);
    if (have != null && have.isGiven(ServerKeys.LISTEN)) {
      requireOpen(have);
      listen = have.get(ServerKeys.LISTEN);
    } else {
      missing.put(ServerKeys.LISTEN.name(), listen.toString());
    }
    if (address != null) {
      HostPort wanted = withPort(address.strip(), listen);
      if (have == null || !have.get(ServerKeys.ADDRESS).equals(Optional.of(wanted))) {
        missing.put(ServerKeys.ADDRESS.name(), wanted.toString());
      }
    } else if (have == null || have.get(ServerKeys.ADDRESS).isEmpty()) {
      // Not written, so that it follows DHCP. If there is none, fail before the file changes.
      HostPort _ =
          OwnAddress.detect(have == null ? Path.of(DATA_USUAL) : have.get(ServerKeys.DATA), listen);
    }
    return missing;
  }

  /** With the port the server listens on, unless another was said. */
  private static HostPort withPort(String text, HostPort listen) {
    HostPort typed = HostPort.parse(text);
    boolean isUsualPort = typed.port() == HostPort.DEFAULT_PORT;
    return isUsualPort && !text.endsWith(":" + HostPort.DEFAULT_PORT)
        ? new HostPort(typed.host(), listen.port())
        : typed;
  }

  /** A choice that somebody made is not changed for him. */
  private static void requireOpen(Config given) {
    ServerSettings settings = ServerKeys.settings(given);
    if (settings.here().equals(settings.listen())) {
      throw new FsException(
          Errno.EINVAL,
          ("%s: 'listen: %s' is unreachable from other machines; change it to 'listen:" + " %s:%d'")
              .formatted(
                  given.source(ServerKeys.LISTEN),
                  settings.listen(),
                  EVERYWHERE,
                  settings.listen().port()));
    }
  }
}
