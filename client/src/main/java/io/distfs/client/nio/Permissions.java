package io.distfs.client.nio;

import io.distfs.client.path.Entry;
import io.distfs.client.vfs.Vfs;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import java.util.stream.Stream;

/**
 * The checks that the kernel makes for a mount. Like those, they bind the program and not a
 * modified client. Thread-safe; blocks.
 */
final class Permissions {
  private static final int SET_UID = 04000;
  private static final int SET_GID_PROGRAM = 02010;
  private static final int STICKY = 01000;
  private static final int ANY_EXECUTE = 0111;

  private final Vfs vfs;
  private final Credentials caller;

  Permissions(Vfs vfs, Credentials caller) {
    this.vfs = vfs;
    this.caller = caller;
  }

  /** EACCES unless the mode or the ACL grants all of these. */
  void require(Attributes inode, Permission... wanted) {
    int bits = Stream.of(wanted).mapToInt(Permission::bit).reduce(0, (one, other) -> one | other);
    boolean executes = (bits & Permission.SEARCH.bit()) != 0 && inode.type() != FileType.DIRECTORY;
    if ((executes && (inode.mode() & ANY_EXECUTE) == 0)
        || !Permission.areGranted(bits, inode, acl(inode), caller)) {
      throw new FsException(
          Errno.EACCES, "user " + Integer.toUnsignedString(caller.uid()) + " lacks the permission");
    }
  }

  void requireAddition(Entry entry) {
    require(entry.parent(), Permission.WRITE, Permission.SEARCH);
  }

  void requireRemoval(Entry entry) {
    requireAddition(entry);
    if ((entry.parent().mode() & STICKY) != 0 && !owns(entry.parent())) {
      requireOwner(entry.existing());
    }
  }

  /** As with fs.protected_hardlinks, which distributions turn on. */
  void requireLinkable(Attributes inode) {
    int readWrite = Permission.READ.bit() | Permission.WRITE.bit();
    if (inode.type() != FileType.REGULAR
        || (inode.mode() & SET_UID) != 0
        || (inode.mode() & SET_GID_PROGRAM) == SET_GID_PROGRAM
        || !Permission.areGranted(readWrite, inode, acl(inode), caller)) {
      requireOwner(inode);
    }
  }

  /** As xattr(7) has it for the namespace "user". */
  void requireXattrChange(Attributes inode) {
    if (inode.type() != FileType.REGULAR && inode.type() != FileType.DIRECTORY) {
      throw new FsException(Errno.EPERM, "only files and directories have user attributes");
    }
    if (inode.type() == FileType.DIRECTORY && (inode.mode() & STICKY) != 0) {
      requireOwner(inode);
    }
    require(inode, Permission.WRITE);
  }

  /** EPERM. */
  void requireOwner(Attributes inode) {
    if (!owns(inode)) {
      throw new FsException(Errno.EPERM, "the file belongs to another user");
    }
  }

  /** As chown(2) has it. */
  boolean mayGive(Attributes inode, int uid, int gid) {
    return caller.isRoot()
        || (owns(inode) && uid == inode.uid() && (gid == inode.gid() || caller.inGroup(gid)));
  }

  boolean isRoot() {
    return caller.isRoot();
  }

  private boolean owns(Attributes inode) {
    return caller.isRoot() || caller.uid() == inode.uid();
  }

  private ByteString acl(Attributes inode) {
    if (owns(inode) || inode.bare()) {
      return ByteString.EMPTY;
    }
    try {
      return vfs.getXattr(inode.inode(), AccessListNames.ACCESS);
    } catch (FsException e) {
      if (e.errno() != Errno.ENODATA) {
        throw e;
      }
      return ByteString.EMPTY;
    }
  }
}
