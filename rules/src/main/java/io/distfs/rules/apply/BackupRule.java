package io.distfs.rules.apply;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BackupTable;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.StoreTable;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.ValueWriter;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.BackupRecord;
import org.jspecify.annotations.Nullable;

/** Applies changes to the {@link BackupTable}. Stateless. */
final class BackupRule {
  private BackupRule() {}

  static void keyShown(Transition transition) {
    transition
        .transaction()
        .put(
            Table.STORE,
            BackupTable.KEY_SHOWN_ROW,
            new ValueWriter(StoreTable.VERSION, 0).toBytes());
  }

  static void change(Transition transition, StoreChange.OfBackups change) {
    MetaTransaction transaction = transition.transaction();
    SessionId session = change.session();
    switch (change) {
      case StoreChange.LockBackups lock -> {
        SessionId holder = holder(transition, lock.store());
        Refusal.when(!new StateFacts(transaction).hasSession(session), Errno.ENOLCK);
        Refusal.when(holder != null && !holder.equals(session), Errno.EBUSY);
        transaction.put(
            Table.STORE,
            BackupTable.lockRow(lock.store()),
            new ValueWriter(StoreTable.VERSION, Long.BYTES).i64(session.value()).toBytes());
      }
      case StoreChange.RecordBackup put -> {
        Refusal.when(!session.equals(holder(transition, put.backup().store())), Errno.ENOLCK);
        record(transaction, put.backup());
      }
      case StoreChange.DropBackup drop -> {
        Refusal.when(!session.equals(holder(transition, drop.store())), Errno.ENOLCK);
        byte[] row = transaction.get(Table.STORE, BackupTable.recordRow(drop.id()));
        // The locked bucket may hold only a copy of that backup.
        if (row != null
            && session.equals(holder(transition, BackupTable.Row.decode(row).backup().store()))) {
          transaction.delete(Table.STORE, BackupTable.recordRow(drop.id()));
        }
      }
    }
  }

  /** EBUSY while it is locked. Its records go, since its name may come to mean another bucket. */
  static void removeStore(Transition transition, StorageClass.InStore store) {
    Refusal.when(holder(transition, store) != null, Errno.EBUSY);
    MetaTransaction transaction = transition.transaction();
    transaction.delete(Table.STORE, BackupTable.lockRow(store));
    for (BackupTable.Row row : new BackupTable(transaction).rows()) {
      if (row.backup().store().equals(store)) {
        transaction.delete(Table.STORE, BackupTable.recordRow(row.backup().id()));
      }
    }
  }

  private static void record(MetaTransaction transaction, BackupRecord backup) {
    byte[] key = BackupTable.recordRow(backup.id());
    byte[] old = transaction.get(Table.STORE, key);
    if (old == null) {
      Refusal.when(
          new BackupTable(transaction).state().records().size() >= BackupRecord.COUNT_MAX,
          Errno.ENOSPC);
    } else if (BackupTable.Row.decode(old).backup().trees() >= backup.trees()) {
      return; // a request that was repeated, and may have been overtaken
    }
    transaction.put(
        Table.STORE,
        key,
        new BackupTable.Row(new StateFacts(transaction).clusterMap().cluster(), backup).encode());
  }

  private static @Nullable SessionId holder(Transition transition, StorageClass.InStore store) {
    SessionIdentity holder =
        new BackupTable(transition.transaction())
            .holder(StoreRule.existing(transition, store).store());
    return holder == null ? null : holder.session();
  }
}
