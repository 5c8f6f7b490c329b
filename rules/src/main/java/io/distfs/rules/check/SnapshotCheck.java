package io.distfs.rules.check;

import io.distfs.rules.query.SnapshotReader;
import io.distfs.rules.row.Birth;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LinkIndex;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Pin;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UnflushedMounts;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Verifies snapshots, their history and pins, and the links of files. One run. */
final class SnapshotCheck {
  private final Inspection inspection;
  private final MetaReader reader;
  private final Relations relations;
  private final Containment containment;
  private final Map<Long, Long> pinnedBytes = new HashMap<>();
  private long formerEntries;
  private long formerLinks;

  SnapshotCheck(Inspection inspection) {
    this.inspection = inspection;
    this.relations = inspection.relations();
    this.reader = inspection.records().reader();
    this.containment = new Containment(reader);
  }

  void run() {
    long pins = inspection.each(Table.PIN, this::pin);
    inspection.compare(
        "number of history rows", pins, inspection.each(Table.HISTORY, this::history));
    inspection.each(Table.LINK, (key, _) -> link(key));
    inspection.compare("number of former links", formerLinks, formerEntries);
    if (inspection.records().level() >= Level.DATA_SERVICES
        && LinkIndex.isComplete(reader)
        && relations.links.hasSuspects()) {
      inspection.each(Table.COOKIE, this::entry);
    }
    List<SnapshotRecord> all = SnapshotTable.all(reader);
    all.forEach(this::snapshot);
    long deleted = all.stream().filter(SnapshotRecord::isDeleted).count();
    long rows = all.stream().mapToLong(one -> 1L + SnapshotTable.indexKeys(one).size()).sum();
    rows += all.stream().filter(one -> !UnflushedMounts.of(reader, one.number()).isEmpty()).count();
    inspection.compare("number of snapshots", containment.counters().live(), all.size() - deleted);
    inspection.compare("number of deleted snapshots", containment.counters().deleting(), deleted);
    inspection.compare(
        "number of snapshot rows", rows, inspection.each(Table.SNAPSHOT, (_, _) -> {}));
  }

  private void pin(byte[] key, byte[] value) {
    long number = Keys.numberAt(key, 0);
    byte[] historyKey = Keys.tail(key);
    Pin pin = Pin.decode(value);
    boolean isDeleted = SnapshotTable.existing(reader, number).isDeleted();
    pinnedBytes.merge(number, (long) pin.bytes(), Long::sum);
    if (isSuspect(historyKey)
        && !pin.equals(Pin.of(historyKey, Pin.historyRow(reader, historyKey)))) {
      throw new CorruptStateException("the pin does not match its history row");
    }
    long last = HistoryKey.last(historyKey);
    long newest = containment.newest(HistoryKey.inode(historyKey), last);
    if (number < pin.birth() || number > last || (isDeleted ? newest > number : newest != number)) {
      throw new CorruptStateException("not pinned by the newest snapshot that shows it, " + newest);
    }
  }

  private boolean isSuspect(byte[] historyKey) {
    return historyKey.length < Long.BYTES
        || relations.history.isSuspect(Keys.numberAt(historyKey, 0));
  }

  private void history(byte[] key, byte[] value) {
    if (HistoryKey.table(key) == Table.COOKIE) {
      formerEntries++;
      if (!isSuspect(key)) {
        return;
      }
      byte[] link = reader.get(Table.LINK, HistoryKey.link(key, value));
      if (link == null || NumberCodec.decode(link) != Birth.of(value)) {
        throw new CorruptStateException("the former entry has no matching link");
      }
    }
  }

  private void link(byte[] key) {
    Keys.checkLength(key, Links.KEY_BYTES);
    if (Links.last(key) != Links.PRESENT) {
      formerLinks++;
      return;
    }
    Inode inode = inspection.records().inode(new InodeId(Keys.numberAt(key, 0)));
    Dentry entry = inspection.records().entryAt(Links.directory(key), Links.cookie(key));
    if (inode == null
        || entry == null
        || !entry.inode().equals(inode.id)
        || inode.parentCookie == 0
        || Links.isPrimary(inode, Links.directory(key), Links.cookie(key))) {
      throw new CorruptStateException("the link is no further entry of its inode");
    }
  }

  private void entry(byte[] key, byte[] value) {
    InodeId directory = new InodeId(Keys.numberAt(key, 0));
    long cookie = Keys.numberAt(key, Long.BYTES);
    if (!relations.links.isSuspect(directory.value())) {
      return;
    }
    Inode inode = inspection.records().inode(DentryCodec.inode(value));
    if (inode != null
        && !Links.isPrimary(inode, directory, cookie)
        && reader.get(Table.LINK, Links.key(inode.id, Links.PRESENT, directory, cookie)) == null) {
      throw new CorruptStateException("the entry is not among the links of inode " + inode.id);
    }
  }

  private void snapshot(SnapshotRecord snapshot) {
    long number = snapshot.number();
    String what = "snapshot " + number;
    inspection.compare(
        what + "'s held bytes", snapshot.heldBytes(), pinnedBytes.getOrDefault(number, 0L));
    for (byte[] key : SnapshotTable.indexKeys(snapshot)) {
      byte[] index = reader.get(Table.SNAPSHOT, key);
      if (index == null || SnapshotTable.number(index) != number) {
        inspection.problem(what + " lacks its index row " + Keys.hex(key));
      }
    }
    if (!snapshot.isDeleted()
        && snapshot.name() == null
        && inspection.records().session(snapshot.taker()) == null) {
      inspection.problem("temporary " + what + " has outlived session " + snapshot.taker());
    }
    if (SnapshotTable.newest(reader, snapshot.directory(), Long.MAX_VALUE) == number) {
      walk(what, number, SnapshotIds.of(number, snapshot.directory()));
    }
  }

  /** Walking every snapshot would take too long; each is walked while it is the newest. */
  private void walk(String what, long number, InodeId root) {
    Records records = new Records(new SnapshotReader(reader, containment));
    Deque<InodeId> pending = new ArrayDeque<>(List.of(root));
    while (!pending.isEmpty()) {
      InodeId id = pending.pop();
      InodeId live = SnapshotIds.live(id);
      boolean isUnchanged = relations.isUnchanged(live.value(), number);
      long entries = 0;
      try (MetaReader.Cursor cursor =
          records.reader().scan(Table.DENTRY, Keys.of(id), Keys.after(id))) {
        for (; cursor.next(); entries++) {
          byte[] entry = cursor.value();
          InodeId target = DentryCodec.inode(entry);
          if (isUnchanged
              && DentryCodec.type(entry) != FileType.DIRECTORY
              && !relations.names.isSuspect(SnapshotIds.live(target).value())
              && containment.contains(number, live)) {
            continue;
          }
          Inode child = records.inode(target);
          if (child == null || (child.isDirectory() && child.parent != id.value())) {
            inspection.problem(
                what + " has a dangling entry for inode " + SnapshotIds.live(target));
          } else if (child.isDirectory()) {
            pending.push(target);
          }
        }
      }
      Inode directory = records.inode(id);
      if (directory == null || directory.entries != entries) {
        inspection.problem(what + " does not have the entries that directory " + live + " had");
      }
    }
  }
}
