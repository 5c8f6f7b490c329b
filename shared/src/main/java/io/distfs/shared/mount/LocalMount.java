package io.distfs.shared.mount;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.libc.CachedStat;
import io.distfs.shared.mount.MountTable.Mounted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * A path on a DistFS mount of this machine, found without a request to its daemon. Immutable.
 *
 * @param device {@code major:minor}
 * @param source its servers, as the mount command named them
 * @param owner the user who mounted
 * @param base the directory at the mount point; the filesystem's root if the kernel does not tell
 * @param inside the path, with {@code base} as its root
 */
public record LocalMount(String device, String source, int owner, InodeId base, Path inside) {
  private static final int SYMLINKS_MAX = 40;

  /**
   * Locates a path. Symlinks are followed only on other filesystems.
   *
   * @throws IOException if it is not on a DistFS mount
   */
  public static LocalMount of(Path path) throws IOException {
    return of(path, MountTable.read());
  }

  static LocalMount of(Path path, MountTable table) throws IOException {
    List<Path> left = names(path.toAbsolutePath());
    Path at = Path.of("/");
    int followed = 0;
    while (!left.isEmpty()) {
      Path next = at.resolve(left.removeFirst()).normalize();
      if (table.holding(next).filter(Mounted::isOurs).isEmpty()
          && followed < SYMLINKS_MAX
          && Files.isSymbolicLink(next)) {
        followed++;
        left.addAll(0, names(at.resolve(Files.readSymbolicLink(next))));
        next = Path.of("/");
      }
      at = next;
    }
    Mounted found =
        table
            .holding(at)
            .filter(Mounted::isOurs)
            .orElseThrow(() -> new IOException(path + " is not on a DistFS mount"));
    return locate(at, found);
  }

  private static List<Path> names(Path path) {
    List<Path> names = new ArrayList<>();
    path.forEach(names::add);
    return names;
  }

  /** The mount table shows the root of a bind mount, but not that of {@code -o subdir}. */
  private static LocalMount locate(Path path, Mounted top) {
    Path point = Path.of(MountTable.decoded(top.point()));
    OptionalLong base = CachedStat.inodeNumber(point);
    Path inside =
        Path.of(base.isPresent() ? "/" : MountTable.decoded(top.root()))
            .resolve(point.relativize(path));
    return new LocalMount(
        top.device(),
        MountTable.decoded(top.source()),
        top.owner(),
        new InodeId(base.orElse(InodeId.ROOT.value())),
        inside);
  }

  /** The entries that lead to the path from {@link #base}. */
  public List<FileName> entries() {
    return names(inside).stream().map(name -> FileName.of(name.toString())).toList();
  }

  /** A symbolic link to the key file of a mount that does not use the usual one. */
  public static Path keyLink(String device, int owner) {
    return Path.of(controlSocket(device, owner) + ".key");
  }

  /** Where the daemon of a mount listens. */
  public static Path controlSocket(String device, int owner) {
    String own = owner == Accounts.own() ? System.getenv("XDG_RUNTIME_DIR") : null;
    String user = own != null && own.startsWith("/") ? own : "/run/user/" + owner;
    return Path.of(owner == Accounts.ROOT ? "/run" : user, "distfs", "mount-" + device);
  }
}
