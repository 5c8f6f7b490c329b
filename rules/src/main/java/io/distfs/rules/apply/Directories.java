package io.distfs.rules.apply;

import io.distfs.rules.inode.Protection;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;

/** Changes of directory entries, and what every one of them does to times and hints. Stateless. */
final class Directories {

  private Directories() {}

  /** The entry of that name: ENOENT. */
  static Dentry entry(Transition transition, Inode directory, FileName name) {
    Dentry entry = transition.records().dentry(directory.id, name);
    if (entry == null) {
      boolean isList = SnapshotRule.isListName(transition.transaction(), directory.id, name);
      throw new Refusal(isList ? Errno.EROFS : Errno.ENOENT);
    }
    return entry;
  }

  /** A new name; its cookie is above all earlier ones. */
  static void add(Transition transition, Inode directory, FileName name, Inode child) {
    Refusal.when(
        !transition.isPromised()
            && SnapshotRule.isListName(transition.transaction(), directory.id, name),
        Errno.EEXIST);
    long cookie = directory.nextCookie++;
    directory.entries++;
    put(transition, directory, new Dentry(name, child.id, child.type(), cookie), child);
  }

  /** The name stays, with its cookie (so a listing sees it exactly once), and names another. */
  static void replace(Transition transition, Inode directory, Dentry old, Inode child) {
    transition.primaries().detach(directory.id, old);
    redirect(transition, directory, old, child);
  }

  /** Two names swap their inodes. */
  static void exchange(Transition transition, Inode from, Dentry source, Inode to, Dentry target) {
    transition.primaries().detach(from.id, source);
    transition.primaries().detach(to.id, target);
    redirect(transition, from, source, transition.linked(target.inode()));
    redirect(transition, to, target, transition.linked(source.inode()));
  }

  private static void redirect(Transition transition, Inode directory, Dentry old, Inode child) {
    put(transition, directory, new Dentry(old.name(), child.id, child.type(), old.cookie()), child);
  }

  static void remove(Transition transition, Inode directory, Dentry entry) {
    MetaTransaction transaction = transition.transaction();
    transaction.delete(Table.DENTRY, Keys.dentry(directory.id, entry.name()));
    transaction.delete(Table.COOKIE, Keys.cookie(directory.id, entry.cookie()));
    transition.primaries().detach(directory.id, entry);
    directory.entries--;
    changed(transition, directory);
  }

  /**
   * One link less. A directory loses all of them; what has none left becomes an orphan. ENOTEMPTY
   * for a directory with snapshots, so that they survive {@code rm -rf}.
   *
   * @return its number among the orphans, 0 if links remain
   */
  static long unlinked(Transition transition, Inode directory, Dentry entry, Inode victim) {
    if (victim.isDirectory()) {
      SnapshotRule.beforeRemoval(transition, victim.id);
    }
    victim.nlink = victim.isDirectory() ? 0 : victim.nlink - 1;
    victim.ctime = transition.now();
    transition.touch(victim);
    if (victim.nlink > 0) {
      loseHint(directory, entry, victim);
      transition.scope().linkRemoved(transition, directory.id, victim);
      return 0;
    }
    victim.parentCookie = 0;
    if (!victim.isDirectory()) {
      victim.parent = lastDirectory(transition, directory);
    }
    return Orphans.add(transition, victim);
  }

  /** In the trash that is its root, which outlasts the purge of the directory. */
  private static long lastDirectory(Transition transition, Inode directory) {
    if (transition.level() < Level.RESILIENCE) {
      return 0;
    }
    InodeId trash = transition.trashGuard().root();
    return (trash != null && transition.trashGuard().holds(directory) ? trash : directory.id)
        .value();
  }

  /** The hint of a file that keeps other names must not point to one that is gone. */
  static void loseHint(Inode directory, Dentry entry, Inode child) {
    if (Links.isPrimary(child, directory.id, entry.cookie())) {
      child.parent = 0;
      child.parentCookie = 0;
    }
  }

  /** Whether a directory takes new names: ENOENT if it is removed, EPERM if it is immutable. */
  static void checkAdding(Inode directory) {
    Refusal.when(directory.nlink == 0, Errno.ENOENT);
    FlagRule.requireAppendable(directory);
  }

  /**
   * Whether a name may go, or lead elsewhere: EPERM if the directory or what it names is protected
   * by its flags, or by the sticky bit, for all but the owner of either and root.
   */
  static void checkRemoval(Inode directory, Inode victim, Credentials who) {
    FlagRule.requireChangeable(directory);
    FlagRule.requireChangeable(victim);
    boolean allowed = Protection.stickyBitAllows(directory.mode, directory.uid, victim.uid, who);
    Refusal.when(!allowed, Errno.EPERM);
  }

  /** An entry of the directory changed: its times say so. */
  static void changed(Transition transition, Inode directory) {
    directory.mtime = transition.now();
    directory.ctime = transition.now();
    transition.touch(directory);
  }

  private static void put(Transition transition, Inode directory, Dentry entry, Inode child) {
    transition.trashGuard().checkAdding(directory);
    MetaTransaction transaction = transition.transaction();
    transaction.put(
        Table.DENTRY, Keys.dentry(directory.id, entry.name()), DentryCodec.encodeDentry(entry));
    transaction.put(
        Table.COOKIE, Keys.cookie(directory.id, entry.cookie()), DentryCodec.encodeCookie(entry));
    transition.primaries().attach(child, directory.id, entry.cookie());
    transition.touch(child);
    changed(transition, directory);
  }
}
