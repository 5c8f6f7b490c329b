package io.distfs.cli.command;

import io.distfs.cli.place.MountServices;
import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.view.SnapshotView;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.mount.LocalMount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code distfs snapshot}: read-only versions of directory trees. */
@Command(
    name = "snapshot",
    mixinStandardHelpOptions = true,
    description = "Manage snapshots: read-only versions of a tree, in DIR/.snapshots.",
    subcommands = {
      SnapshotCommand.Create.class,
      SnapshotCommand.ListAll.class,
      SnapshotCommand.Delete.class,
      SnapshotDiffCommand.class,
      SnapshotRestoreCommand.class
    })
final class SnapshotCommand {
  private static final String SESSION_NAME = "distfs snapshot";

  /** Parses a snapshot's name. */
  static final class NameConverter implements ITypeConverter<FileName> {
    @Override
    public FileName convert(String text) {
      try {
        return FileName.of(text);
      } catch (FsException _) {
        throw new TypeConversionException(
            "a snapshot's name has 1 to 255 bytes and no slash, and is neither . nor ..");
      }
    }
  }

  /** {@code distfs snapshot create}. */
  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = {
        "Take a snapshot with everything that any mount has written so far.",
        "Exit with status 1 if it was taken without an unresponsive mount's changes."
      })
  static final class Create implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "DIR", description = "A directory on a DistFS mount.")
    private Path path = Path.of(".");

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        converter = NameConverter.class,
        description = "Any file name that does not begin with auto-.")
    private FileName name = SnapshotInfo.DIRECTORY_NAME;

    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException {
      if (SnapshotInfo.isScheduled(name)) {
        options.tell("distfs: names that begin with auto- are reserved for scheduled snapshots");
        return ExitCodes.USAGE;
      }
      MountedDirectory directory = MountedDirectory.of(path);
      try (AdminSession session = options.session(directory, SESSION_NAME)) {
        List<AwaitedMount> unflushed =
            new SnapshotClient(session).take(directory.inode(), name, this::indexing).unflushed();
        String created = pathOf(directory, name);
        unflushed.stream().map(SnapshotView::warning).forEach(options::tell);
        options.print(
            () -> SnapshotView.createdJson(created, unflushed), () -> Printable.of(created) + "\n");
        return unflushed.isEmpty() ? ExitCodes.OK : ExitCodes.PROBLEMS;
      } catch (FsException e) {
        throw new IOException(
            "cannot create " + Printable.of(pathOf(directory, name)) + ": " + e.detail(), e);
      }
    }

    private void indexing(int percent) {
      options.tell(SnapshotView.indexing(percent));
    }
  }

  /** {@code distfs snapshot list}. */
  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = {
        "List a directory's snapshots, oldest first.",
        "HELD is the most that deleting a snapshot can free."
      })
  static final class ListAll implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "A directory on a DistFS mount.")
    private Path path = Path.of(".");

    @Option(
        names = {"-r", "--recursive"},
        description = "Include those of directories below DIR.")
    private boolean recursive;

    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException {
      MountedDirectory directory = MountedDirectory.of(path);
      if (options.isOrdinaryUser(directory)) {
        return listFromMount(directory);
      }
      try (AdminSession session = options.session(directory, SESSION_NAME)) {
        SnapshotClient client = new SnapshotClient(session);
        List<SnapshotInfo> snapshots = client.list(directory.inode(), recursive);
        Map<InodeId, String> paths = new HashMap<>();
        snapshots.forEach(one -> paths.computeIfAbsent(one.directory(), client::path));
        SnapshotView view =
            new SnapshotView(snapshots, paths, client.unflushed(), ZoneId.systemDefault());
        options.print(view::json, view::text);
        return ExitCodes.OK;
      }
    }

    private int listFromMount(MountedDirectory directory) throws IOException {
      if (recursive) {
        throw new IOException(
            "--recursive needs an administrator; use sudo, or name each directory");
      }
      SnapshotView view =
          new SnapshotView(
              MountServices.snapshots(directory.path()),
              Map.of(directory.inode(), LocalMount.of(directory.path()).inside().toString()),
              Map.of(),
              ZoneId.systemDefault());
      options.print(view::json, view::text);
      return ExitCodes.OK;
    }
  }

  /** {@code distfs snapshot delete}. */
  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = {
        "Delete snapshots. Their space is freed in the background.",
        "If one cannot be deleted, the others still are."
      })
  static final class Delete implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "DIR", description = "A directory on a DistFS mount.")
    private Path path = Path.of(".");

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "NAME",
        converter = NameConverter.class,
        description = "The snapshots.")
    private List<FileName> names = new ArrayList<>();

    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException {
      MountedDirectory directory = MountedDirectory.of(path);
      List<FileName> distinct = names.stream().distinct().toList();
      List<String> deleted = new ArrayList<>();
      try (AdminSession session = options.session(directory, SESSION_NAME)) {
        for (FileName name : distinct) {
          try {
            new SnapshotClient(session).delete(directory.inode(), name);
            deleted.add(pathOf(directory, name));
          } catch (FsException e) {
            options.tell(
                "distfs: cannot delete "
                    + Printable.of(pathOf(directory, name))
                    + ": "
                    + e.detail());
            if (!MetadataClient.isRefusal(e)) {
              break; // each further one would wait as long
            }
          }
        }
      }
      if (!deleted.isEmpty()) {
        options.print(
            () -> new TreeMap<>(Map.of("deleted", deleted.getFirst(), "paths", deleted)), () -> "");
      }
      return deleted.size() == distinct.size() ? ExitCodes.OK : ExitCodes.FAILED;
    }
  }

  private static String pathOf(MountedDirectory directory, FileName name) {
    return directory.path().resolve(SnapshotInfo.DIRECTORY_NAME.toString())
        + "/"
        + SnapshotView.name(name);
  }
}
