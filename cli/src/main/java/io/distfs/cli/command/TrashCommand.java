package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.place.MountedTrash;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.runtime.RetryPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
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
    subcommands = {TrashListCommand.class, TrashRestoreCommand.class, TrashCommand.Empty.class})
final class TrashCommand {
  private static final Duration POLL_PAUSE = Duration.ofMillis(300);

  /** Longer than a removal usually takes to arrive. */
  private static final Duration QUIET = Duration.ofSeconds(4);

  /**
   * Waits while removals are arriving, so that a command right after {@code rm} finds them. Returns
   * how many are left, which are open somewhere or new.
   */
  static long awaitArrivals(MountedTrash trash) throws InterruptedException {
    long pending = trash.state().pending();
    long fewest = pending;
    for (long since = System.nanoTime();
        pending > 0 && System.nanoTime() - since < QUIET.toNanos(); ) {
      Thread.sleep(POLL_PAUSE);
      pending = trash.state().pending();
      since = pending < fewest ? System.nanoTime() : since;
      fewest = Math.min(fewest, pending);
    }
    return pending;
  }

  /** {@code distfs trash empty}. */
  @Command(
      name = "empty",
      mixinStandardHelpOptions = true,
      description = {
        "Delete the files in the trash permanently: those of all users, or an ordinary user's own.",
        "Waits until that is done; if interrupted, the work goes on."
      })
  static final class Empty implements Callable<Integer> {

    @Spec private CommandSpec command = CommandSpec.create();
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Parameters(
        paramLabel = "MOUNTPOINT",
        description =
            "Where the filesystem is mounted. An ordinary user may name a directory below, for what came from there.")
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
      if (!options.actsAsAdministrator(root)
          || (Accounts.own() != Accounts.ROOT && !root.inode().equals(InodeId.ROOT))
          || isScoped(root)) {
        emptyPart(root, age);
      } else if (root.inode().equals(InodeId.ROOT)) {
        emptyAll(root, age);
      } else { // it would look as if only that directory's files went
        throw new IOException(
            path
                + " is not the mount point of the whole filesystem, which has one trash, for all directories");
      }
      options.print(() -> Map.of("emptied", true), () -> "");
      return ExitCodes.OK;
    }

    private boolean isScoped(MountedDirectory directory) throws IOException {
      try (AdminSession session = options.session(directory, "distfs trash empty")) {
        return session.metadata().scope() != null;
      }
    }

    private void emptyAll(MountedDirectory root, Duration age) throws IOException {
      request(root, age);
      try (AdminClient client = options.client(options.servers(root.path()))) {
        await(() -> progress(client));
      }
    }

    private void emptyPart(MountedDirectory directory, Duration age) throws IOException {
      MountedTrash trash = MountedTrash.of(directory.path());
      Supplier<JobProgress> progress =
          () ->
              trash.state().isEmptying()
                  ? JobProgress.running("purging the trash", 0)
                  : JobProgress.done("");
      Supplier<Boolean> request =
          () -> {
            MountedTrash.empty(directory.path(), age);
            return true;
          };
      // EBUSY means that another user's request is running.
      Boolean _ =
          new RetryPolicy(Set.of(Errno.EBUSY), Duration.ZERO, RetryPolicy.NO_LIMIT)
              .call(request, RetryPolicy.Condition.ALWAYS, System::nanoTime, _ -> await(progress));
      await(progress);
    }

    private void await(Supplier<JobProgress> progress) {
      JobProgress _ =
          new JobWatch(
                  progress,
                  () -> true,
                  System::nanoTime,
                  () -> LockSupport.parkNanos(POLL_PAUSE.toNanos()),
                  options::tell)
              .await(null);
    }

    private void request(MountedDirectory root, Duration age) throws IOException {
      try (AdminSession session = options.session(root, "distfs trash empty")) {
        Result _ = session.change(new Mutation.Trash(new TrashChange.Empty(age.toSeconds())));
      } catch (FsException e) {
        if (e.errno() != Errno.EBUSY) {
          throw e;
        }
        throw new IOException(
            "cannot empty the trash: it is being emptied already; 'distfs status' shows when that is done",
            e);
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
