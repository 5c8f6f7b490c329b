package io.distfs.shared.mount;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.libc.CachedStat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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

  /** A line of /proc/self/mountinfo, see proc_pid_mountinfo(5). */
  private static final Pattern LINE =
      Pattern.compile(
          "\\d+ \\d+ (?<device>\\S+) (?<root>\\S+) (?<point>\\S+) .*? - (?<type>\\S+) (?<source>\\S*) (?:.*?user_id=(?<owner>\\d+))?.*");

  /**
   * Locates a path. Symlinks are followed only on other filesystems.
   *
   * @throws IOException if it is not on a DistFS mount
   */
  public static LocalMount of(Path path) throws IOException {
    byte[] table = Files.readAllBytes(Path.of("/proc/self/mountinfo"));
    return of(path, new String(table, StandardCharsets.UTF_8).lines().toList());
  }

  static LocalMount of(Path path, List<String> table) throws IOException {
    List<Matcher> mounts = table.stream().map(LINE::matcher).filter(Matcher::matches).toList();
    List<Path> left = names(path.toAbsolutePath());
    Path at = Path.of("/");
    int followed = 0;
    while (!left.isEmpty()) {
      Path next = at.resolve(left.removeFirst()).normalize();
      if (holding(next, mounts) == null && followed < SYMLINKS_MAX && Files.isSymbolicLink(next)) {
        followed++;
        left.addAll(0, names(at.resolve(Files.readSymbolicLink(next))));
        next = Path.of("/");
      }
      at = next;
    }
    Matcher found = holding(at, mounts);
    if (found == null) {
      throw new IOException(path + " is not on a DistFS mount");
    }
    return locate(at, found);
  }

  private static List<Path> names(Path path) {
    List<Path> names = new ArrayList<>();
    path.forEach(names::add);
    return names;
  }

  private static @Nullable Matcher holding(Path path, List<Matcher> mounts) {
    Matcher top = null;
    for (Matcher mount : mounts) {
      if (path.startsWith(field(mount, "point"))
          && (top == null || mount.group("point").length() >= top.group("point").length())) {
        top = mount;
      }
    }
    return top != null && MountTable.isOurs(top.group("type")) ? top : null;
  }

  /** The mount table shows the root of a bind mount, but not that of {@code -o subdir}. */
  private static LocalMount locate(Path path, Matcher top) {
    Path point = Path.of(field(top, "point"));
    OptionalLong base = CachedStat.inodeNumber(point);
    Path inside =
        Path.of(base.isPresent() ? "/" : field(top, "root")).resolve(point.relativize(path));
    return new LocalMount(
        top.group("device"),
        field(top, "source"),
        Integer.parseUnsignedInt(top.group("owner")),
        new InodeId(base.orElse(InodeId.ROOT.value())),
        inside);
  }

  private static String field(Matcher line, String name) {
    return MountTable.unescaped(line.group(name));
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
