package io.distfs.mount.jnr;

import io.distfs.client.vfs.Vfs;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import org.jspecify.annotations.Nullable;

/**
 * Refuses what an ACL forbids. At this protocol version the kernel checks only the mode, whose
 * group bits are the ACL's mask. Thread-safe.
 *
 * @param isEnabled whether the mount checks permissions at all
 */
record AclChecks(Vfs vfs, Callers callers, boolean isEnabled) {
  private static final int ACCESS_MODE = 3;
  private static final int READ_ONLY = 0;
  private static final int WRITE_ONLY = 1;
  private static final int TRUNCATE = 01000;

  /** The kernel's __FMODE_EXEC: the open of execve(2). */
  private static final int EXECUTE = 040;

  void requireOpen(long request, long inode, int flags) {
    if ((flags & ACCESS_MODE) != WRITE_ONLY) {
      require(request, inode, (flags & EXECUTE) != 0 ? Permission.SEARCH : Permission.READ);
    }
    if ((flags & (ACCESS_MODE | TRUNCATE)) != READ_ONLY) {
      require(request, inode, Permission.WRITE);
    }
  }

  /** EACCES. */
  void require(long request, long inode, Permission wanted) {
    Credentials caller = callers.of(request);
    if (!isEnabled || caller.isRoot()) {
      return;
    }
    Attributes attributes = vfs.getAttributes(new InodeId(inode));
    if (attributes.bare() || attributes.uid() == caller.uid()) {
      return;
    }
    ByteString acl = aclOf(attributes.inode());
    if (acl != null && !wanted.isGranted(attributes, acl, callers.withGroups(request))) {
      throw new FsException(
          Errno.EACCES, "the ACL of inode " + inode + " refuses uid " + caller.uid());
    }
  }

  private @Nullable ByteString aclOf(InodeId inode) {
    try {
      return vfs.getXattr(inode, AccessListNames.ACCESS);
    } catch (FsException e) {
      if (e.errno() != Errno.ENODATA) {
        throw e;
      }
      return null;
    }
  }
}
