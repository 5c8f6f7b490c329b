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
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import java.util.Comparator;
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
    switch (change) {
      case StoreChange.LockBackups lock -> {
        SessionId session = lock.session();
        SessionId holder = holder(transition, lock.store());
        Refusal.when(!new StateFacts(transaction).hasSession(session), Errno.ENOLCK);
        Refusal.when(holder != null && !holder.equals(session), Errno.EBUSY);
        transaction.put(
            Table.STORE,
            BackupTable.lockRow(lock.store()),
            new ValueWriter(StoreTable.VERSION, Long.BYTES).i64(session.value()).toBytes());
      }
      case StoreChange.RecordBackup put -> {
        Refusal.when(!put.session().equals(holder(transition, put.backup().store())), Errno.ENOLCK);
        record(transaction, put.backup());
      }
      case StoreChange.NoteBackups note -> note(transition, note);
      case StoreChange.DropBackup drop -> {
        SessionId session = drop.session();
        Refusal.when(!session.equals(holder(transition, drop.store())), Errno.ENOLCK);
        byte[] row = transaction.get(Table.STORE, BackupTable.recordRow(drop.id()));
        // The locked bucket may hold only a copy of that backup.
        if (row != null
            && session.equals(holder(transition, BackupTable.Row.decode(row).backup().store()))) {
          drop(transaction, drop.id());
        }
      }
    }
  }

  private static void note(Transition transition, StoreChange.NoteBackups change) {
    StoreRule.requireScale(transition);
    MetaTransaction transaction = transition.transaction();
    for (BackupId id : change.ids()) {
      if (transaction.get(Table.STORE, BackupTable.recordRow(id)) != null) {
        put(
            transaction,
            new BackupTable(transaction)
                .note(id)
                .after(change.event(), transition.now().seconds()));
      }
    }
  }

  /** An administrator who sets a schedule has seen the warning about an abandoned one. */
  static void schedule(Transition transition, Mutation.ChangeSettings change) {
    StoreRule.requireScale(transition);
    Refusal.when(!change.values().keySet().stream().allMatch(Setting::isOfBackups), Errno.EINVAL);
    if (StorageClass.find(change.values().getOrDefault(Setting.BACKUP, Setting.OFF))
        instanceof StorageClass.InStore store) {
      MoveRule.requirePossible(transition, store);
    }
    Result _ = SettingsRule.change(transition, change);
    MetaTransaction transaction = transition.transaction();
    new BackupTable(transaction)
        .notes().stream()
            .filter(note -> note.abandonedSeconds() != 0)
            .forEach(note -> put(transaction, note.abandonedAt(0)));
  }

  /** Any client can remove a scheduled directory. Its newest backup records that, for health. */
  static void abandon(Transition transition, InodeId directory) {
    BackupTable table = new BackupTable(transition.transaction());
    table.state().records().stream()
        .filter(record -> record.directory().equals(directory))
        .map(BackupRecord::id)
        .max(Comparator.naturalOrder())
        .ifPresent(
            id ->
                put(
                    transition.transaction(),
                    table.note(id).abandonedAt(transition.now().seconds())));
  }

  private static void put(MetaTransaction transaction, BackupNote note) {
    transaction.put(Table.STORE, BackupTable.noteRow(note.id()), BackupTable.encode(note));
  }

  private static void drop(MetaTransaction transaction, BackupId id) {
    transaction.delete(Table.STORE, BackupTable.recordRow(id));
    if (transaction.get(Table.STORE, BackupTable.noteRow(id)) != null) {
      transaction.delete(Table.STORE, BackupTable.noteRow(id));
    }
  }

  /**
   * EBUSY while it is locked or scheduled. Its records go, since its name may come to mean another
   * bucket.
   */
  static void removeStore(Transition transition, StorageClass.InStore store) {
    Refusal.when(holder(transition, store) != null, Errno.EBUSY);
    MetaTransaction transaction = transition.transaction();
    Refusal.when(new BackupTable(transaction).schedules().containsValue(store), Errno.EBUSY);
    transaction.delete(Table.STORE, BackupTable.lockRow(store));
    for (BackupTable.Row row : new BackupTable(transaction).rows()) {
      if (row.backup().store().equals(store)) {
        drop(transaction, row.backup().id());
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
