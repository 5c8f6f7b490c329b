package io.distfs.client;

import io.distfs.client.path.PathResolver;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.util.Arrays;
import java.util.List;

/** From paths to inodes, as path_resolution(7) has it. Thread-safe. */
final class PathWalk {

  private final PathResolver resolver;

  PathWalk(Vfs vfs) {
    resolver = new PathResolver(vfs, PathResolver.AbsoluteLinks.REFUSED, _ -> {});
  }

  /** Where a name is, or is to be: its directory exists. */
  record Place(InodeId parent, FileName name) {}

  /** The names of a path; empty for the top. */
  static List<String> names(String path) {
    return Arrays.stream(path.split("/")).filter(name -> !name.isEmpty()).toList();
  }

  /**
   * The inode at the end of a path, links followed.
   *
   * @throws FsException ENOENT, ENOTDIR, ELOOP; EXDEV for a link to an absolute path, which means
   *     another place on each machine
   */
  Attributes resolve(String path) {
    return resolver.resolve(ByteString.of(path), true).existing();
  }

  /** The directory of a path's last name, which itself is not looked at. EINVAL for the top. */
  Place place(String path) {
    List<String> names = names(path);
    if (names.isEmpty()) {
      throw new FsException(Errno.EINVAL, "the root directory has no name");
    }
    Attributes parent = resolve(String.join("/", names.subList(0, names.size() - 1)));
    return new Place(parent.inode(), FileName.of(names.getLast()));
  }
}
