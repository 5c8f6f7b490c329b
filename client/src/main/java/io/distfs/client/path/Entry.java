package io.distfs.client.path;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a path ends. All its directories exist. Immutable.
 *
 * @param way the directories from the root to the {@link #parent}
 * @param name null for the root, and for a path that ends in "." or ".."
 * @param found null if the directory has no such name
 * @param realPath the names from the root, without dots or followed links
 */
public record Entry(
    List<Attributes> way,
    @Nullable FileName name,
    @Nullable Attributes found,
    List<FileName> realPath) {
  /** The directory in which the last name was looked up. */
  public Attributes parent() {
    return way.getLast();
  }

  /** The inode. ENOENT. */
  public Attributes existing() {
    if (found == null) {
      throw new FsException(Errno.ENOENT, "'" + name + "' does not exist");
    }
    return found;
  }

  /** The name for a new entry. EEXIST. */
  public FileName freeName() {
    if (name == null || found != null) {
      throw new FsException(Errno.EEXIST, "the name is taken");
    }
    return name;
  }

  /** The name to remove or replace. EBUSY if there is none. */
  public FileName ownName() {
    if (name == null) {
      throw new FsException(Errno.EBUSY, "the path is the root, or ends in '.' or '..'");
    }
    return name;
  }
}
