package io.distfs.shared.wire;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** The commands of storage classes. */
final class StorageSamples {
  private StorageSamples() {}

  static Map<String, StorageChange> changes() {
    BlockInfo block = new BlockInfo(new BlockId(9), 5000, 0x1234_5678, List.of(new ServerId(2)), 1);
    Stripe stripe =
        new Stripe(
            block.block(),
            new BlockId(21),
            new StorageClass.Coded(2, 1),
            4096,
            IntStream.rangeClosed(1, 3)
                .mapToObj(i -> new Stripe.Member(new ServerId(i), 16 + i, false))
                .toList());
    Map<String, StorageChange> all = new LinkedHashMap<>();
    all.put("grant-moves", new StorageChange.GrantMoves());
    all.put("move-to-shards", move(block.at(new Location.Coded(stripe), List.of())));
    var id = new StorageClass.InStore("ab");
    var stored =
        new Location.Stored(
            id, new ObjectId(new ClusterId(new UUID(0, 0)), block.block(), 21, 7), false);
    var access = new StoreAccess("http://h", "r", "b", true, "", new StoreCredentials("a", "s"));
    all.put("move-to-store", move(block.at(stored, List.of())));
    all.put(
        "put-store",
        new StoreChange.Put(
            new Store(id, access, "p"),
            new ClusterKey(ByteString.of("k".repeat(ClusterKey.BYTES)))));
    all.put("remove-store", new StoreChange.Remove(id));
    all.put("adopt-store", new StoreChange.Adopt(id));
    all.put("store-scrubbed", new StoreChange.Scrubbed(id));
    all.put("dequeue-objects", new StoreChange.Dequeue(id, List.of(21L)));
    all.put("mark-object", new StoreChange.Mark(stored.marked(true)));
    var backup = new BackupId(100, 7);
    var session = new SessionId(6);
    all.put("key-shown", new StoreChange.KeyShown());
    all.put("lock-backups", new StoreChange.LockBackups(id, session));
    all.put(
        "record-backup",
        new StoreChange.RecordBackup(
            new BackupRecord(id, backup, new InodeId(9), 3, true), session));
    all.put("drop-backup", new StoreChange.DropBackup(id, backup, session));
    all.put(
        "note-backups",
        new StoreChange.NoteBackups(BackupNote.Event.FOUND_DAMAGED, List.of(backup)));
    all.put(
        "schedule-backups",
        new StoreChange.ScheduleBackups(
            new Mutation.ChangeSettings(
                SettingsOwner.of(new InodeId(9)), Map.of(Setting.BACKUP, id.number()))));
    all.put("relink-object", new StoreChange.Relink(stored, 6));
    all.put(
        "put-store-with-options",
        new StoreChange.Put(
            new Store(
                id,
                new StoreAccess(
                    "http://h",
                    "r",
                    "b",
                    true,
                    "",
                    new StoreCredentials("a", "s", "t"),
                    new StoreOptions(true, "x", 2, 3, "c")),
                "p"),
            new ClusterKey(ByteString.of("k".repeat(ClusterKey.BYTES)))));
    return all;
  }

  private static StorageChange move(BlockInfo target) {
    return new StorageChange.MoveBlocks(20, 24, List.of(new StorageChange.Move(target, 6, true)));
  }
}
