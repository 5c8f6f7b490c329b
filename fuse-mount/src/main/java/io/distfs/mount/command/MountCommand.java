package io.distfs.mount.command;

import io.distfs.client.machine.Machine;
import io.distfs.mount.assembly.MountAssembly;
import io.distfs.mount.assembly.ScopedMounts;
import io.distfs.mount.config.MountKeys;
import io.distfs.mount.config.MountSettings;
import io.distfs.mount.option.MountOptions;
import io.distfs.mount.point.MountPoint;
import io.distfs.mount.point.Unmounter;
import io.distfs.mount.state.RecordedSettings;
import io.distfs.mount.takeover.Invocation;
import io.distfs.mount.takeover.RunningDaemon;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command line of distfs-mount. Confined to the main thread. */
@Command(
    name = "distfs-mount",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Mount a DistFS filesystem.",
      "Returns once it is mounted. The daemon runs until 'umount MOUNTPOINT' or"
          + " 'fusermount3 -u MOUNTPOINT'."
    },
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
      "0:Mounted. With --foreground: unmounted, and all data is saved.",
      "1:Invalid command line or configuration.",
      "2:System error or missing dependency.",
      "4:Internal error.",
      "32:The mount point is unusable, or the kernel rejected the mount.",
      "33:No server responded.",
      "35:Unmounted, but some data could not be saved.",
      "36:Not taken over; the old daemon still serves."
    })
