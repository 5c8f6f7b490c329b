package io.distfs.rules.apply;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.XattrNames;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/**
 * setxattr(2), removexattr(2), with the rules of xattr(7) and the kernel's fs/xattr.c. Stateless.
 */
final class XattrRule {
  private static final int CREATE = 1;
  private static final int REPLACE = 2;
  private static final int FLAGS = CREATE | REPLACE | Mutation.SetXattr.SAME_STAYS;
  private static final int STICKY = 01000;

  private XattrRule() {}

  static Result set(Transition transition, Mutation.SetXattr wish) {
    Refusal.when((wish.flags() & ~FLAGS) != 0, Errno.EINVAL);
    XattrNames.check(wish.name());
    Refusal.when(wish.value().length() > Limits.XATTR_VALUE_BYTES_MAX, Errno.E2BIG);
    Inode inode = transition.named(wish.inode());
    FlagRule.requireChangeable(inode);
    if (AccessListNames.has(wish.name())) {
      boolean changes = AccessListRule.set(transition, inode, wish);
      return changes ? changed(transition, inode) : new Result.None();
    }
    checkAllowed(inode, wish.name(), wish.credentials());
    boolean exists = Xattrs.get(transition.records(), inode, wish.name()) != null;
    Refusal.when(exists && (wish.flags() & CREATE) != 0, Errno.EEXIST);
    Refusal.when(!exists && (wish.flags() & REPLACE) != 0, Errno.ENODATA);
    boolean changes = Xattrs.put(transition.transaction(), inode, wish.name(), wish.value());
    return changes || !wish.leavesSame() ? changed(transition, inode) : new Result.None();
  }

  static Result remove(Transition transition, Mutation.RemoveXattr wish) {
    XattrNames.check(wish.name());
    Inode inode = transition.named(wish.inode());
    FlagRule.requireChangeable(inode);
    if (AccessListNames.has(wish.name())) {
      boolean changes = AccessListRule.remove(transition, inode, wish.name(), wish.credentials());
      return changes ? changed(transition, inode) : new Result.None();
    }
    checkAllowed(inode, wish.name(), wish.credentials());
    Refusal.when(!Xattrs.remove(transition.transaction(), inode, wish.name()), Errno.ENODATA);
    return changed(transition, inode);
  }

  private static void checkAllowed(Inode inode, ByteString name, Credentials who) {
    if (XattrNames.isUser(name)) {
      Refusal.when(!inode.isRegular() && !inode.isDirectory(), Errno.EPERM);
      boolean sticky = inode.isDirectory() && (inode.mode & STICKY) != 0;
      Refusal.when(sticky && !who.isRoot() && who.uid() != inode.uid, Errno.EPERM);
    } else {
      Refusal.when(!who.isRoot(), Errno.EPERM);
    }
  }

  private static Result changed(Transition transition, Inode inode) {
    inode.ctime = transition.now();
    transition.touch(inode);
    return new Result.None();
  }
}
