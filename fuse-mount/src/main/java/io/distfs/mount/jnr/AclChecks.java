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
import io.distfs.shared.libc.OpenFlags;
import org.jspecify.annotations.Nullable;

/**
 * Refuses what an ACL forbids. At this protocol version the kernel checks only the mode, whose
 * group bits are the ACL's mask. Thread-safe.
 *
 * @param isEnabled whether the mount checks permissions at all
 */
record AclChecks(Vfs vfs, Callers callers, boolean isEnabled) {

  void requireOpen(long request, long inode, int flags) {
    if (!OpenFlags.isWriteOnly(flags)) {
      require(
          request,
          inode,
          (flags & OpenFlags.FMODE_EXEC) != 0 ? Permission.SEARCH : Permission.READ);
    }
    if (OpenFlags.modifies(flags)) {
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
