package io.distfs.rules.apply;

import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.TrashRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/** unlink(2) and rmdir(2); the order of refusals is that of the kernel's may_delete. Stateless. */
final class RemoveRule {
  private RemoveRule() {}

  static Result unlink(Transition transition, Mutation.Unlink wish) {
    Inode parent = transition.directory(wish.parent());
    Dentry entry = Directories.entry(transition, parent, wish.name());
    Inode victim = transition.linked(entry.inode());
    Directories.checkRemoval(parent, victim, wish.credentials());
    Refusal.when(victim.isDirectory(), Errno.EISDIR);
    return removed(transition, parent, entry, origin(parent, victim, wish.run(), 0));
  }

  static Result removeDirectory(Transition transition, Mutation.RemoveDirectory wish) {
    Inode parent = transition.directory(wish.parent());
    Dentry entry = Directories.entry(transition, parent, wish.name());
    Inode victim = transition.linked(entry.inode());
    Directories.checkRemoval(parent, victim, wish.credentials());
    Refusal.when(!victim.isDirectory(), Errno.ENOTDIR);
    Refusal.when(victim.entries != 0, Errno.ENOTEMPTY);
    parent.nlink--;
    return removed(
        transition, parent, entry, origin(parent, victim, wish.run(), wish.contentRun()));
  }

  static TrashRecord.Origin origin(Inode parent, Inode victim, long run, long contentRun) {
    return new TrashRecord.Origin(
        TrashRecord.Kind.REMOVED, victim.id, run, contentRun, parent.mtime);
  }

  private static Result removed(
      Transition transition, Inode parent, Dentry entry, TrashRecord.Origin origin) {
    Inode victim = transition.linked(entry.inode());
    Directories.remove(transition, parent, entry);
    long orphanSequence = Directories.unlinked(transition, parent, entry, victim);
    TrashRule.removed(transition, parent, entry, origin);
    return new Result.Removed(victim.attributes(), parent.attributes(), orphanSequence);
  }
}
