package io.distfs.cli.command;

import io.distfs.cli.view.BackupView;
import io.distfs.cli.view.SnapshotView;
import io.distfs.cli.view.Units;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.BackupClient;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.backup.BackupCreation;
import io.distfs.client.backup.BackupDeletion;
import io.distfs.client.backup.BackupStore;
import io.distfs.client.vfs.ToolClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ClusterKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs backup}, and the subcommands that change a store. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = {
      "Back up directories to an object store, and restore them. For a schedule, see 'distfs set'.",
      "Run the subcommands as root on the host of a server, or give them the bucket with --endpoint."
    },
    subcommands = {
      BackupCommand.Create.class,
      BackupReading.Listing.class,
      BackupReading.Ls.class,
      BackupReading.Restore.class,
      BackupReading.Extract.class,
      BackupReading.Verify.class,
      BackupCommand.Delete.class
    })
final class BackupCommand {
  static final String ID = "The backup, as 'distfs backup list' shows it.";
  static final String STORE = "The store, as 'distfs stores' shows it.";

  /** Work with a store. It returns the exit status. */
  interface StoreWork {
    int run(BackupStore store) throws IOException;
  }

  /** Reaches a store by the admin socket of a server on this machine. */
  static int withStore(
      AdminClient admin,
      StorageClass.InStore name,
      @Nullable ClusterKey key,
      BackupProgress progress,
      StoreWork work)
      throws IOException {
    try (var store = new BackupClient(admin, name, key, progress::notice)) {
      return work.run(store);
    }
  }

  /** The subcommands that need a cluster. */
  abstract static class OfStore implements Callable<Integer> {
    @Mixin ClusterOptions options = new ClusterOptions();

    @Option(
        names = "--store",
        paramLabel = "NAME",
        required = true,
        converter = StoreArguments.Name.class,
        description = STORE)
    private StorageClass.@Nullable InStore name;

    int withStore(
        List<HostPort> servers, @Nullable ClusterKey key, BackupProgress progress, StoreWork work)
        throws IOException {
      try (AdminClient admin = options.client(servers)) {
        return BackupCommand.withStore(admin, Objects.requireNonNull(name), key, progress, work);
      }
    }
  }

  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description =
          "Back up a directory, uploading only what has changed, and print the ID. Files that cannot be read are named and left out.")
  static final class Create extends OfStore {
    private static final String SESSION_NAME = "distfs backup create";

    @Parameters(
        index = "0",
        paramLabel = "DIR",
        description = "A directory on a DistFS mount, or distfs:/PATH.")
    private Path path = Path.of(".");

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "SNAPSHOT",
        converter = SnapshotCommand.NameConverter.class,
        description = "One of its snapshots (default: a temporary one, taken now).")
    private @Nullable FileName snapshot;

    @Option(
        names = "--full",
        description = "Upload everything, and share no object with earlier backups.")
    private boolean isFull;

    @Option(
        names = "--exclude-nodump",
        description = "Leave out the files and directories that have the flag of chattr +d.")
    private boolean excludesNoDump;

    @Override
    public Integer call() throws IOException {
      ClusterDirectory directory = ClusterDirectory.find(options, path, true);
      BackupProgress progress = new BackupProgress(options);
      return withStore(
          directory.servers(),
          null,
          progress,
          store -> {
            try (AdminSession session = directory.session(SESSION_NAME);
                ToolClient client = directory.toolClient(SESSION_NAME)) {
              BackupCreation.Created created =
                  new BackupCreation(store, client, progress)
                      .run(request(new SnapshotClient(session), directory.inode()));
              options.print(() -> json(created, progress), () -> created.head().id() + "\n");
              return created.head().isComplete() ? ExitCodes.OK : ExitCodes.PROBLEMS;
            }
          });
    }

    private BackupCreation.Request request(SnapshotClient snapshots, InodeId directory) {
      Set<BackupCreation.Option> chosen = EnumSet.noneOf(BackupCreation.Option.class);
      if (isFull) {
        chosen.add(BackupCreation.Option.FULL);
      }
      if (excludesNoDump) {
        chosen.add(BackupCreation.Option.EXCLUDE_NODUMP);
      }
      if (snapshot == null) {
        return new BackupCreation.Request(
            directory,
            ByteString.EMPTY,
            () ->
                source(
                    snapshots.take(
                        directory, null, percent -> options.tell(SnapshotView.indexing(percent)))),
            chosen);
      }
      BackupCreation.Snapshot named = source(snapshots.find(directory, snapshot));
      return new BackupCreation.Request(
          directory, ByteString.wrap(snapshot.bytes()), () -> named, chosen);
    }

    private static BackupCreation.Snapshot source(SnapshotClient.Taken taken) {
      return new BackupCreation.Snapshot(taken.root(), taken.unflushed());
    }

    private static Map<String, @Nullable Object> json(
        BackupCreation.Created created, BackupProgress progress) {
      Map<String, @Nullable Object> json = new LinkedHashMap<>();
      json.put("id", created.head().id().toString());
      json.put("files", created.head().files());
      json.put("bytes", created.head().bytes());
      json.put("parent", Objects.toString(created.parent(), null));
      json.put("bytesUploaded", created.bytesUploaded());
      json.put("complete", created.head().isComplete());
      json.put("lostFiles", progress.listed());
      json.putAll(BackupView.unflushedJson(created.unflushed()));
      return json;
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Delete backups of this cluster, and all objects that no other backup uses.")
  static final class Delete extends OfStore {
    @Parameters(
        arity = "1..*",
        paramLabel = "ID",
        converter = StoreArguments.Backup.class,
        description = ID)
    private List<BackupId> ids = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
      List<HostPort> servers = options.servers();
      List<BackupId> distinct = ids.stream().distinct().toList();
      List<String> names = distinct.stream().map(BackupId::toString).toList();
      return withStore(
          servers,
          null,
          new BackupProgress(options),
          store -> {
            try (AdminSession session =
                new AdminSession(servers, "distfs backup delete", ClusterOptions.keyFor(servers))) {
              long objects =
                  new BackupDeletion(store, session.metadata().session().id()).run(distinct);
              options.print(
                  () ->
                      new TreeMap<>(
                          Map.of("id", names.getFirst(), "ids", names, "objectsDeleted", objects)),
                  () ->
                      "Deleted backup%s %s and %s objects.\n"
                          .formatted(
                              names.size() == 1 ? "" : "s",
                              String.join(", ", names),
                              Units.count(objects)));
              return ExitCodes.OK;
            }
          });
    }
  }
}
