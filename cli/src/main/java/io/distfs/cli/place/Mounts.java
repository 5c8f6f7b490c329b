package io.distfs.cli.place;

import io.distfs.shared.libc.Accounts;
import io.distfs.shared.mount.LocalMount;
import io.distfs.shared.mount.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The DistFS mounts of this machine, read from the kernel's mount table. Immutable. */
public final class Mounts {

  private final List<Mount> mounts;

  /**
   * One mount.
   *
   * @param source its servers, as the mount command named them
   */
  public record Mount(Path point, String source) {}

  private Mounts(List<Mount> mounts) {
    this.mounts = List.copyOf(mounts);
  }

  /** Those there are now. */
  public static Mounts read() throws IOException {
    return of(MountTable.read(), Accounts.own());
  }

  /**
   * Those in the table that root or this user made: anybody may mount something that calls itself
   * DistFS, and would be believed about the servers.
   */
  static Mounts of(MountTable table, int user) {
    List<Mount> mounts = new ArrayList<>();
    for (MountTable.Mounted mounted : table.all()) {
      if (mounted.isOurs() && (mounted.owner() == Accounts.ROOT || mounted.owner() == user)) {
        path(mounted.point()).ifPresent(point -> mounts.add(new Mount(point, mounted.source())));
      }
    }
    return new Mounts(mounts);
  }

  /** Nothing for a name the locale cannot express: no path given here leads there. */
  private static Optional<Path> path(String bytes) {
    try {
      return Optional.of(Path.of(MountTable.decoded(bytes)));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** The mount a path lies in: the longest mount point above it. */
  public Optional<Mount> holding(Path path) {
    Path absolute = path.toAbsolutePath().normalize();
    Mount best = null;
    for (Mount mount : mounts) {
      if (absolute.startsWith(mount.point())
          && (best == null || mount.point().getNameCount() > best.point().getNameCount())) {
        best = mount;
      }
    }
    return Optional.ofNullable(best);
  }

  /** The key file of the mount that a path lies in; empty if it is the usual one, or not ours. */
  public static Optional<Path> keyOf(Path path) throws IOException {
    LocalMount mount = LocalMount.of(path);
    Path link = LocalMount.keyLink(mount.device(), mount.owner());
    return mount.owner() == Accounts.own() && Files.isSymbolicLink(link)
        ? Optional.of(Files.readSymbolicLink(link))
        : Optional.empty();
  }

  /** All of them. */
  public List<Mount> all() {
    return mounts;
  }

  /**
   * The mount that holds a file, given its real path. Fails if another filesystem is mounted in
   * between.
   */
  public Mount require(Path file) throws IOException {
    Mount mount = holding(file).orElse(null);
    if (mount == null
        || !Files.getAttribute(mount.point(), "unix:dev")
            .equals(Files.getAttribute(file, "unix:dev"))) {
      throw new IOException(file + " is not on a DistFS mount");
    }
    return mount;
  }
}
