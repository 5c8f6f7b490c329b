package io.distfs.rules.check;

import io.distfs.rules.apply.TrashedLinks;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.function.LongUnaryOperator;

/** Every inode's own fields against what the other tables say of it. One run, after the names. */
final class InodeCheck {
  private static final int EMPTY_DIRECTORY_LINKS = 2;

  private final Inspection inspection;
  private final Records records;
  private final MergeReader byInode;

  InodeCheck(Inspection inspection) {
    this.inspection = inspection;
    this.records = inspection.records();
    this.byInode = new MergeReader(records.reader());
  }

  void run() {
    try (byInode) {
      long count =
          inspection.eachNamed(
              Table.INODE, inspection.relations().names, this::countNames, this::inode);
      inspection.compare("number of inodes", inspection.counters().inodes, count);
    }
    if (records.inode(InodeId.ROOT) == null) {
      inspection.problem("there is no root directory");
    }
  }

  private void countNames(RowTally tally) {
    inspection.each(Table.DENTRY, (_, value) -> tally.add(DentryCodec.inode(value).value()));
  }

  private void inode(byte[] key, byte[] value, LongUnaryOperator counter) {
    Keys.checkLength(key, Long.BYTES);
    Inode inode = InodeCodec.decode(new InodeId(Keys.numberAt(key, 0)), value);
    if (inode.id.value() < 1 || inode.id.value() >= inspection.counters().nextInode) {
      inspection.problem(
          "inode " + inode.id + " was never granted: next is " + inspection.counters().nextInode);
    }
    checkOrphan(inode);
    long names = counter.applyAsLong(Relations.namesWanted(inode));
    if (inode.isDirectory()) {
      checkDirectory(inode, names);
    } else {
      checkFile(inode, names);
    }
    if (!inode.isRegular() && (inode.allocatedBytes != 0 || inode.inlineBytes != 0)) {
      inspection.problem("inode " + inode.id + " is no regular file but has data");
    }
  }

  private void checkOrphan(Inode inode) {
    boolean orphan = inode.nlink == 0;
    if (orphan != (inode.orphanSequence > 0)) {
      inspection.problem(
          "inode "
              + inode.id
              + " has "
              + inode.nlink
              + " links but orphan number "
              + inode.orphanSequence);
    }
    OrphanRecord record = inode.orphanSequence > 0 ? records.orphan(inode.orphanSequence) : null;
    if (orphan && (record == null || !record.inode().equals(inode.id))) {
      inspection.problem("inode " + inode.id + " has no links and no orphan record");
    }
  }

  private void checkDirectory(Inode inode, long names) {
    String what = "directory " + inode.id + "'s ";
    boolean root = inode.id.equals(InodeId.ROOT);
    inspection.compare(what + "number of names", Relations.namesWanted(inode), names);
    long[] subdirectories = new long[1];
    long entries =
        inspection.each(
            byInode,
            Table.DENTRY,
            Keys.of(inode.id),
            Keys.after(inode.id),
            (_, value) ->
                subdirectories[0] += DentryCodec.type(value) == FileType.DIRECTORY ? 1 : 0);
    inspection.compare(what + "entry count", inode.entries, entries);
    if (inode.nlink != 0 || root) {
      inspection.compare(
          what + "link count", inode.nlink, EMPTY_DIRECTORY_LINKS + subdirectories[0]);
    }
    if (inode.nlink != 0 && !root) {
      checkHint(inode);
    }
  }

  private void checkFile(Inode inode, long names) {
    inspection.compare("inode " + inode.id + "'s link count", inode.nlink, names);
    if (inode.parentCookie != 0) {
      checkHint(inode);
    }
    if (inode.trashedLinks > 0
        && (inode.trashedLinks > names
            || records.reader().get(Table.TRASH, TrashedLinks.key(inode.id)) == null)) {
      inspection.problem("inode " + inode.id + " has a wrong count of links in the trash");
    }
    if (inode.isSymlink() && inode.target.length() != inode.size) {
      inspection.compare("symlink " + inode.id + "'s size", inode.size, inode.target.length());
    }
    if (!inode.isSymlink() && inode.target.length() != 0) {
      inspection.problem("inode " + inode.id + " is no symlink but has a target");
    }
  }

  private void checkHint(Inode inode) {
    if (!inspection.relations().links.isSuspect(inode.parent)) {
      return;
    }
    Dentry entry = records.entryAt(new InodeId(inode.parent), inode.parentCookie);
    if (entry == null || !entry.inode().equals(inode.id)) {
      inspection.problem(
          "inode "
              + inode.id
              + " says it is named in directory "
              + inode.parent
              + " at cookie "
              + inode.parentCookie
              + ", where is "
              + entry);
    }
  }
}
