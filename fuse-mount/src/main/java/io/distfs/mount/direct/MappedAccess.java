package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.ACCESS_IN;
import static io.distfs.mount.direct.KernelStructs.GETXATTR_IN;
import static io.distfs.mount.direct.KernelStructs.LINK_IN;
import static io.distfs.mount.direct.KernelStructs.OPEN_IN;
import static io.distfs.mount.direct.KernelStructs.RENAME2_IN;
import static io.distfs.mount.direct.KernelStructs.RENAME_IN;
import static io.distfs.mount.direct.KernelStructs.SETATTR_IN;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.FailedLookups;
import io.distfs.rules.inode.MappedPermission;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.XattrNamespace;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.wire.ServiceAttribute;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the permissions of callers on a mount whose key maps users, in the order in which the
 * kernel would. The kernel knows only who they really are. The servers refuse too, but a write
 * would learn that late, and they accept whatever any user of the mapping may do. What needs the
 * owner is left to the rules, which get the mapped credentials. Thread-safe.
 */
final class MappedAccess {
  private static final int READ = Permission.READ.bit();
  private static final int WRITE = Permission.WRITE.bit();
  private static final int EXECUTE = Permission.SEARCH.bit();
  private static final int STICKY = 01000;
  private static final int SET_UID = 04000;
  private static final int SET_GID_PROGRAM = 02010;

  private static final int SETS_OWNER = 1 << 1;
  private static final int SETS_GROUP = 1 << 2;
  private static final int SETS_SIZE = 1 << 3;
  private static final int BY_DESCRIPTOR = 1 << 6;
  private static final int SETS_BOTH_TIMES_TO_NOW = (1 << 7) | (1 << 8);
  private static final Path PROTECTED_HARDLINKS = Path.of("/proc/sys/fs/protected_hardlinks");
  private static final Logger LOG = LoggerFactory.getLogger(MappedAccess.class);

  private static final long OPEN_FLAGS = at(OPEN_IN, "flags");
  private static final long ACCESS_MASK = at(ACCESS_IN, "mask");
  private static final long SETATTR_VALID = at(SETATTR_IN, "valid");
  private static final long SETATTR_UID = at(SETATTR_IN, "uid");
  private static final long SETATTR_GID = at(SETATTR_IN, "gid");
  private static final long LINK_INODE = at(LINK_IN, "oldnodeid");
  private static final long RENAME_TARGET = at(RENAME_IN, "newdir");
  private static final long RENAME2_FLAGS = at(RENAME2_IN, "flags");

  private final Vfs vfs;
  private final UserMapping mapping;
  private final long setXattrName;

  MappedAccess(Vfs vfs, UserMapping mapping, Negotiation negotiation) {
    this.vfs = vfs;
    this.mapping = mapping;
    this.setXattrName = XattrOperations.setBytes(negotiation);
  }

  /** Throws what the request fails with, if the caller may not make it. */
  void check(Exchange exchange) {
    if (exchange.pid() == 0 && !exchange.isRemapped()) {
      return; // the kernel has judged it, by groups that cannot be read in another PID namespace
    }
    switch (exchange.opcode()) {
      case Opcodes.LOOKUP -> lookup(exchange);
      case Opcodes.OPEN -> open(exchange);
      case Opcodes.OPENDIR -> require(exchange, node(exchange), READ);
      case Opcodes.ACCESS ->
          require(exchange, node(exchange), exchange.intAt(ACCESS_MASK) & (READ | WRITE | EXECUTE));
      case Opcodes.CREATE, Opcodes.TMPFILE, Opcodes.MKNOD, Opcodes.MKDIR, Opcodes.SYMLINK ->
          require(exchange, node(exchange), WRITE | EXECUTE);
      case Opcodes.UNLINK, Opcodes.RMDIR -> {
        Attributes _ = requireRemovable(exchange, node(exchange), exchange.nameAt(0));
      }
      case Opcodes.RENAME -> rename(exchange, 0, RENAME_IN.byteSize());
      case Opcodes.RENAME2 ->
          rename(exchange, exchange.intAt(RENAME2_FLAGS), RENAME2_IN.byteSize());
      case Opcodes.LINK -> link(exchange);
      case Opcodes.SETATTR -> setAttributes(exchange);
      case Opcodes.GETXATTR -> xattr(exchange, GETXATTR_IN.byteSize(), READ);
      case Opcodes.SETXATTR -> xattr(exchange, setXattrName, WRITE);
      case Opcodes.REMOVEXATTR -> xattr(exchange, 0, WRITE);
      default -> {} // through a descriptor, or open to everybody
    }
  }

  private void lookup(Exchange exchange) {
    byte[] name = exchange.stringAt(0);
    if (FileName.isDots(name)) {
      return; // the kernel resolves a file handle
    }
    try {
      require(exchange, node(exchange), EXECUTE);
    } catch (FsException e) {
      throw FailedLookups.isJudged(e)
          ? e
          : FailedLookups.unjudged(vfs, exchange.node(), FileName.of(name), e);
    }
  }

  private void open(Exchange exchange) {
    int flags = exchange.intAt(OPEN_FLAGS);
    int reads = OpenFlags.isWriteOnly(flags) ? 0 : READ;
    int writes = OpenFlags.modifies(flags) ? WRITE : 0;
    require(
        exchange, node(exchange), (flags & OpenFlags.FMODE_EXEC) != 0 ? EXECUTE : reads | writes);
  }

