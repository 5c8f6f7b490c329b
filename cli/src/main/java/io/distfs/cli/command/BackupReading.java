package io.distfs.cli.command;

import io.distfs.backup.bucket.ReadOnlyBucket;
import io.distfs.cli.view.BackupEntriesView;
import io.distfs.cli.view.BackupView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.client.backup.BackupBucket;
import io.distfs.client.backup.BackupCatalog;
import io.distfs.client.backup.BackupPath;
import io.distfs.client.backup.BackupRestore;
import io.distfs.client.backup.BackupStore;
import io.distfs.client.vfs.ToolClient;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The subcommands of {@code distfs backup} that only read a store. They also read the backups of
 * other clusters.
 */
final class BackupReading {
  private static final String KEY =
      "The output of 'distfs stores key' in the cluster that made the backup; - for standard input (default: this cluster's key).";
  private static final String PATH =
      "Only this file or directory, by its path from the backup's directory.";

  private BackupReading() {}

  /** Those that need no cluster if they are given the bucket. */
  abstract static class OfBucket implements Callable<Integer> {
    @Mixin ClusterOptions options = new ClusterOptions();

    @Spec private CommandSpec command = CommandSpec.create();

    @Option(
        names = "--store",
        paramLabel = "NAME",
        converter = StoreArguments.Name.class,
        description = BackupCommand.STORE)
    private StorageClass.@Nullable InStore name;

    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        converter = StoreArguments.KeyFile.class,
        description = KEY)
    @Nullable ClusterKey key;

    @Mixin private BucketOptions direct = new BucketOptions();

    abstract int run(BackupBucket bucket, BackupProgress progress);

