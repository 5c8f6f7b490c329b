package io.distfs.rules.check;

import io.distfs.rules.apply.TrashedLinks;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.id.InodeId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Verifies that every row of the trash has its inode, and recounts the pending ones. One run. */
final class TrashCheck {
  private final Inspection inspection;
  private final MetaReader reader;
  private final Map<Long, Long> counted = new HashMap<>();

  TrashCheck(Inspection inspection) {
    this.inspection = inspection;
    this.reader = inspection.records().reader();
  }

  void run() {
    each(TrashTable.RECORD_TAG, this::record);
    each(TrashTable.LAST_LINK_TAG, (_, value) -> countPending(TrashRecord.decode(value)));
    inspection.compare(
        "number of inodes pending for the trash",
        TrashState.of(reader).pending(),
        counted.values().stream().mapToLong(Long::longValue).sum());
    inspection.compare(
        "number of directories with pending removals",
        each(TrashTable.CHILDREN_TAG, this::children),
        counted.size());
    each(TrashTable.TREE_TAG, (key, _) -> tree(new InodeId(Keys.numberAt(key, 1))));
    each(TrashTable.ARRIVED_TAG, (key, _) -> arrived(key));
    inspection.compare(
        "number of removed links that wait for their trees",
        each(TrashTable.AWAITED_TAG, (_, value) -> NumberCodec.decode(value)),
        each(TrashTable.LINK_TAG, (_, value) -> TrashRecord.decode(value)));
    each(TrashTable.PATH_TAG, (key, _) -> path(key));
    each(TrashTable.COUNTED_TAG, this::counted);
  }

  private long each(int tag, Inspection.Visitor visitor) {
    return inspection.each(Table.TRASH, Keys.tagged(tag, 0), Keys.tagged(tag + 1, 0), visitor);
  }

  private void record(byte[] key, byte[] value) {
    TrashRecord record = TrashRecord.decode(value);
    Inode inode = inspection.records().inode(new InodeId(Keys.numberAt(key, 1)));
    if (inode == null) {
      inspection.problem("trash record " + Keys.hex(key) + " has no inode");
    } else if (inode.orphanSequence == record.sequence()) {
      countPending(record);
    }
  }

  private void countPending(TrashRecord record) {
    counted.merge(record.directory().value(), 1L, Long::sum);
  }

  private void children(byte[] key, byte[] value) {
    long directory = Keys.numberAt(key, 1);
    inspection.compare(
        "directory " + directory + "'s pending removals",
        NumberCodec.decode(value),
        counted.getOrDefault(directory, 0L));
  }

  private void tree(InodeId directory) {
    Inode inode = inspection.records().inode(directory);
    if (inode == null || TrashTable.pending(reader, directory, inode.orphanSequence) == null) {
      throw new CorruptStateException("the tree's directory is not pending");
    }
  }

  private void arrived(byte[] key) {
    InodeId inode = new InodeId(Keys.numberAt(key, 1 + 2 * Long.BYTES));
    TrashRecord record = TrashTable.record(reader, inode);
    if (record == null || !Arrays.equals(key, TrashTable.arrivedKey(record, inode))) {
      throw new CorruptStateException("the inode has no such removal");
    }
  }

  private void counted(byte[] key, byte[] value) {
    var _ = TrashedLinks.formerQuotas(value);
    Inode file = inspection.records().inode(new InodeId(Keys.numberAt(key, 1)));
    if (file == null || file.trashedLinks == 0) {
      throw new CorruptStateException("the file has no count of links in the trash");
    }
  }

  private void path(byte[] key) {
    TrashRecord record =
        TrashTable.record(reader, new InodeId(Long.MAX_VALUE - Keys.numberAt(key, 1 + Long.BYTES)));
    if (record == null
        || record.kind() != TrashRecord.Kind.PATH
        || record.origin().inode().value() != Keys.numberAt(key, 1)) {
      throw new CorruptStateException("no directory of the trash stands for this one");
    }
  }
}
