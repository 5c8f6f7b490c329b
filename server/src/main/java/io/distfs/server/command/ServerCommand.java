package io.distfs.server.command;

import io.distfs.server.ServerSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.logging.LogFile;
import io.distfs.shared.logging.ProgramLog;
import io.distfs.shared.signal.Hangup;
import io.distfs.shared.signal.Reload;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code distfs-server --config FILE}: runs the server until it is told to stop. */
@Command(
    name = "distfs-server",
    description = "Runs a DistFS server on its data folder.",
    mixinStandardHelpOptions = true,
    subcommands = {InitCommand.class, JoinCommand.class, FormatCommand.class, RecoverCommand.class})
final class ServerCommand implements Callable<Integer> {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The server's configuration, see conf/server.yaml.")
  private @Nullable Path config;

  @Option(
      names = "--make-once",
      paramLabel = "FILE",
      description =
          "Make a filesystem of one server if the data folder has none. Made folders are noted in"
              + " FILE: one that is empty later is an error, for its disk is not mounted.")
  private @Nullable Path note;

  @Option(
      names = "--peer",
      paramLabel = "HOST:PORT",
      description =
          "Where another server of the cluster is now: needed once, where all have new addresses at"
              + " the same time.")
  private @Nullable String peer;

  @Override
  public Integer call() {
    Path file = config;
    if (file == null) { // not "required": then `format` would want it in front of itself, too
      throw new FsException(Errno.EINVAL, "missing --config FILE; try --help");
    }
    Config settings = ServerKeys.load(file);
    log(settings);
    Hangup.answer(
        new Reload(
            settings,
            () -> ServerKeys.load(file),
            List.of(ServerKeys.LOG_LEVEL, ServerKeys.LOG_FILE),
            ServerCommand::log));
    ServerSettings server =
        ServerKeys.announced(ServerKeys.settings(settings))
            .withPeer(peer == null ? null : HostPort.parse(peer));
    if (note != null) {
      FirstStart.prepare(server, note);
    }
    return new ServerRun(server).untilStopped();
  }

  private static void log(Config settings) {
    settings
        .get(ServerKeys.LOG_FILE)
        .ifPresentOrElse(
            log -> ProgramLog.toFile(log, LogFile.Readers.UMASK), ProgramLog::toStandardError);
    ProgramLog.verbosity(settings.get(ServerKeys.LOG_LEVEL));
  }
}
