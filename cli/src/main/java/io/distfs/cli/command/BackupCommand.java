package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.view.BackupView;
import io.distfs.cli.view.Units;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.BackupClient;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.backup.BackupCatalog;
import io.distfs.client.backup.BackupCreation;
import io.distfs.client.backup.BackupDeletion;
import io.distfs.client.backup.BackupRestore;
import io.distfs.client.backup.BackupStore;
import io.distfs.client.vfs.ToolClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ClusterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs backup} and its subcommands. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = {
      "Back up snapshots to an object store, and restore them.",
      "Run the subcommands as root on the host of a server."
    },
    subcommands = {
      BackupCommand.Create.class,
      BackupCommand.Listing.class,
      BackupCommand.Restore.class,
      BackupCommand.Verify.class,
      BackupCommand.Delete.class
    })
final class BackupCommand {
  private static final String ID = "The backup, as 'distfs backup list' shows it.";

  /** What all subcommands share. */
  abstract static class OfStore implements Callable<Integer> {
    @Mixin ClusterOptions options = new ClusterOptions();

    @Option(
        names = "--store",
        paramLabel = "NAME",
        required = true,
        converter = StoreArguments.Name.class,
        description = "The store, as 'distfs stores' shows it.")
    private StorageClass.@Nullable InStore name;

    List<HostPort> servers() throws IOException {
      return options.servers();
    }

    @Nullable ClusterKey key() {
      return null;
    }

    abstract int run(BackupStore store, BackupProgress progress) throws IOException;

    @Override
    public Integer call() throws IOException {
      BackupProgress progress = new BackupProgress(options);
      try (AdminClient admin = options.client(servers())) {
        if (admin.clusterState().local().level() < FeatureLevel.RESILIENCE) {
          throw new IOException(
              "backups need feature level %d; upgrade all servers, then run 'distfs upgrade --now'"
                  .formatted(FeatureLevel.RESILIENCE));
        }
        try (var store =
            new BackupClient(admin, Objects.requireNonNull(name), key(), progress::notice)) {
          return run(store, progress);
        }
      }
    }
  }

  /** Those that also read the backups of other clusters. */
  abstract static class WithKey extends OfStore {
    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        converter = StoreArguments.KeyFile.class,
        description =
            "The output of 'distfs stores key' in the cluster that made the backup; - for standard input (default: this cluster's key).")
    private @Nullable ClusterKey key;

    @Override
    @Nullable ClusterKey key() {
      return key;
    }
  }

  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = "Back up a snapshot, uploading only what has changed, and print the ID.")
  static final class Create extends OfStore {
    private static final String SESSION_NAME = "distfs backup create";

    @Parameters(index = "0", paramLabel = "DIR", description = "A directory on a DistFS mount.")
    private Path path = Path.of(".");

    @Parameters(
        index = "1",
        paramLabel = "SNAPSHOT",
        converter = SnapshotCommand.NameConverter.class,
        description = "One of its snapshots.")
    private FileName snapshot = SnapshotInfo.DIRECTORY_NAME;

    @Option(
        names = "--full",
        description = "Upload everything, and share no object with earlier backups.")
    private boolean isFull;

    @Override
    List<HostPort> servers() throws IOException {
      return options.servers(path.toRealPath());
    }

    @Override
    int run(BackupStore store, BackupProgress progress) throws IOException {
      MountedDirectory directory = MountedDirectory.of(path);
      InodeId root;
      try (AdminSession session = options.session(directory, SESSION_NAME)) {
        root = new SnapshotClient(session).root(directory.inode(), snapshot);
      }
      try (ToolClient client = options.toolClient(directory, SESSION_NAME)) {
        BackupCreation.Created created =
            new BackupCreation(store, client, progress).run(root, snapshot, isFull);
        options.print(() -> json(created), () -> created.head().id() + "\n");
        return ExitCodes.OK;
      }
    }

    private static Map<String, @Nullable Object> json(BackupCreation.Created created) {
      Map<String, @Nullable Object> json = new LinkedHashMap<>();
      json.put("id", created.head().id().toString());
      json.put("files", created.head().files());
      json.put("bytes", created.head().bytes());
      json.put("parent", Objects.toString(created.parent(), null));
      json.put("bytesUploaded", created.bytesUploaded());
      return json;
    }
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the backups that the key opens, oldest first.")
  static final class Listing extends WithKey {
    @Override
    int run(BackupStore store, BackupProgress progress) {
      BackupCatalog.Listing listing = new BackupCatalog(store).list();
      if (listing.unopened() > 0) {
        progress.notice(
            "the key does not open "
                + listing.unopened()
                + " of the backups in this store; those of another cluster need its --key-file");
        if (key() != null && listing.heads().isEmpty()) {
          return ExitCodes.FAILED;
        }
      }
      BackupView view = new BackupView(listing.heads());
      options.print(view::json, view::text);
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = "Restore a backup as a new directory. Damaged files are named and left out.")
  static final class Restore extends WithKey {
    @Parameters(
        index = "0",
        paramLabel = "ID",
        converter = StoreArguments.Backup.class,
        description = ID)
    private BackupId id = new BackupId(0, 0);

    @Parameters(
        index = "1",
        paramLabel = "TARGET",
        description = "The new directory, on a DistFS mount. It must not exist.")
    private Path target = Path.of(".");

    private Path parent() throws IOException {
      Path parent = target.toAbsolutePath().getParent();
      if (parent == null || Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException(target + " exists");
      }
      return parent.toRealPath();
    }

    @Override
    List<HostPort> servers() throws IOException {
      return options.servers(parent());
    }

    @Override
    int run(BackupStore store, BackupProgress progress) throws IOException {
      MountedDirectory parent = MountedDirectory.of(parent());
      try (ToolClient client = options.toolClient(parent, "distfs backup restore")) {
        client.metadata().requireWritable();
        FileName name = FileName.of(String.valueOf(target.getFileName()));
        return progress.report(
            "Restored",
            id,
            new BackupRestore(store, id, progress).into(client, parent.inode(), name));
      }
    }
  }

  @Command(
      name = "verify",
      mixinStandardHelpOptions = true,
      description = "Download and check all of a backup, and name the damaged files.")
  static final class Verify extends WithKey {
    @Parameters(
        index = "0",
        paramLabel = "ID",
        converter = StoreArguments.Backup.class,
        description = ID)
    private BackupId id = new BackupId(0, 0);

    @Override
    int run(BackupStore store, BackupProgress progress) {
      return progress.report("Verified", id, new BackupRestore(store, id, progress).verify());
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Delete a backup of this cluster, and all objects that no other backup uses.")
  static final class Delete extends OfStore {
    @Parameters(
        index = "0",
        paramLabel = "ID",
        converter = StoreArguments.Backup.class,
        description = ID)
    private BackupId id = new BackupId(0, 0);

    @Override
    int run(BackupStore store, BackupProgress progress) throws IOException {
      try (AdminSession session =
          new AdminSession(servers(), "distfs backup delete", ClusterOptions.keyFor(servers()))) {
        long objects = new BackupDeletion(store, session.metadata().session().id()).run(id);
        options.print(
            () -> new TreeMap<>(Map.of("id", id.toString(), "objectsDeleted", objects)),
            () -> "Deleted backup %s and %s objects.\n".formatted(id, Units.count(objects)));
        return ExitCodes.OK;
      }
    }
  }
}
