package io.distfs.cli.doctor;

import io.distfs.cli.doctor.Findings.Code;
import io.distfs.cli.place.MountControl;
import io.distfs.cli.place.Mounts;
import io.distfs.cli.view.ClusterView;
import io.distfs.client.machine.Machine;
import io.distfs.client.machine.ServersHere;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfiguredProgram;
import io.distfs.shared.config.ConfiguredProgram.Resources;
import io.distfs.shared.error.FsException;
import io.distfs.shared.json.JsonText;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.wire.Empty;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of all checks on this machine. It notes what belongs in a bundle as it goes. Confined to
 * one thread.
 */
public final class Doctor {

  private static final Path CONFIGURATION = Path.of("/etc/distfs");
  private static final Duration COLLECT_LIMIT = Duration.ofSeconds(15);
  private static final int LOGS_MAX = 20;

  private final Findings findings = new Findings();
  private final Bundle bundle = new Bundle();
  private final List<Resources> configured = new ArrayList<>();
  private final Set<HostPort> servers = new LinkedHashSet<>();

  /**
   * Runs the checks.
   *
   * @param config a server.yaml or mount.yaml; null for those in /etc/distfs
   * @param named servers to check instead of those of the configuration and the mounts
   */
  public Findings examine(@Nullable Path config, List<HostPort> named) throws IOException {
    HostChecks host = new HostChecks(Path.of("/"), findings);
    host.forMounts(HostChecks.canMount());
    readConfiguration(config);
    FileChecks files = new FileChecks(findings);
    for (Resources resources : configured) {
      if (resources.data() != null) {
        host.forServers();
        files.dataDirectory(resources.data());
        files.disks(resources.disks());
      }
    }
    keys().forEach(files::key);
    Mounts.read().all().forEach(this::checkMount);
    checkServers(named.isEmpty() ? servers : named);
    return findings;
  }

  private void readConfiguration(@Nullable Path given) {
    if (given != null) {
      read(given, ConfiguredProgram.of(given), true);
      return;
    }
    for (ConfiguredProgram program : ConfiguredProgram.all()) {
      Path file = CONFIGURATION.resolve(program.fileName());
      if (Files.exists(file)) {
        read(file, program, false);
      }
    }
  }

  private void read(Path file, ConfiguredProgram program, boolean isGiven) {
    findings.check(
        "configuration " + file,
        () -> {
          try {
            Config config = program.schema().load(file, Map.of());
            use(program.resources(config), isGiven);
            // The parsed values, because a comment could hold a secret.
            bundle.add("config/" + program.fileName(), config::givenText);
          } catch (FsException e) {
            findings.critical(
                Code.CONFIG_INVALID,
                e.detail(),
                "correct the file: see docs/reference/configuration.md");
          }
        });
  }

  private void use(Resources resources, boolean isGiven) {
    if (isGiven || resources.isInUse()) {
      configured.add(resources);
      servers.addAll(resources.servers());
    }
    if (resources.log() != null) {
      bundle.addLog(resources.log());
    }
  }

  private List<Path> keys() {
    return Stream.concat(configured.stream().map(Resources::key), Stream.of(Machine.usualKey()))
        .distinct()
        .toList();
  }

  private void checkMount(Mounts.Mount mount) {
    new MountChecks(findings).mount(mount.point());
    bundle.add(
        "mounts" + mount.point() + "/metrics.txt", () -> MountControl.of(mount.point()).metrics());
    bundle.add(
        "mounts" + mount.point() + "/threads.txt",
        () -> MountControl.of(mount.point()).threadDump());
    try {
      servers.addAll(HostPort.parseAll(mount.source()));
    } catch (FsException e) {
      findings.skip("servers of " + mount.point(), e.detail()); // mounted with --source
    }
  }

  private void checkServers(Collection<HostPort> addresses) {
    if (addresses.isEmpty()) {
      findings.skip("servers", "none is configured or mounted; name them with --servers");
      return;
    }
    Path key = keys().stream().filter(Files::isReadable).findFirst().orElseGet(Machine::usualKey);
    try (ServerProbe probe = new ServerProbe(key)) {
      new ServerChecks(probe::probe, findings)
          .run(addresses, ProductVersion.number())
          .forEach((server, result) -> addToBundle(server, result.state()));
    }
  }

  private void addToBundle(HostPort server, ClusterState state) {
    String directory = "servers/" + server.toString().replaceAll("[^\\w.-]", "_");
    if (!state.reports().isEmpty()) {
      bundle.add(
          directory + "/servers.json", () -> JsonText.of(new ClusterView(state).serversJson()));
    }
    if (ServersHere.isHere(server)) {
      bundle.add(directory + "/metrics.txt", () -> ask(state, InspectRpcs.METRICS));
      bundle.add(directory + "/threads.txt", () -> ask(state, InspectRpcs.THREADS));
    }
  }

  private static String ask(ClusterState server, Rpc<Empty, String> dump) {
    return AdminCall.ask(Path.of(server.local().adminSocket()), dump, Empty.MESSAGE, COLLECT_LIMIT);
  }

  /** Writes the bundle of an examination to a new file. */
  public void writeBundle(Path file) throws IOException {
    bundle.add("doctor.json", () -> JsonText.of(findings.json()));
    bundle.add(
        "versions.txt",
        () ->
            "%s%nJava %s%nLinux %s%n"
                .formatted(
                    ProductVersion.of("distfs"),
                    Runtime.version(),
                    System.getProperty("os.version")));
    bundle.add(
        "logs/journal.txt",
        () ->
            Objects.requireNonNullElse(
                Subprocess.output(
                    COLLECT_LIMIT, "journalctl", "--no-pager", "-n", "5000", "-u", "distfs*"),
                "journalctl timed out"));
    Path logs =
        Accounts.own() == Accounts.ROOT
            ? Path.of("/var/log/distfs")
            : Path.of(System.getProperty("user.home"), ".local/state/distfs");
    if (Files.isDirectory(logs)) {
      try (Stream<Path> files = Files.list(logs)) {
        files
            .filter(log -> log.toString().endsWith(".log"))
            .sorted(Comparator.comparingLong(log -> -log.toFile().lastModified()))
            .limit(LOGS_MAX)
            .forEach(bundle::addLog);
      }
    }
    bundle.write(file);
  }
}
