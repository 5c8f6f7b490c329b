package io.distfs.rules.apply;

import io.distfs.rules.inode.NewNode;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Makes the directories of the trash. A removed one cannot return itself: kernels that saw its
 * rmdir keep it marked as dead. Stateless.
 */
final class TrashDirectory {
  /** A command takes no further inode once its new directories take this much. */
  static final int BYTES_PER_COMMAND_MAX = 1 << 20;

  /** About what the rows of a directory without xattrs take in memory. */
  private static final int BYTES = 1 << 10;

  private TrashDirectory() {}

  static int bytes(Inode directory) {
    return BYTES + directory.xattrBytes;
  }

  /** An empty directory, to be named by the caller, that is protected like the original. */
  static Inode copy(Transition transition, Inode original, Predicate<Setting> isKept) {
    Refusal.when(transition.counters().nextInode >= SnapshotIds.INODE_MAX, Errno.ENOSPC);
    Inode directory = new Inode(new InodeId(transition.counters().nextInode++));
    directory.mode = original.mode;
    directory.uid = original.uid;
    directory.gid = original.gid;
    directory.atime = transition.now();
    directory.mtime = transition.now();
    directory.ctime = transition.now();
    directory.btime = transition.now();
    directory.nlink = NewNode.EMPTY_DIRECTORY_LINKS;
    directory.size = NewNode.DIRECTORY_BYTES;
    directory.nextCookie = DirectoryEntry.FIRST_COOKIE;
    transition.add(directory);
    copyXattrs(transition, original, directory);
    Map<Setting, Long> settings =
        new StoredSettings(transition.transaction()).own(SettingsOwner.of(original.id));
    settings.keySet().removeIf(isKept.negate());
    if (!settings.isEmpty()) {
      SettingsRule.store(transition, SettingsOwner.of(directory.id), settings);
    }
    if (settings.keySet().stream().anyMatch(Setting::isOfQuota)) {
      transition.quotas().limitsChanged();
    }
    return directory;
  }

  private static void copyXattrs(Transition transition, Inode from, Inode to) {
    if (from.xattrBytes == 0) {
      return;
    }
    try (MetaReader.Cursor cursor =
        transition.transaction().scan(Table.XATTR, Keys.of(from.id), Keys.after(from.id))) {
      while (cursor.next()) {
        Xattrs.put(
            transition.transaction(),
            to,
            ByteString.wrap(Keys.tail(cursor.key())),
            Xattrs.decodeValue(cursor.value()));
      }
    }
  }
}
