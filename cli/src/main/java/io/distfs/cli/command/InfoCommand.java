package io.distfs.cli.command;

import io.distfs.cli.place.MountServices;
import io.distfs.cli.place.MountedFile;
import io.distfs.cli.place.Mounts;
import io.distfs.cli.view.FileView;
import io.distfs.client.admin.AdminClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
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
    AdminClient.FileLayout layout = layout();
    FileView view =
        new FileView(path.toString(), layout.attributes(), layout.segments(), layout.blocks());
    options.print(view::json, () -> view.text(all));
    return ExitCodes.OK;
  }

  /** From the mount, as servers do not talk to everybody; from them where they are named. */
  private AdminClient.FileLayout layout() throws IOException {
    InodeId inode = MountServices.inode(path);
    List<HostPort> servers = options.servers(path);
    Optional<AdminClient.FileLayout> told =
        options.namesServers() ? Optional.empty() : MountedFile.layout(path);
    if (told.isPresent()) {
      return told.get();
    }
    try (AdminClient client = options.client(servers)) {
      return client.layout(inode);
    }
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
