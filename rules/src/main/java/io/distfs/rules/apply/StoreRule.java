package io.distfs.rules.apply;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LocationField;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.StorageTable;
import io.distfs.rules.row.StoreRecord;
import io.distfs.rules.row.StoreTable;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.ValueWriter;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import java.util.List;

/** Applies the leader's changes to the object stores. Stateless. */
final class StoreRule {
  private static final int DELETION_BYTES = 48;

  private StoreRule() {}

  static Result change(Transition transition, StoreChange change) {
    switch (change) {
      case StoreChange.Put put -> put(transition, put);
      case StoreChange.Remove(var store) ->
          remove(transition, existing(transition, store).store().id());
      case StoreChange.Adopt(var store) -> {
        StoreRecord old = existing(transition, store);
        write(
            transition,
            new StoreRecord(
                old.store(), transition.records().formerClusters().size(), old.scrubbedSeconds()));
      }
      case StoreChange.Scrubbed(var store) -> {
        StoreRecord old = existing(transition, store);
        write(transition, new StoreRecord(old.store(), old.adopted(), transition.now().seconds()));
      }
      case StoreChange.Dequeue done ->
          done.tickets()
              .forEach(
                  ticket ->
                      transition
                          .transaction()
                          .delete(Table.STORE, StoreTable.deletionRow(done.store(), ticket)));
      case StoreChange.Mark(Location.Stored found) -> mark(transition, found);
      case StoreChange.KeyShown _ -> BackupRule.keyShown(transition);
      case StoreChange.OfBackups ofBackups -> BackupRule.change(transition, ofBackups);
      case StoreChange.ScheduleBackups schedule ->
          BackupRule.schedule(transition, schedule.change());
      case StoreChange.Relink relink -> MoveRule.relink(transition, relink);
    }
    return new Result.None();
  }

  static void requireScale(Transition transition) {
    Refusal.when(transition.level() < Level.SCALE, Errno.EOPNOTSUPP);
  }

  /** ENODEV if there is none. */
  static StoreRecord existing(Transition transition, StorageClass.InStore store) {
    StoreRecord found = new StoreTable(transition.transaction()).find(store);
    if (found == null) {
      throw new Refusal(Errno.ENODEV);
    }
    return found;
  }

  static void queueDeletion(Transition transition, Location.Stored stored) {
    if (new StoreTable(transition.transaction()).find(stored.store()) != null) {
      ValueWriter row =
          LocationField.writeObject(
              new ValueWriter(StoreTable.VERSION, DELETION_BYTES), stored.object());
      transition
          .transaction()
          .put(
              Table.STORE,
              StoreTable.deletionRow(stored.store(), stored.object().ticket()),
              row.i64(transition.now().seconds()).toBytes());
    }
  }

  private static void put(Transition transition, StoreChange.Put put) {
    StoreTable table = new StoreTable(transition.transaction());
    Store store = put.store();
    if (store.access().isExtended()) {
      requireScale(transition);
    }
    StoreRecord old = table.find(store.id());
    if (old == null) {
      Refusal.when(table.all().size() >= Store.COUNT_MAX, Errno.ENOSPC);
      write(transition, new StoreRecord(store, 0, transition.now().seconds()));
    } else {
      Refusal.when(
          !old.store().prefix().equals(store.prefix())
              || !old.store().access().bucket().equals(store.access().bucket()),
          Errno.EEXIST);
      write(transition, new StoreRecord(store, old.adopted(), old.scrubbedSeconds()));
    }
    if (table.key() == null) {
      transition
          .transaction()
          .put(
              Table.STORE,
              StoreTable.KEY_ROW,
              new ValueWriter(StoreTable.VERSION, ClusterKey.BYTES)
                  .rest(put.key().bytes())
                  .toBytes());
    }
    // A move in flight may have written to where this name led before.
    Result _ = RepackGrantRule.open(transition, Keys.META_MOVE_GRANT);
  }

  private static void remove(Transition transition, StorageClass.InStore store) {
    MetaTransaction transaction = transition.transaction();
    Refusal.when(
        new StorageTable(transaction).classesInUse().contains(store)
            || !new StoreTable(transaction).deletions(store, 0, 1).isEmpty(),
        Errno.EBUSY);
    BackupRule.removeStore(transition, store);
    transaction.delete(Table.STORE, StoreTable.rowOf(store));
  }

  private static void mark(Transition transition, Location.Stored found) {
    BlockRecord old = transition.records().block(found.object().block());
    if (old != null && old.info().location().equals(found.marked(!found.isBad()))) {
      Blocks.put(
          transition,
          old.withRow(new BlockRow(old.info().at(found, List.of()), old.version() + 1, List.of())));
    }
  }

  private static void write(Transition transition, StoreRecord record) {
    transition
        .transaction()
        .put(Table.STORE, StoreTable.rowOf(record.store().id()), record.encode());
  }
}