  /** The old name, a NUL, the new name. */
  private void rename(Exchange exchange, int flags, long names) {
    byte[] name = exchange.stringAt(names);
    Attributes from = node(exchange);
    Attributes to = vfs.getAttributes(exchange.nodes().inode(exchange.longAt(RENAME_TARGET)));
    Attributes moved = requireRemovable(exchange, from, FileName.of(name));
    Attributes replaced = requireRemovable(exchange, to, exchange.nameAt(names + name.length + 1));
    if (!from.inode().equals(to.inode())) {
      requireMovable(exchange, moved);
      requireMovable(exchange, (flags & Mutation.Rename.EXCHANGE) == 0 ? null : replaced);
    }
  }

  /** A directory that gets another parent has its ".." changed. */
  private void requireMovable(Exchange exchange, @Nullable Attributes inode) {
    if (inode != null && inode.type() == FileType.DIRECTORY) {
      require(exchange, inode, WRITE);
    }
  }

  /** Returns what the name leads to; null if it is free. */
  private @Nullable Attributes requireRemovable(
      Exchange exchange, Attributes directory, FileName name) {
    require(exchange, directory, WRITE | EXECUTE);
    Attributes entry = find(directory, name);
    if (entry != null
        && (directory.mode() & STICKY) != 0
        && !owns(exchange, directory)
        && !owns(exchange, entry)) {
      throw new FsException(Errno.EPERM, "'" + name + "' is another user's, in a sticky directory");
    }
    return entry;
  }

  private @Nullable Attributes find(Attributes directory, FileName name) {
    try {
      return vfs.lookup(directory.inode(), name);
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      return null;
    }
  }

  private void link(Exchange exchange) {
    Attributes file = vfs.getAttributes(exchange.nodes().inode(exchange.longAt(LINK_INODE)));
    boolean isSafe =
        file.type() == FileType.REGULAR
            && (file.mode() & SET_UID) == 0
            && (file.mode() & SET_GID_PROGRAM) != SET_GID_PROGRAM
            && isGranted(exchange, file, READ | WRITE);
    if (!isSafe && !owns(exchange, file) && protectsHardLinks()) {
      throw new FsException(
          Errno.EPERM, "fs.protected_hardlinks forbids a link to inode " + file.inode());
    }
    require(exchange, node(exchange), WRITE | EXECUTE);
  }

  private static boolean protectsHardLinks() {
    try {
      return !Files.readString(PROTECTED_HARDLINKS).startsWith("0");
    } catch (IOException e) {
      LOG.debug("{} cannot be read, and is taken to be on", PROTECTED_HARDLINKS, e);
      return true;
    }
  }

  private void setAttributes(Exchange exchange) {
    int valid = exchange.intAt(SETATTR_VALID);
    boolean truncatesByName = (valid & (SETS_SIZE | BY_DESCRIPTOR)) == SETS_SIZE;
    boolean touches = (valid & (SETS_SIZE | SETS_BOTH_TIMES_TO_NOW)) == SETS_BOTH_TIMES_TO_NOW;
    if ((valid & (SETS_OWNER | SETS_GROUP)) != 0
        && !mayChown(exchange, valid)) { // before the set-ID bits go
      throw new FsException(
          Errno.EPERM, "the mapped user may not give away inode " + exchange.node());
    }
    if (truncatesByName || (touches && !owns(exchange, node(exchange)))) {
      require(exchange, node(exchange), WRITE);
    }
  }

  private boolean mayChown(Exchange exchange, int valid) {
    Attributes inode = node(exchange);
    int group = exchange.intAt(SETATTR_GID);
    return owns(exchange, inode)
        && ((valid & SETS_OWNER) == 0 || exchange.intAt(SETATTR_UID) == inode.uid())
        && ((valid & SETS_GROUP) == 0
            || group == inode.gid()
            || exchange.callerWithGroups().inGroup(group));
  }

  private void xattr(Exchange exchange, long nameOffset, int bits) {
    ByteString name = ByteString.wrap(exchange.stringAt(nameOffset));
    if (!XattrNamespace.USER.has(name) || ServiceAttribute.isReserved(name)) {
      return;
    }
    Attributes inode = node(exchange);
    if (bits == WRITE
        && inode.type() == FileType.DIRECTORY
        && (inode.mode() & STICKY) != 0
        && !owns(exchange, inode)) {
      throw new FsException(
          Errno.EPERM, "inode " + inode.inode() + " is another user's sticky directory");
    }
    require(exchange, inode, bits);
  }

  private Attributes node(Exchange exchange) {
    return vfs.getAttributes(exchange.node());
  }

  private static boolean owns(Exchange exchange, Attributes inode) {
    return exchange.caller().uid() == inode.uid();
  }

  private void require(Exchange exchange, Attributes inode, int bits) {
    if (!isGranted(exchange, inode, bits)
        || ((bits & WRITE) != 0 && MappedPermission.hasForeignSetId(mapping, inode))) {
      throw new FsException(
          Errno.EACCES,
          "user "
              + Integer.toUnsignedString(exchange.caller().uid())
              + " lacks permission on inode "
              + inode.inode());
    }
  }

  /** A caller's groups cost as much as a request, so they are read only where they can decide. */
  private boolean isGranted(Exchange exchange, Attributes inode, int bits) {
    if (owns(exchange, inode)) {
      return Permission.areGranted(bits, inode, ByteString.EMPTY, exchange.caller());
    }
    ByteString acl = inode.bare() ? ByteString.EMPTY : aclOf(inode);
    boolean groupsMatter = acl.length() > 0 || (((inode.mode() >> 3) ^ inode.mode()) & bits) != 0;
    return Permission.areGranted(
        bits, inode, acl, groupsMatter ? exchange.callerWithGroups() : exchange.caller());
  }

  private ByteString aclOf(Attributes inode) {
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
