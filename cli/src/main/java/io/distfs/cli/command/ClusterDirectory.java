package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.place.Mounts;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.machine.Machine;
import io.distfs.client.vfs.ToolClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A directory of a cluster, named by its path on a mount or by {@code distfs:/PATH}. Immutable.
 *
 * @param key the machine key for that cluster
 */
record ClusterDirectory(List<HostPort> servers, Path key, InodeId inode) {
  private static final String SCHEME = "distfs:";

  /**
   * Finds a directory.
   *
   * @param mayOmitScheme whether an absolute path starts at the filesystem's root if it cannot be
   *     on a mount
   */
  static ClusterDirectory find(ClusterOptions options, Path path, boolean mayOmitScheme)
      throws IOException {
    Optional<Path> fromRoot = fromRoot(options, path, mayOmitScheme);
    if (fromRoot.isEmpty()) {
      MountedDirectory mounted = MountedDirectory.of(path);
      return new ClusterDirectory(
          options.servers(mounted.path()),
          Mounts.keyOf(mounted.path()).orElseGet(Machine::usualKey),
          mounted.inode());
    }
    List<HostPort> servers = options.servers();
    Path key = ClusterOptions.keyFor(servers);
    try (ToolClient client = ToolClient.connect(servers, "distfs", key)) {
      InodeId at = client.vfs().root();
      for (Path name : fromRoot.get().normalize()) {
        at = child(client.vfs(), at, name.toString(), fromRoot.get());
      }
      return new ClusterDirectory(servers, key, at);
    }
  }

  /** The path from the filesystem's root; empty for one that is meant to be on a mount. */
  static Optional<Path> fromRoot(ClusterOptions options, Path path, boolean mayOmitScheme)
      throws IOException {
    String text = path.toString();
    if (text.equals(SCHEME) || text.startsWith(SCHEME + "/")) {
      return Optional.of(Path.of("/" + text.substring(SCHEME.length())));
    }
    if (!mayOmitScheme || !path.isAbsolute()) {
      return Optional.empty();
    }
    Mounts mounts = Mounts.read();
    boolean isOnMount = mounts.holding(Files.exists(path) ? path.toRealPath() : path).isPresent();
    return mounts.all().isEmpty() || (options.namesServers() && !isOnMount)
        ? Optional.of(path)
        : Optional.empty();
  }

  private static InodeId child(Vfs vfs, InodeId parent, String name, Path whole)
      throws IOException {
    try {
      Attributes found = vfs.lookup(parent, FileName.of(name));
      if (found.type() == FileType.DIRECTORY) {
        return found.inode();
      }
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
    }
    throw new IOException(
        "the filesystem has no directory "
            + Printable.of(whole.toString())
            + "; without a mount, give the path from its root, without symlinks");
  }

  AdminSession session(String name) {
    return new AdminSession(servers, name, key);
  }

  ToolClient toolClient(String name) {
    return ToolClient.connect(servers, name, key);
  }
}
