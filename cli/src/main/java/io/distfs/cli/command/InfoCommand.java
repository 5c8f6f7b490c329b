package io.distfs.cli.command;

import io.distfs.cli.place.MountServices;
import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.place.MountedFile;
import io.distfs.cli.place.Mounts;
import io.distfs.cli.view.FileView;
import io.distfs.cli.view.LocationView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.store.StoreStatus;
import io.distfs.shared.wire.DirectoryAttribute;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs info PATH}: where a file lies. */
@Command(
    name = "info",
    mixinStandardHelpOptions = true,
    description = "Show a file's segments, and the servers that hold its blocks.")
final class InfoCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "PATH", description = "A file on a DistFS mount.")
  private Path path = Path.of(".");

  @Option(names = "--all", description = "List every segment of a long file.")
  private boolean all;

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    requireOnMount();
    FileView view = view();
    options.print(view::json, () -> view.text(all));
    return ExitCodes.OK;
  }

  /** From the mount, as servers do not talk to everybody; from them where they are named. */
  private FileView view() throws IOException {
    InodeId inode = MountServices.inode(path);
    List<HostPort> servers = options.servers(path);
    if (!options.namesServers()) {
      Optional<AdminClient.FileLayout> located = MountedFile.layout(path);
      if (located.isPresent()) {
        Path directory =
            Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                ? path
                : path.toAbsolutePath().resolveSibling(".");
        return view(located.get(), classIn(new MountedDirectory(directory, inode).attribute()));
      }
    }
    try (AdminClient client = options.client(servers)) {
      return view(client.layout(inode), classIn(client.settings(inode)));
    }
  }

  private FileView view(AdminClient.FileLayout layout, @Nullable String setting)
      throws IOException {
    boolean hasObjects =
        layout.blocks().values().stream()
            .anyMatch(block -> block.location() instanceof Location.Stored);
    Map<String, String> prefixes = hasObjects && options.isJson() ? prefixes() : Map.of();
    return new FileView(
        path.toString(),
        layout.attributes(),
        layout.segments(),
        layout.blocks(),
        new LocationView(setting, store -> prefixes.getOrDefault(store.name(), "")));
  }

  /** Only the leader knows them, and it does not talk to every user. */
  private Map<String, String> prefixes() throws IOException {
    try (AdminClient client = options.client(options.servers(path))) {
      return new MaintenanceClient(client)
          .status().storage().stores().stream()
              .collect(Collectors.toMap(StoreStatus::name, store -> store.prefix() + "/"));
    } catch (FsException e) {
      options.tell("The keys of objects lack the prefix of their store: " + e.detail());
      return Map.of();
    }
  }

  /** Null if the settings could not be read. */
  private static @Nullable String classIn(List<DirectoryAttribute.Line> settings) {
    return settings.isEmpty()
        ? null
        : settings.stream()
            .filter(line -> line.key().equals(Setting.CLASS.key()))
            .map(DirectoryAttribute.Line::value)
            .findAny()
            .orElse(StorageClass.REPLICAS.toString());
  }

  /** Below a mount point by name alone there may be another filesystem, with inodes of its own. */
  private void requireOnMount() throws IOException {
    Mounts.Mount mount = Mounts.read().holding(path).orElse(null);
    if (mount != null && !device(mount.point()).equals(device(path))) {
      throw new IOException(
          path
              + " is not in the DistFS mounted on "
              + mount.point()
              + ", but on another filesystem");
    }
  }

  private static Object device(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev", LinkOption.NOFOLLOW_LINKS);
  }
}
