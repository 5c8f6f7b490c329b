package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.tree.TreeAccess;
import io.distfs.client.tree.TreeClone;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.inspect.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code distfs clone}: a writable copy of a tree that shares its blocks. */
@Command(
    name = "clone",
    mixinStandardHelpOptions = true,
    description = "Copy a directory tree as of one moment, without copying its blocks.")
final class CloneCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "SOURCE-DIR",
      description = "A directory on a DistFS mount, live or in a snapshot.")
  private Path sourcePath = Path.of(".");

  @Parameters(
      index = "1",
      paramLabel = "TARGET",
      description = "The new directory, on the same mount. It must not exist.")
  private Path targetPath = Path.of(".");

  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException {
    MountedDirectory source = MountedDirectory.of(sourcePath);
    Path above = targetPath.toAbsolutePath().getParent();
    if (above == null || Files.exists(targetPath, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(targetPath + " exists");
    }
    MountedDirectory parent = MountedDirectory.of(above);
    if (!Files.getAttribute(source.path(), "unix:dev")
        .equals(Files.getAttribute(parent.path(), "unix:dev"))) {
      throw new IOException(sourcePath + " and " + targetPath + " are on different mounts");
    }
    boolean frozen = SnapshotIds.isVirtual(source.inode());
    if (frozen && SnapshotIds.slot(source.inode()) == 0) {
      throw new IOException(sourcePath + " lists snapshots; name one of them");
    }
    String name = String.valueOf(targetPath.getFileName());
    String created = parent.path().resolve(name).toString();
    try (AdminSession session = options.sessionForChanges(source, "distfs clone")) {
      session.requireRoot();
      TreeClone clone =
          new TreeClone(TreeAccess.of(session.metadata()), parent.inode(), FileName.of(name));
      clone.requireFree();
      TreeProgress progress = new TreeProgress(options);
      long entries =
          clone.from(
              frozen
                  ? source.inode()
                  : progress.snapshot(new SnapshotClient(session), source.inode(), null),
              progress::progress);
      options.print(
          () -> new TreeMap<>(Map.of("path", created, "entries", entries)),
          () -> Printable.of(created) + "\n");
      return progress.exitCode();
    } catch (FsException e) {
      throw new IOException("cannot create " + Printable.of(created) + ": " + e.detail(), e);
    }
  }
}
