package io.distfs.rules.apply;

import static io.distfs.shared.fs.AccessListNames.ACCESS;
import static io.distfs.shared.fs.AccessListNames.DEFAULT;

import io.distfs.rules.inode.AccessList;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.message.Mutation;
import org.jspecify.annotations.Nullable;

/**
 * Access control lists of inodes: set, removed, kept in step with the mode; as the kernel's
 * fs/posix_acl.c does it for ext4. They are stored as extended attributes in canonical form; an
 * access list that says no more than the mode is not stored. What they permit is the kernel's to
 * judge. Stateless.
 */
final class AccessListRule {
  private static final int SET_GID = 02000;
  private static final int PERMISSIONS = 0777;

  private AccessListRule() {}

  /** setxattr(2), whose flags the kernel ignores here; true if something changed. */
  static boolean set(Transition transition, Inode inode, Mutation.SetXattr wish) {
    ByteString name = wish.name();
    Credentials who = wish.credentials();
    AccessList given = parse(wish.value());
    checkAllowed(inode, name, given, who);
    if (given == null) {
      return Xattrs.remove(transition.transaction(), inode, name);
    }
    AccessList list = canonical(given);
    if (name.equals(DEFAULT)) {
      return Xattrs.put(transition.transaction(), inode, name, list.encode()) || !wish.leavesSame();
    }
    int before = inode.mode;
    boolean member = who.inGroupOrRoot(inode.gid);
    inode.mode &= member ? ~PERMISSIONS : ~(PERMISSIONS | SET_GID);
    inode.mode |= list.permissions();
    boolean listChanges =
        list.isMinimal()
            ? Xattrs.remove(transition.transaction(), inode, name)
            : Xattrs.put(transition.transaction(), inode, name, list.encode());
    return listChanges || inode.mode != before || !wish.leavesSame();
  }

  /** removexattr(2), which is content where there is none; true if something changed. */
  static boolean remove(Transition transition, Inode inode, ByteString name, Credentials who) {
    checkAllowed(inode, name, null, who);
    return Xattrs.remove(transition.transaction(), inode, name);
  }

  /** The mode was changed by chmod(2): the stored list follows. */
  static void modeChanged(Transition transition, Inode inode) {
    AccessList list = stored(transition.records(), inode, ACCESS);
    if (list != null) {
      ByteString value = list.withPermissions(inode.mode & PERMISSIONS).encode();
      boolean _ = Xattrs.put(transition.transaction(), inode, ACCESS, value);
    }
  }

  static @Nullable AccessList stored(Records records, Inode inode, ByteString name) {
    ByteString value = Xattrs.get(records, inode, name);
    return value == null ? null : parse(value);
  }

  private static void checkAllowed(
      Inode inode, ByteString name, @Nullable AccessList given, Credentials who) {
    Refusal.when(inode.isSymlink(), Errno.EOPNOTSUPP);
    Refusal.when(name.equals(DEFAULT) && !inode.isDirectory() && given != null, Errno.EACCES);
    Refusal.when(!who.isRoot() && who.uid() != inode.uid, Errno.EPERM);
  }

  private static @Nullable AccessList parse(ByteString value) {
    try {
      return AccessList.parse(value);
    } catch (FsException e) {
      throw new Refusal(e.errno());
    }
  }

  private static AccessList canonical(AccessList list) {
    try {
      return list.canonical();
    } catch (FsException e) {
      throw new Refusal(e.errno());
    }
  }
}
