package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@link Table#TRASH}. An orphan is <em>pending</em> while its row has its orphan number; the trash
 * is then one of its holders, so it is not collected. Stateless.
 *
 * <pre>
 *   1 | inode     -> TrashRecord
 *   2 | directory -> number of pending inodes that were removed from it
 *   3 | directory -> the tree that stands for it, while it is pending
 *   4 | directory | run | inode  -> where it lies in the trash, until the directory's tree takes it
 *   5 | directory | run | cookie -> TrashRecord of a hard link, for the directory's tree
 *   6 | directory | 2^63 - 1 - path   the directories of the trash that collect its removals
 *   7 | directory | run | cookie -> TrashRecord of a hard link that is pending by itself
 *   8 | inode | directory | cookie -> days, for each row under 5
 *   9 | inode     -> for each file with {@code TrashedLinks}, the quotas that it may grow in
 *  10 | 0         -> number of directories that have left the trash
 * </pre>
 */
public final class TrashTable {
  /** Levels of directories that are followed; it bounds the cost of one removal. */
  public static final int DEPTH_MAX = 1_024;

  public static final int RECORD_TAG = 1;
  public static final int CHILDREN_TAG = 2;
  public static final int TREE_TAG = 3;
  public static final int ARRIVED_TAG = 4;
  public static final int LINK_TAG = 5;
  public static final int PATH_TAG = 6;
  public static final int LAST_LINK_TAG = 7;
  public static final int AWAITED_TAG = 8;
  public static final int COUNTED_TAG = 9;
  public static final int DEPARTURES_TAG = 10;

  private TrashTable() {}

  public static @Nullable TrashRecord record(MetaReader reader, InodeId inode) {
    byte[] value = reader.get(Table.TRASH, Keys.tagged(RECORD_TAG, inode.value()));
    return value == null ? null : TrashRecord.decode(value);
  }

  /** The row of an inode with this orphan number, if it is pending; else null. */
  public static @Nullable TrashRecord pending(
      MetaReader reader, InodeId inode, long orphanSequence) {
    TrashRecord record = record(reader, inode);
    return record != null && record.sequence() == orphanSequence ? record : null;
  }

  public static void put(MetaTransaction transaction, InodeId inode, TrashRecord record) {
    transaction.put(Table.TRASH, Keys.tagged(RECORD_TAG, inode.value()), record.encode());
  }

  /** Deletes an inode's record, with the rows that lead to it. */
  public static void delete(MetaTransaction transaction, InodeId inode) {
    TrashRecord record = TrashState.read(transaction) == null ? null : record(transaction, inode);
    if (record == null) {
      return;
    }
    transaction.delete(Table.TRASH, Keys.tagged(RECORD_TAG, inode.value()));
    switch (record.kind()) {
      case PLAIN -> {}
      case REMOVED, TREE -> transaction.delete(Table.TRASH, arrivedKey(record, inode));
      case PATH -> transaction.delete(Table.TRASH, pathKey(record.origin().inode(), inode));
    }
  }

  /** The tree of a pending directory, or null; a user may have restored or removed it. */
  public static @Nullable InodeId tree(MetaReader reader, InodeId directory) {
    byte[] value = reader.get(Table.TRASH, Keys.tagged(TREE_TAG, directory.value()));
    return value == null ? null : new InodeId(NumberCodec.decode(value));
  }

  public static void setTree(
      MetaTransaction transaction, InodeId directory, @Nullable InodeId tree) {
    byte[] key = Keys.tagged(TREE_TAG, directory.value());
    if (tree == null) {
      transaction.delete(Table.TRASH, key);
    } else {
      transaction.put(Table.TRASH, key, NumberCodec.encode(tree.value()));
    }
  }

  public static byte[] arrivedKey(TrashRecord record, InodeId inode) {
    return Keys.tagged(ARRIVED_TAG, record.directory().value(), record.run(), inode.value());
  }

  /** The rows of one run under {@link #ARRIVED_TAG} or {@link #LINK_TAG}, from a number on. */
  public static MetaReader.Cursor ofRun(
      MetaReader reader, int tag, InodeId directory, long run, long from) {
    return reader.scan(
        Table.TRASH,
        Keys.tagged(tag, directory.value(), run, from),
        Keys.tagged(tag, directory.value(), run, Long.MAX_VALUE));
  }

  /** Whether a run has left something for the tree of its directory. */
  public static boolean hasRun(MetaReader reader, InodeId directory, long run) {
    try (MetaReader.Cursor arrived = ofRun(reader, ARRIVED_TAG, directory, run, 0);
        MetaReader.Cursor links = ofRun(reader, LINK_TAG, directory, run, 0)) {
      return arrived.next() || links.next();
    }
  }

  public static byte[] awaitedKey(TrashRecord link, long cookie) {
    return Keys.tagged(
        AWAITED_TAG, link.origin().inode().value(), link.directory().value(), cookie);
  }

  /** The period of a removed link of this file that waits for its tree; 0 if none does. */
  public static int awaitedDays(MetaReader reader, InodeId file) {
    try (MetaReader.Cursor rows =
        reader.scan(
            Table.TRASH,
            Keys.tagged(AWAITED_TAG, file.value()),
            Keys.tagged(AWAITED_TAG, file.value() + 1))) {
      return rows.next() ? (int) NumberCodec.decode(rows.value()) : 0;
    }
  }

  /** The step for a row of four numbers. */
  public static TrashChange.Step step(TrashChange.Step.Kind kind, byte[] key) {
    return new TrashChange.Step(
        kind,
        new InodeId(Keys.numberAt(key, 1)),
        Keys.numberAt(key, 1 + Long.BYTES),
        Keys.numberAt(key, 1 + 2 * Long.BYTES));
  }

  public static void addPath(MetaTransaction transaction, InodeId directory, InodeId path) {
    transaction.put(Table.TRASH, pathKey(directory, path), NumberCodec.presence());
  }

  /** The directories of the trash that collect a directory's removals, newest first. */
  public static List<InodeId> paths(
      MetaReader reader, InodeId directory, InodeId below, int countMax) {
    List<InodeId> paths = new ArrayList<>();
    byte[] from = pathKey(directory, new InodeId(below.value() - 1));
    try (MetaReader.Cursor rows =
        reader.scan(Table.TRASH, from, Keys.tagged(PATH_TAG, directory.value() + 1))) {
      while (paths.size() < countMax && rows.next()) {
        paths.add(new InodeId(Long.MAX_VALUE - Keys.numberAt(rows.key(), 1 + Long.BYTES)));
      }
    }
    return paths;
  }

  private static byte[] pathKey(InodeId directory, InodeId path) {
    return Keys.tagged(PATH_TAG, directory.value(), Long.MAX_VALUE - path.value());
  }

  public static long pendingChildren(MetaReader reader, InodeId directory) {
    byte[] value = reader.get(Table.TRASH, Keys.tagged(CHILDREN_TAG, directory.value()));
    return value == null ? 0 : NumberCodec.decode(value);
  }

  /** An inode begins (1) or ceases (-1) to be pending. */
  public static void countPending(MetaTransaction transaction, TrashRecord record, int change) {
    byte[] key = Keys.tagged(CHILDREN_TAG, record.directory().value());
    long children = pendingChildren(transaction, record.directory()) + change;
    if (children == 0) {
      transaction.delete(Table.TRASH, key);
    } else {
      transaction.put(Table.TRASH, key, NumberCodec.encode(children));
    }
    TrashState.update(transaction, state -> state.plusPending(change));
  }
}
