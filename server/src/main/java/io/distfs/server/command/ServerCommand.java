package io.distfs.server.command;

import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.http.Endpoints;
import io.distfs.shared.http.HttpKeys;
import io.distfs.shared.http.Route;
import io.distfs.shared.http.WebServer;
import io.distfs.shared.logging.LogFile;
import io.distfs.shared.logging.ProgramLog;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.signal.Reload;
import io.distfs.shared.signal.Signal;
import io.distfs.shared.sizing.DiskKind;
import io.distfs.shared.sizing.Hardware;
import io.distfs.shared.sizing.MemorySetting;
import io.distfs.shared.sizing.Sizes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code distfs-server --config FILE}: runs the server until it is told to stop. */
@Command(
    name = "distfs-server",
    description = "Run a DistFS server.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
      "0:Success, or stopped by SIGTERM or SIGINT.",
      "1:Internal error; the log has the stack trace.",
      "2:Invalid command line or configuration.",
      "3:The data directory is unformatted, in use, read-only or another cluster's.",
      "4:An address cannot be bound, resolved or reached.",
      "5:Disk or system failure.",
      "6:Shutdown took over 15 s; acknowledged data is safe.",
      "7:The data directory is retired; run 'distfs-server join'.",
      "143:Stopped by SIGTERM during startup."
    },
    subcommands = {
      InitCommand.class,
      JoinCommand.class,
      FormatCommand.class,
      RecoverCommand.class,
      BackupCommand.class,
      RestoreCommand.class,
      ForgetMissingCommand.class
    })
final class ServerCommand implements Callable<Integer> {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file; see distfs-server.yaml(5).")
  private @Nullable Path config;

  @Option(
      names = "--make-once",
      paramLabel = "FILE",
      description =
          "Create a single-server filesystem on the first start, and record that in FILE."
              + " An empty data directory is an error from then on, because its disk may not be"
              + " mounted.")
  private @Nullable Path note;

  @Option(
      names = "--peer",
      paramLabel = "HOST:PORT",
      description = "New address of another server; needed once if all addresses change together.")
  private @Nullable String peer;

  @Override
  public Integer call() {
    Path file = config;
    if (file == null) { // not "required": then `format` would want it in front of itself, too
      throw new FsException(Errno.EINVAL, "missing --config FILE; try --help");
    }
    Config settings = ServerKeys.load(file);
    log(settings);
    AtomicReference<@Nullable WebServer> web = new AtomicReference<>();
    AtomicReference<LiveSettings> live = new AtomicReference<>(ServerKeys.live(settings));
    Signal.HUP.answer(
        new Reload(
            settings,
            () -> ServerKeys.load(file),
            List.of(
                ServerKeys.LOG_LEVEL,
                ServerKeys.LOG_FILE,
                ServerKeys.HEAL_AFTER,
                ServerKeys.REBALANCE_RATE,
                ServerKeys.PACK_INLINE_ABOVE,
                ServerKeys.SCRUB_PERIOD,
                ServerKeys.DOMAIN,
                ServerKeys.DISKS,
                HttpKeys.TOKEN_FILE,
                HttpKeys.CERTIFICATE,
                HttpKeys.KEY),
            now -> {
              reload(now, web.get());
              live.set(ServerKeys.live(now));
            }));
    ServerSettings server =
        ServerKeys.announced(ServerKeys.settings(settings))
            .withLive(live::get)
            .withPeer(peer == null ? null : HostPort.parse(peer));
    if (note != null) {
      FirstStart.prepare(server, note);
    }
    logSizes(settings);
    // Before the server, so that bad settings fail at once and probes work during a long start.
    Map<String, Route> starting = Endpoints.of(new Metrics(), () -> "starting");
    AtomicReference<Supplier<Map<String, Route>>> routes = new AtomicReference<>(() -> starting);
    try (WebServer started = WebServer.start(ServerKeys.http(settings), () -> routes.get().get())) {
      web.set(started);
      return new ServerRun(server).untilStopped(routes::set);
    }
  }

  private static void logSizes(Config settings) {
    Sizes sizes = Hardware.sizes();
    MemorySetting.log(
        settings,
        "metadata cache %s, event loops %d, query threads %d, readers per SSD %d"
            .formatted(
                ByteSize.about(settings.get(ServerKeys.METADATA_CACHE)),
                sizes.serverEventLoops(),
                sizes.queryThreads(),
                sizes.diskThreads(DiskKind.SOLID_STATE)));
  }

  private static void reload(Config settings, @Nullable WebServer web) {
    if (web != null) {
      web.reload(ServerKeys.http(settings));
    }
    log(settings);
  }

  private static void log(Config settings) {
    settings
        .get(ServerKeys.LOG_FILE)
        .ifPresentOrElse(
            log -> ProgramLog.toFile(log, LogFile.Readers.UMASK), ProgramLog::toStandardError);
    ProgramLog.verbosity(settings.get(ServerKeys.LOG_LEVEL));
  }
}
