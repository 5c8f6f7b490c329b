package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.BackupTable;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.StoreTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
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
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackupRuleTest {
  private static final BackupId ID = new BackupId(100, -7);
  private static final StorageClass.InStore VAULT = new StorageClass.InStore("vault");

  private final Scenario scenario = new Scenario();
  private final BackupTable table = new BackupTable(scenario.store());
  private final SessionId first = scenario.open(71);
  private final SessionId second = scenario.open(72);

  @BeforeEach
  void lock() {
    assertThat(send(new StoreChange.KeyShown())).isEqualTo(Errno.EOPNOTSUPP);
    scenario.system(new Mutation.RaiseLevel(Level.RESILIENCE));
    assertThat(send(new StoreChange.LockBackups(add("vault", "b"), first))).isEqualTo(Errno.OK);
  }

  @AfterEach
  void stateIsSound() {
    assertThat(scenario.problems()).isEmpty();
  }

  private Errno send(StoreChange change) {
    return scenario.system(new Mutation.Storage(change)).errno();
  }

  private StorageClass.InStore add(String name, String bucket) {
    var id = new StorageClass.InStore(name);
    var access =
        new StoreAccess("http://" + name, "r", bucket, false, "", new StoreCredentials("a", "s"));
    send(
        new StoreChange.Put(
            new Store(id, access, "p"),
            new ClusterKey(ByteString.wrap(new byte[ClusterKey.BYTES]))));
    return id;
  }

  private Errno record(int trees) {
    return send(
        new StoreChange.RecordBackup(
            new BackupRecord(VAULT, ID, InodeId.ROOT, trees, false), first));
  }

  @Test
  void theLockEndsWithItsSessionAndFencesIt() {
    assertThat(send(new StoreChange.LockBackups(VAULT, first))).isEqualTo(Errno.OK);
    assertThat(send(new StoreChange.LockBackups(VAULT, second))).isEqualTo(Errno.EBUSY);
    scenario.system(new Mutation.ExpireSession(first));
    assertThat(record(1)).isEqualTo(Errno.ENOLCK);
    assertThat(send(new StoreChange.LockBackups(VAULT, first))).isEqualTo(Errno.ENOLCK);
    assertThat(send(new StoreChange.LockBackups(VAULT, second))).isEqualTo(Errno.OK);
    assertThat(send(new StoreChange.DropBackup(VAULT, ID, first))).isEqualTo(Errno.ENOLCK);
  }

  @Test
  void deletingACopyInAnotherBucketKeepsTheRecord() {
    record(1);
    StorageClass.InStore copy = add("copy", "c");
    send(new StoreChange.LockBackups(copy, second));
    assertThat(send(new StoreChange.DropBackup(copy, ID, second))).isEqualTo(Errno.OK);
    assertThat(table.rows()).hasSize(1);
  }

  @Test
  void twoWaysToOneBucketShareTheLock() {
    assertThat(send(new StoreChange.LockBackups(add("alias", "b"), second))).isEqualTo(Errno.EBUSY);
    assertThat(send(new StoreChange.LockBackups(add("other", "c"), second))).isEqualTo(Errno.OK);
  }

  @Test
  void aLateRequestDoesNotShortenARecord() {
    record(2);
    record(1);
    assertThat(table.state().records())
        .containsExactly(new BackupRecord(VAULT, ID, InodeId.ROOT, 2, false));
  }

  @Test
  void onlyAnUnlockedStoreIsRemovedAndItsRecordsGo() {
    record(1);
    assertThat(send(new StoreChange.Remove(VAULT))).isEqualTo(Errno.EBUSY);
    scenario.system(new Mutation.ExpireSession(first));
    assertThat(send(new StoreChange.Remove(VAULT))).isEqualTo(Errno.OK);
    assertThat(table.rows()).isEmpty();
  }

  @Test
  void aRecoveredClusterKeepsTheShownKeyButNoRecords() {
    record(1);
    assertThat(table.state().wasKeyShown()).isFalse();
    send(new StoreChange.KeyShown());
    Renewal.renew(
        scenario.store(), new ClusterId(new UUID(8, 8)), Clusters.ofThree().servers().getFirst());
    assertThat(table.state().records()).isEmpty();
    assertThat(table.state().wasKeyShown()).isTrue();
  }

  private static Mutation.ChangeSettings scheduleOf(InodeId directory, long store) {
    return new Mutation.ChangeSettings(SettingsOwner.of(directory), Map.of(Setting.BACKUP, store));
  }

  @Test
  void onlyTheLeaderChangesAScheduleAndOnlyAtItsLevel() {
    Mutation.ChangeSettings change = scheduleOf(InodeId.ROOT, VAULT.number());
    assertThat(send(new StoreChange.ScheduleBackups(change))).isEqualTo(Errno.EOPNOTSUPP);
    scenario.system(new Mutation.RaiseLevel(Level.SCALE));

    assertThat(
            send(
                new StoreChange.ScheduleBackups(
                    scheduleOf(InodeId.ROOT, new StorageClass.InStore("none").number()))))
        .isEqualTo(Errno.ENODEV);
    assertThat(send(new StoreChange.ScheduleBackups(change))).isEqualTo(Errno.OK);
    scenario.refused(Errno.EPERM, scheduleOf(InodeId.ROOT, Setting.OFF));
    scenario.system(new Mutation.ExpireSession(first));
    assertThat(send(new StoreChange.Remove(VAULT))).isEqualTo(Errno.EBUSY);
    assertThat(table.schedules()).containsExactly(Map.entry(InodeId.ROOT, VAULT));
  }

  @Test
  void aNoteLivesAsLongAsItsRecord() {
    var damage = new StoreChange.NoteBackups(BackupNote.Event.FOUND_DAMAGED, List.of(ID));
    record(1);
    assertThat(send(damage)).isEqualTo(Errno.EOPNOTSUPP);
    scenario.system(new Mutation.RaiseLevel(Level.SCALE));
    send(damage);
    assertThat(table.note(ID).facts()).containsExactly(BackupNote.Fact.DAMAGED);

    send(new StoreChange.DropBackup(VAULT, ID, first));
    send(damage);
    assertThat(table.note(ID)).isEqualTo(BackupNote.empty(ID));
  }

  @Test
  void aReadOnlyStoreKeepsItsOptionsAndTakesNeitherClassNorSchedule() {
    var id = new StorageClass.InStore("drill");
    var store =
        new Store(
            id,
            new StoreAccess(
                "http://h",
                "r",
                "c",
                false,
                "",
                new StoreCredentials("a", "s", "t"),
                new StoreOptions(true, "http://p:1", 2, 3, "X")),
            "p");
    var put =
        new StoreChange.Put(store, new ClusterKey(ByteString.wrap(new byte[ClusterKey.BYTES])));
    assertThat(send(put)).isEqualTo(Errno.EOPNOTSUPP);
    scenario.system(new Mutation.RaiseLevel(Level.SCALE));
    send(put);

    assertThat(new StoreTable(scenario.store()).require(id).store()).isEqualTo(store);
    assertThat(send(new StoreChange.ScheduleBackups(scheduleOf(InodeId.ROOT, id.number()))))
        .isEqualTo(Errno.ENODEV);
    scenario.refused(
        Errno.ENODEV,
        new Mutation.ChangeSettings(
            SettingsOwner.of(InodeId.ROOT), Map.of(Setting.CLASS, id.number())));
  }
}
