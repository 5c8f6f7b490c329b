package io.distfs.server.namespace;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Result;

/**
 * Builds {@link Links} for a filesystem that is older than they are, in one pass over all entries.
 * Changes made meanwhile keep their own links. A row of {@link Table#META} holds the position until
 * the pass is done. Stateless.
 */
final class LinkIndex {
  /** One inode read each: some milliseconds per command. */
  static final int ENTRIES_PER_COMMAND = 1024;

  private static final int VERSION = 1;

  private LinkIndex() {}

  /** The row with which the pass begins. */
  static byte[] start() {
    return position(0, Keys.FIRST);
  }

  /** Whether every file's primary entry and further links are recorded. */
  static boolean isComplete(MetaReader reader) {
    return reader.get(Table.META, Keys.META_LINK_INDEX) == null;
  }

  /** An estimate that is 100 only when the pass is done. */
  static int percent(MetaReader reader) {
    byte[] value = reader.get(Table.META, Keys.META_LINK_INDEX);
    return value == null
        ? 100
        : (int) Math.min(99, 100 * open(value).i64() / new Records(reader).counters().inodes);
  }

  static Result advance(Transition transition) {
    MetaTransaction transaction = transition.transaction();
    byte[] value = transaction.get(Table.META, Keys.META_LINK_INDEX);
    if (value == null) {
      return new Result.Collected(0, false);
    }
    ValueReader in = open(value);
    long before = in.i64();
    try (MetaReader.Cursor cursor = transaction.scan(Table.COOKIE, in.rest(), Keys.END)) {
      for (int done = 0; cursor.next(); done++) {
        byte[] key = cursor.key();
        if (done == ENTRIES_PER_COMMAND) {
          transaction.put(Table.META, Keys.META_LINK_INDEX, position(before + done, key));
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
      Links.attach(transition, child, directory, entry.cookie());
    }
  }

  private static ValueReader open(byte[] value) {
    return new ValueReader("link index position", VERSION, value);
  }

  private static byte[] position(long entries, byte[] nextKey) {
    return new ValueWriter(VERSION, Long.BYTES + nextKey.length)
        .i64(entries)
        .rest(nextKey)
        .toBytes();
  }
}
