package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.TrashChange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs trash}. */
@Command(
    name = "trash",
    mixinStandardHelpOptions = true,
    description = "Manage /.trash, which 'distfs set DIR trash=7d' enables.",
    subcommands = TrashCommand.Empty.class)
final class TrashCommand {
  /** {@code distfs trash empty}. */
  @Command(
      name = "empty",
      mixinStandardHelpOptions = true,
      description = {
        "Delete the files in the trash permanently, those of all users.",
        "Waits until that is done; if interrupted, the work goes on."
      })
  static final class Empty implements Callable<Integer> {
    private static final Duration POLL_PAUSE = Duration.ofMillis(300);

    @Spec private CommandSpec command = CommandSpec.create();
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Parameters(paramLabel = "MOUNTPOINT", description = "Where the filesystem is mounted.")
    private Path path = Path.of(".");

    @Option(
        names = "--older-than",
        paramLabel = "TIME",
        description = "Only what was removed at least this long ago, such as 2d.")
    private String olderThan = "0";

    @Override
    public Integer call() throws IOException {
      Duration age = TimeSpan.parse(olderThan);
      if (age == null || age.isNegative()) {
        throw new ParameterException(
            command.commandLine(),
            "Invalid --older-than '" + olderThan + "': want a time such as 12h or 2d");
      }
      MountedDirectory root = MountedDirectory.of(path);
      if (!root.inode()
          .equals(InodeId.ROOT)) { // it would look as if only that directory's files went
        throw new IOException(
            path
                + " is not the mount point of the whole filesystem, which has one trash, for all directories");
      }
      List<HostPort> servers = options.servers(root.path());
      request(servers, age);
      try (AdminClient client = new AdminClient(servers)) {
        JobProgress _ =
            new JobWatch(
                    () -> progress(client),
                    () -> true,
                    System::nanoTime,
                    () -> LockSupport.parkNanos(POLL_PAUSE.toNanos()),
                    options::tell)
                .await(null);
      }
      options.print(() -> Map.of("emptied", true), () -> "");
      return ExitCodes.OK;
    }

    private static void request(List<HostPort> servers, Duration age) throws IOException {
      try (AdminSession session = AdminSession.forChanges(servers, "distfs trash empty")) {
        Result _ =
            session.metadata().mutate(new Mutation.Trash(new TrashChange.Empty(age.toSeconds())));
      } catch (FsException e) {
        String reason =
            switch (e.errno()) {
              case EBADMSG, EOPNOTSUPP ->
                  "the feature level is not enabled; upgrade all servers, then run 'distfs upgrade --now'";
              case EBUSY -> "it is being emptied already; 'distfs status' shows when that is done";
              default -> throw e;
            };
        throw new IOException("cannot empty the trash: " + reason, e);
      }
    }

    private static JobProgress progress(AdminClient client) {
      return new MaintenanceClient(client)
          .status().activities().stream()
              .filter(activity -> activity.name().equals(TrashChange.Empty.ACTIVITY))
              .findFirst()
              .map(activity -> JobProgress.running(activity.detail(), 0))
              .orElse(JobProgress.done(""));
    }
  }
}
