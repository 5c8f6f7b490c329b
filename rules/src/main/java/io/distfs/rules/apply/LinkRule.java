package io.distfs.rules.apply;

import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LinkIndex;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Result;

/**
 * Maintains {@link Links} as directory entries change, and builds them for a filesystem that is
 * older than they are. Stateless.
 */
final class LinkRule {
  /** One inode read each: some milliseconds per command. */
  static final int ENTRIES_PER_COMMAND = 1024;

  private LinkRule() {}

  /** An inode gets an entry. Before links were indexed, the newest one was the primary. */
  static void attach(Transition transition, Inode child, InodeId directory, long cookie) {
    if (child.parentCookie == 0
        || child.isDirectory()
        || transition.level() < Level.DATA_SERVICES) {
      child.parent = directory.value();
      child.parentCookie = cookie;
    } else {
      transition
          .transaction()
          .put(
              Table.LINK,
              Links.key(child.id, Links.PRESENT, directory, cookie),
              NumberCodec.presence());
    }
  }

  /** An entry goes, before its inode's link count drops and before that gets another entry. */
  static void detach(Transition transition, InodeId directory, Dentry entry) {
    if (transition.level() < Level.DATA_SERVICES || entry.type() == FileType.DIRECTORY) {
      return;
    }
    MetaTransaction transaction = transition.transaction();
    Inode child = transition.linked(entry.inode());
    byte[] own = Links.key(child.id, Links.PRESENT, directory, entry.cookie());
    if (!Links.isPrimary(child, directory, entry.cookie())) {
      transaction.delete(Table.LINK, own);
      return;
    }
    byte[] heir = child.nlink > 1 ? Links.another(transaction, child.id, own) : null;
    child.parent = heir == null ? 0 : Links.directory(heir).value();
    child.parentCookie = heir == null ? 0 : Links.cookie(heir);
    if (heir != null) {
      transaction.delete(Table.LINK, heir);
    }
  }

  /** Continues the pass over all entries. Changes made during it maintain their own links. */
  static Result indexNext(Transition transition) {
    MetaTransaction transaction = transition.transaction();
    LinkIndex position = LinkIndex.read(transaction);
    if (position == null) {
      return new Result.Collected(0, false);
    }
    try (MetaReader.Cursor cursor = transaction.scan(Table.COOKIE, position.nextKey(), Keys.END)) {
      for (int done = 0; cursor.next(); done++) {
        byte[] key = cursor.key();
        if (done == ENTRIES_PER_COMMAND) {
          transaction.put(Table.META, Keys.META_LINK_INDEX, position.advanced(done, key));
          return new Result.Collected(0, true);
        }
        index(
            transition,
            new InodeId(Keys.numberAt(key, 0)),
            DentryCodec.decodeCookie(Keys.numberAt(key, Long.BYTES), cursor.value()));
      }
    }
    transaction.delete(Table.META, Keys.META_LINK_INDEX);
    return new Result.Collected(0, false);
  }

  private static void index(Transition transition, InodeId directory, Dentry entry) {
    Inode child = transition.linked(entry.inode());
    if (!Links.isPrimary(child, directory, entry.cookie())) {
      if (child.parentCookie == 0) {
        transition.changeInPlace(child);
      }
      attach(transition, child, directory, entry.cookie());
    }
  }
}
