package io.distfs.server.namespace;

import io.distfs.shared.id.InodeId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@link Table#TRASH}. An orphan is <em>pending</em> while its row has its orphan number; the trash
 * is then one of its holders, so it is not collected. Stateless.
 *
 * <pre>
 *   1 | inode     -> TrashRecord
 *   2 | directory -> number of pending inodes that were removed from it
 * </pre>
 */
final class TrashTable {
  private static final int RECORD_TAG = 1;
  private static final int CHILDREN_TAG = 2;

  private TrashTable() {}

  static @Nullable TrashRecord record(MetaReader reader, InodeId inode) {
    byte[] value = reader.get(Table.TRASH, Keys.tagged(RECORD_TAG, inode.value()));
    return value == null ? null : TrashRecord.decode(value);
  }

  /** The row of an inode with this orphan number, if it is pending; else null. */
  static @Nullable TrashRecord pending(MetaReader reader, InodeId inode, long orphanSequence) {
    TrashRecord record = record(reader, inode);
    return record != null && record.sequence() == orphanSequence ? record : null;
  }

  static void put(MetaTransaction transaction, InodeId inode, TrashRecord record) {
    transaction.put(Table.TRASH, Keys.tagged(RECORD_TAG, inode.value()), record.encode());
  }

  static void delete(MetaTransaction transaction, InodeId inode) {
    if (TrashState.read(transaction) != null && record(transaction, inode) != null) {
      transaction.delete(Table.TRASH, Keys.tagged(RECORD_TAG, inode.value()));
    }
  }

  static long pendingChildren(MetaReader reader, InodeId directory) {
    byte[] value = reader.get(Table.TRASH, Keys.tagged(CHILDREN_TAG, directory.value()));
    return value == null ? 0 : NumberCodec.decode(value);
  }

  /** An inode begins (1) or ceases (-1) to be pending. */
  static void countPending(MetaTransaction transaction, TrashRecord record, int change) {
    byte[] key = Keys.tagged(CHILDREN_TAG, record.directory().value());
    long children = pendingChildren(transaction, record.directory()) + change;
    if (children == 0) {
      transaction.delete(Table.TRASH, key);
    } else {
      transaction.put(Table.TRASH, key, NumberCodec.encode(children));
    }
    TrashState.update(transaction, state -> state.plusPending(change));
  }

  /** Verifies that every row has its inode, and recounts the pending ones. */
  static void check(Inspection inspection) {
    Map<Long, Long> counted = new HashMap<>();
    byte[] children = Keys.tagged(CHILDREN_TAG, 0);
    inspection.each(
        Table.TRASH,
        Keys.FIRST,
        children,
        (key, value) -> {
          TrashRecord record = TrashRecord.decode(value);
          Inode inode = inspection.records().inode(new InodeId(Keys.numberAt(key, 1)));
          if (inode == null) {
            inspection.problem("trash record " + Inspection.hex(key) + " has no inode");
          } else if (inode.orphanSequence == record.sequence()) {
            counted.merge(record.directory().value(), 1L, Long::sum);
          }
        });
    inspection.compare(
        "number of inodes pending for the trash",
        TrashState.of(inspection.records().reader()).pending(),
        counted.values().stream().mapToLong(Long::longValue).sum());
    long rows =
        inspection.each(
            Table.TRASH,
            children,
            Keys.END,
            (key, value) -> {
              long directory = Keys.numberAt(key, 1);
              inspection.compare(
                  "directory " + directory + "'s pending removals",
                  NumberCodec.decode(value),
                  counted.getOrDefault(directory, 0L));
            });
    inspection.compare("number of directories with pending removals", rows, counted.size());
  }
}
