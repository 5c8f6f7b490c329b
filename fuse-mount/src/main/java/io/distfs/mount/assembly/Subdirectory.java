package io.distfs.mount.assembly;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;

/** Finds the directory that {@code subdir} names. Stateless. */
final class Subdirectory {
  private Subdirectory() {}

  /** The directory at a path from {@link Vfs#root}. ENOENT, ENOTDIR, EINVAL. */
  static InodeId find(Vfs vfs, String path) {
    InodeId directory = vfs.root();
    for (String name : path.split("/", -1)) {
      if (name.equals("..")) {
        throw refusal(Errno.EINVAL, path, "'..' is not allowed");
      }
      if (!name.isEmpty() && !name.equals(".")) {
        directory = child(vfs, directory, name, path);
      }
    }
    return directory;
  }

  private static InodeId child(Vfs vfs, InodeId parent, String name, String path) {
    Attributes found;
    try {
      found = vfs.lookup(parent, FileName.of(name));
    } catch (FsException e) {
      throw e.errno() == Errno.ENOENT
          ? refusal(e.errno(), path, "'" + name + "' does not exist")
          : e;
    }
    if (found.type() != FileType.DIRECTORY) {
      throw refusal(Errno.ENOTDIR, path, "'" + name + "' is not a directory");
    }
    return found.inode();
  }

  private static FsException refusal(Errno errno, String path, String cause) {
    return new FsException(
        errno,
        "subdir=%s: %s; name an existing directory from the filesystem's root, without symlinks"
            .formatted(path, cause));
  }
}
