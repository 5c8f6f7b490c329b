package io.distfs.rules.apply;

import io.distfs.rules.inode.Protection;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Refusal;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/**
 * chattr(1), and what the flags forbid everybody, the superuser too: EPERM as the kernel's {@code
 * IS_IMMUTABLE} and {@code IS_APPEND} have it. Stateless.
 *
 * <p>Whether the content of a file may change is judged by the client when it is opened, as what is
 * written through it later must not be lost: writes, fallocate(2) and ftruncate(2) are taken
 * whatever the flags say.
 */
final class FlagRule {

  private FlagRule() {}

  static Result set(Transition transition, Mutation.SetFlags wish) {
    Refusal.when((wish.flags() & ~InodeFlags.ALL) != 0, Errno.EOPNOTSUPP);
    Inode inode = transition.named(wish.inode());
    Refusal.when(!inode.isRegular() && !inode.isDirectory(), Errno.EOPNOTSUPP);
    Credentials who = wish.credentials();
    int changed = inode.flags ^ wish.flags();
    boolean protects = !Protection.isChangeable(changed);
    Refusal.when(!who.isRoot() && (protects || who.uid() != inode.uid), Errno.EPERM);
    boolean staysImmutable = (inode.flags & wish.flags() & InodeFlags.IMMUTABLE) != 0;
    Refusal.when(staysImmutable && changed != 0, Errno.EPERM);
    inode.flags = wish.flags();
    inode.ctime = transition.now();
    transition.touch(inode);
    return new Result.Changed(inode.attributes());
  }

  /** EPERM for what is immutable or append-only. */
  static void requireChangeable(Inode inode) {
    Refusal.when(!Protection.isChangeable(inode.flags), Errno.EPERM);
  }

  /** EPERM for what is immutable. */
  static void requireAppendable(Inode inode) {
    Refusal.when(!Protection.isAppendable(inode.flags), Errno.EPERM);
  }
}