final class MountCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "MOUNTPOINT",
      arity = "0..1",
      description = "An empty directory; created if missing.")
  private @Nullable Path mountPoint;

  @Option(
      names = "--servers",
      paramLabel = "HOST:PORT,...",
      description = "Some or all servers of the cluster (default: 127.0.0.1:7400).")
  private @Nullable String servers;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file; the command line overrides it.")
  private @Nullable Path config;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with the token for this machine's first mount; - is standard input.")
  private @Nullable String tokenFile;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description =
          "How long to wait for servers that are still starting, or for a take-over (default: 30s).")
  private @Nullable String wait;

  @Option(
      names = "--embedded",
      paramLabel = "DIR",
      description = "Run a single server in this process, with its data in DIR.")
  private @Nullable Path embedded;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "Listen address of the embedded server (default: 127.0.0.1:7400).")
  private String listen = "127.0.0.1:" + HostPort.DEFAULT_PORT;

  @Option(
      names = "--adapter",
      paramLabel = "direct|jnr",
      description = "FUSE adapter (default: direct).")
  private @Nullable String adapter;

  @Option(
      names = "--source",
      paramLabel = "TEXT",
      description = "Device name in the mount table (default: the servers).")
  private @Nullable String source;

  @Option(
      names = "-o",
      paramLabel = "OPTION,...",
      description = "Mount options as for mount(8), and keys of mount.yaml as key=value.")
  private List<String> options = new ArrayList<>();

  @Option(
      names = {"-f", "--foreground"},
      description = "Stay in the foreground and log to standard error.")
  private boolean foreground;

  @Option(
      names = "--pid-file",
      paramLabel = "FILE",
      description = "Write the process ID to FILE while mounted.")
  private @Nullable Path pidFile;

  @Option(
      names = "--log-file",
      paramLabel = "FILE",
      description = "Log to FILE instead of the default location.")
  private @Nullable Path logFile;

  @Option(
      names = "--access-log",
      paramLabel = "FILE",
      description = "Log every operation to FILE, with its result and duration.")
  private @Nullable Path accessLog;

  @Option(
      names = "--upgrade",
      description = "Replace the running daemon by this installation, under open files and locks.")
  private boolean upgrade;

  @Option(names = "--all", description = "With --upgrade: every mount that you may control.")
  private boolean all;

  @Option(
      names = Invocation.TAKE_OVER,
      description = "Become the daemon: from a running one, else from a keeper, else by mounting.")
  private boolean takeOver;

  @Spec private CommandSpec command = CommandSpec.create();

  /** Set by the launching process: the folder that relative paths are meant from. */
  @Option(names = "--background-of", hidden = true)
  private @Nullable Path launchedFrom;

  private final Invocation invocation;

  /** For picocli, when it only describes the command. */
  MountCommand() {
    this(new Invocation(List.of()));
  }

  MountCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (upgrade || all) {
      return upgrade();
    }
    RecordedSettings recorded = invocation.recordedSettings();
    MountSettings settings;
    try {
      settings = recorded == null ? settings() : recovered(recorded);
    } catch (FsException e) {
      MountMain.complain(MountMain.words(e), invocation);
      return ExitCodes.USAGE; // whatever is wrong with what was given, a missing file too
    }
    TokenSource tokens = new TokenSource(tokenFile == null ? null : tokenPath(tokenFile));
    if (isDone(settings)) {
      tokens.compareUnused(MountAssembly.machine(settings, null), settings.config());
      System.out.println(settings.mountPoint() + " is mounted already.");
      return ExitCodes.OK;
    }
    Machine machine = MountAssembly.machine(settings, recorded == null ? null : recorded.machine());
    // The machine of an existing mount is known, and its successor must not wait for servers.
    boolean continues =
        invocation.isSuccessor()
            || (takeOver && RunningDaemon.mountAt(settings.mountPoint()) != null);
    boolean isNew = !continues && tokens.letIn(machine, settings.config(), launchedFrom != null);
    if (launchedFrom != null) {
      return new MountRun(settings, machine, this::configuration, log(settings), invocation)
          .inBackground(isNew ? everyBoot(settings) : "");
    }
    if (foreground) {
      LogPlace log =
          logFile == null ? LogPlace.standardError() : LogPlace.chosen(absolute(logFile));
      return new MountRun(settings, machine, this::configuration, log, invocation).inForeground();
    }
    return Background.launch(settings.mountPoint(), isNew ? everyBoot(settings) : "");
  }

  /**
   * Whether this command has run before, as tools that set machines up have it. Not with options,
   * which the mount that is there may lack, nor where somebody counts on a process.
   */
  private boolean isDone(MountSettings settings) {
    boolean isPlain = options.isEmpty() && config == null && embedded == null && source == null;
    boolean wantsProcess = foreground || pidFile != null || takeOver;
    return isPlain
        && !wantsProcess
        && !settings.config().isGiven(MountKeys.SUBDIR)
        && MountPoint.isServedFrom(
            settings.mountPoint(),
            MountAssembly.source(settings),
            top -> ScopedMounts.isTreeOfKey(top, settings.config()));
  }

  /** What to do next, for who mounts on a machine for the first time. */
  private static String everyBoot(MountSettings settings) {
    String hosts =
        settings.config().get(MountKeys.SERVERS).stream()
            .map(HostPort::toString)
            .map(server -> server.replaceFirst(":" + HostPort.DEFAULT_PORT + "$", ""))
            .collect(Collectors.joining(","));
    String key = settings.config().get(MountKeys.KEY).map(file -> ",key=" + file).orElse("");
    String subdir =
        settings.config().isGiven(MountKeys.SUBDIR)
            ? ",subdir=" + settings.config().get(MountKeys.SUBDIR).replace(" ", "\\040")
            : "";
    return ("%s is mounted. To mount it at boot, add to /etc/fstab:  %s %s fuse.distfs"
            + " _netdev,nofail%s 0 0")
        .formatted(
            settings.mountPoint(),
            hosts,
            settings.mountPoint().toString().replace(" ", "\\040"),
            key + subdir);
  }

  private int upgrade() {
    boolean hasOthers =
        command.commandLine().getParseResult().matchedOptions().stream()
            .anyMatch(
                option -> !Set.of("--upgrade", "--all", "--wait").contains(option.longestName()));
    if (!upgrade || hasOthers || (all && mountPoint != null)) {
      throw new ParameterException(
          command.commandLine(),
          "--upgrade takes either MOUNTPOINT or --all, and only --wait besides; the daemon keeps its options");
    }
    Upgrade run =
        new Upgrade(
            MountKeys.SCHEMA
                .load(null, wait == null ? Map.of() : Map.of(MountKeys.WAIT.name(), wait))
                .get(MountKeys.WAIT));
    return all ? run.all() : run.one(point());
  }

  private Path point() {
    if (mountPoint == null) {
      throw new ParameterException(
          command.commandLine(), "Missing required parameter: 'MOUNTPOINT'");
    }
    return absolute(mountPoint);
  }

  private Path tokenPath(String file) {
    return file.equals("-") ? Path.of("/dev/stdin") : absolute(Path.of(file));
  }

  private Config configuration() {
    return settings().config();
  }

  private MountSettings settings() {
    MountOptions mountOptions = MountOptions.parse(options, MountKeys.names(), Unmounter.isRoot());
    Map<String, String> given = new LinkedHashMap<>(mountOptions.settings());
    if (servers != null) {
      given.put(MountKeys.SERVERS.name(), servers);
    }
    if (wait != null) {
      given.put(MountKeys.WAIT.name(), wait);
    }
    if (adapter != null) {
      given.put(MountKeys.ADAPTER.name(), adapter);
    }
    if (embedded != null && servers != null) {
      throw new FsException(
          Errno.EINVAL, "--embedded runs its own server; leave out --servers " + servers);
    }
    Config values = MountKeys.SCHEMA.load(config == null ? null : absolute(config), given);
    return settingsOf(values, mountOptions, new MountSettings.Origin(options, false));
  }

  private MountSettings recovered(RecordedSettings recorded) {
    Map<String, String> values = new LinkedHashMap<>(recorded.values());
    values.keySet().retainAll(MountKeys.names()); // a later version may have recorded them
    return settingsOf(
        MountKeys.SCHEMA.load(null, values),
        MountOptions.parse(recorded.options(), MountKeys.names(), Unmounter.isRoot()),
        new MountSettings.Origin(recorded.options(), true));
  }

  private MountSettings settingsOf(
      Config values, MountOptions mountOptions, MountSettings.Origin origin) {
    return new MountSettings(
        point(),
        values,
        mountOptions,
        source,
        embedded == null
            ? null
            : new MountSettings.Embedded(absolute(embedded), HostPort.parse(listen)),
        pidFile == null ? null : absolute(pidFile),
        accessLog == null ? null : absolute(accessLog),
        origin);
  }

  private LogPlace log(MountSettings settings) {
    if (logFile != null) {
      return LogPlace.chosen(absolute(logFile));
    }
    return settings
        .config()
        .get(MountKeys.LOG_FILE)
        .map(file -> LogPlace.chosen(absolute(file)))
        .orElseGet(() -> LogPlace.usual(settings.mountPoint(), Unmounter.isRoot()));
  }

  private Path absolute(Path path) {
    Path base = launchedFrom == null ? Path.of("").toAbsolutePath() : launchedFrom;
    return base.resolve(path).normalize();
  }
}