    @Override
    public Integer call() throws IOException {
      BackupProgress progress = new BackupProgress(options);
      if (name != null && !direct.isGiven()) {
        try (AdminClient admin = options.client()) {
          return BackupCommand.withStore(admin, name, key, progress, store -> run(store, progress));
        }
      }
      Store store = direct.store();
      if (name != null || store == null || key == null) {
        throw new ParameterException(
            command.commandLine(),
            "Give either --store, or --endpoint, --region, --bucket, --credentials-file and --key-file");
      }
      try {
        store.validate();
      } catch (FsException e) {
        options.tell("distfs: " + e.detail());
        return ExitCodes.USAGE;
      }
      try (ReadOnlyBucket bucket = ReadOnlyBucket.open(store, key, progress::notice)) {
        return run(bucket, progress);
      }
    }
  }

  /** Those for one backup. */
  abstract static class OfBackup extends OfBucket {
    @Parameters(
        index = "0",
        paramLabel = "ID",
        converter = StoreArguments.Backup.class,
        description = BackupCommand.ID)
    BackupId id = new BackupId(0, 0);
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the backups that the key opens, oldest first.")
  static final class Listing extends OfBucket {
    @Override
    int run(BackupBucket bucket, BackupProgress progress) {
      BackupCatalog.Listing listing = new BackupCatalog(bucket).list();
      if (listing.unopened() > 0) {
        progress.notice(
            "the key does not open "
                + listing.unopened()
                + " of the backups in this store; those of another cluster need its --key-file");
        if (key != null && listing.heads().isEmpty()) {
          return ExitCodes.FAILED;
        }
      }
      BackupView view =
          bucket instanceof BackupStore store
              ? BackupView.of(listing, store.state().finalIn(store.id()), store.notes())
              : BackupView.of(listing, List.of(), List.of());
      options.print(view::json, view::text);
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "ls",
      mixinStandardHelpOptions = true,
      description = "List a directory of a backup.")
  static final class Ls extends OfBackup {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "PATH",
        converter = StoreArguments.InBackup.class,
        description =
            "A directory or file, by its path from the backup's directory (default: that directory).")
    private BackupPath path = BackupPath.ROOT;

    @Override
    int run(BackupBucket bucket, BackupProgress progress) {
      var view = new BackupEntriesView(options.isJson(), ZoneId.systemDefault(), options::write);
      new BackupRestore(bucket, id, path, progress).list(view::add);
      view.finish();
      return progress.exitCode();
    }
  }

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description =
          "Restore a backup, or a part of it. Damaged files are named and left out. Repeating the command resumes it.")
  static final class Restore extends BackupCommand.OfStore {
    @Parameters(
        index = "0",
        paramLabel = "ID",
        converter = StoreArguments.Backup.class,
        description = BackupCommand.ID)
    private BackupId id = new BackupId(0, 0);

    @Parameters(
        index = "1",
        paramLabel = "TARGET",
        description =
            "The new directory or file, on a DistFS mount or as distfs:/PATH. It must not exist.")
    private Path target = Path.of(".");

    @Option(
        names = "--path",
        paramLabel = "PATH",
        converter = StoreArguments.InBackup.class,
        description = PATH)
    private BackupPath path = BackupPath.ROOT;

    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        converter = StoreArguments.KeyFile.class,
        description = KEY)
    private @Nullable ClusterKey key;

    @Override
    public Integer call() throws IOException {
      ClusterDirectory parent = parent();
      FileName name = FileName.of(String.valueOf(target.getFileName()));
      BackupProgress progress = new BackupProgress(options);
      return withStore(
          parent.servers(),
          key,
          progress,
          store -> {
            try (ToolClient client = parent.toolClient("distfs backup restore")) {
              client.metadata().requireWritable();
              return progress.report(
                  "Restored",
                  id,
                  new BackupRestore(store, id, path, progress)
                      .into(client, parent.inode(), name, top -> migrate(parent, top, progress)));
            }
          });
    }

    private ClusterDirectory parent() throws IOException {
      Path above = Objects.requireNonNullElse(target.getParent(), Path.of("."));
      Optional<Path> fromRoot = ClusterDirectory.fromRoot(options, target, true);
      if (fromRoot.isPresent()
          ? fromRoot.get().normalize().getParent() == null
          : Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException(target + " exists");
      }
      return ClusterDirectory.find(options, above, true);
    }

    private void migrate(ClusterDirectory cluster, InodeId top, BackupProgress progress) {
      var request =
          new JobRequest(
              Operation.MIGRATE_NOW, ThreadLocalRandom.current().nextLong(), top.value());
      try (AdminClient admin = new AdminClient(cluster.servers(), cluster.key())) {
        JobProgress end =
            MaintenanceOptions.watch(
                    options, new MaintenanceClient(admin), client -> client.poll(request))
                .await(null);
        if (end.state() != JobProgress.State.DONE) {
          progress.notice(end.detail());
        }
      }
    }
  }

  @Command(
      name = "extract",
      mixinStandardHelpOptions = true,
      description =
          "Write the files of a backup into a local directory. With --endpoint it needs no cluster. It replaces nothing, and follows no symlink.")
  static final class Extract extends OfBackup {
    @Parameters(
        index = "1",
        paramLabel = "DIR",
        description = "Any directory. It is made if it does not exist.")
    private Path directory = Path.of(".");

    @Option(
        names = "--path",
        paramLabel = "PATH",
        converter = StoreArguments.InBackup.class,
        description = PATH)
    private BackupPath path = BackupPath.ROOT;

    @Override
    int run(BackupBucket bucket, BackupProgress progress) {
      return progress.report(
          "Extracted", id, new BackupRestore(bucket, id, path, progress).extract(directory));
    }
  }

  @Command(
      name = "verify",
      mixinStandardHelpOptions = true,
      description = "Download and check all of a backup, and name the damaged files.")
  static final class Verify extends OfBackup {
    @Override
    int run(BackupBucket bucket, BackupProgress progress) {
      return progress.report("Verified", id, new BackupRestore(bucket, id, progress).verify());
    }
  }
}
