package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.audit.AuditReader;
import io.distfs.rules.row.AuditTable;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AuditEntry;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.wire.AdminCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class AuditRuleTest {
  private static final KeyId KEY = new KeyId(Token.sha256(ByteString.of("key")));
  private static final FileName MONDAY = FileName.of("monday");
  private static final int HEADER_BYTES_MAX = 2 << 20;

  private final Scenario fs = new Scenario();
  private final MetaStore store = fs.store();
  private final InodeId home = fs.mkdir(InodeId.ROOT, "home");

  private void enable() {
    fs.system(new Mutation.RaiseLevel(Level.SCALE));
    fs.system(new Mutation.IndexLinks());
  }

  private AdminAnswer.Audit page(long after) {
    AdminAnswer.Audit page = AuditReader.page(store, after, fs.now());
    assertThat(AdminCodec.ANSWER.encode(page).remaining()).isLessThan(HEADER_BYTES_MAX);
    return page;
  }

  private List<AuditEntry> entries() {
    List<AuditEntry> all = new ArrayList<>();
    for (AdminAnswer.Audit page = page(0);
        !page.entries().isEmpty();
        page = page(all.getLast().number())) {
      all.addAll(page.entries());
    }
    return all;
  }

  /** All but the entry that enabled the log. */
  private List<String> lines() {
    assertThat(fs.problems()).isEmpty();
    return entries().stream()
        .skip(1)
        .map(
            entry ->
                String.join(" ", entry.action(), entry.resultText(), path(entry), entry.detail()))
        .toList();
  }

  private static String path(AuditEntry entry) {
    ByteString path = entry.path();
    return path == null ? "-" : new String(path.toByteArray(), StandardCharsets.UTF_8);
  }

  private List<String> rows() {
    List<String> rows = new ArrayList<>();
    try (MetaReader.Cursor cursor = store.scan(Table.AUDIT, Keys.FIRST, Keys.END)) {
      while (cursor.next()) {
        HexFormat hex = HexFormat.of();
        rows.add(hex.formatHex(cursor.key()) + " " + hex.formatHex(cursor.value()));
      }
    }
    return rows;
  }

  private Mutation setting(Setting setting, long value) {
    return new Mutation.ChangeSettings(SettingsOwner.of(home), Map.of(setting, value));
  }

  private SessionId sessionOfKey() {
    fs.system(new Mutation.Access(new AccessChange.AddMount(KEY, "laptop")));
    Mutation.OpenSession open = new Mutation.OpenSession(new UUID(5, 5), ByteString.EMPTY);
    return ((Result.SessionOpened) fs.system(new Mutation.OpenBoundSession(open, KEY)).result())
        .session();
  }

  @Test
  void nothingIsStoredThatAnOlderServerCouldNotOpen() {
    fs.system(new Mutation.RaiseLevel(Level.RESILIENCE));
    fs.ok(setting(Setting.DEDUP, 1));
    fs.refused(Errno.EOPNOTSUPP, new Mutation.Denied(Errno.EROFS, setting(Setting.DEDUP, 1)));
    assertThat(rows()).isEmpty();

    enable();

    assertThat(entries())
        .map(entry -> entry.action() + " " + entry.detail())
        .containsExactly("upgrade feature level 16");
  }

  @Test
  void actionsOfASessionAreRecordedWithThePathOfTheirTime() {
    enable();
    fs.ok(new Mutation.TakeSnapshot(home, MONDAY));
    fs.refused(Errno.EEXIST, new Mutation.TakeSnapshot(home, MONDAY));
    fs.ok(fs.rename(InodeId.ROOT, "home", InodeId.ROOT, "users", 0));
    fs.ok(new Mutation.DeleteSnapshot(home, MONDAY));
    fs.ok(
        new Mutation.ChangeSettings(
            SettingsOwner.of(home), Map.of(Setting.TRASH, 7L, Setting.QUOTA, Setting.INHERIT)));
    fs.ok(new Mutation.ChangeSettings(SettingsOwner.user(1000), Map.of(Setting.QUOTA_FILES, 5L)));
    fs.ok(new Mutation.Trash(new TrashChange.Empty(3600)));
    fs.refused(Errno.EBUSY, new Mutation.Trash(new TrashChange.EmptyPart(0, home, 1000)));

    assertThat(lines())
        .containsExactly(
            "snapshot-create ok /home monday",
            "snapshot-create EEXIST /home monday",
            "snapshot-delete ok /users monday",
            "settings ok /users quota=inherit trash=7d",
            "settings ok - user 1000: quota-files=5",
            "trash-empty ok - all files older than 1h",
            "trash-empty EBUSY /users files of user 1000");
  }

  @Test
  void filesScheduledAndTemporarySnapshotsAndUpkeepAreLeftOut() {
    enable();
    FileName scheduled = FileName.of("auto-2027-01-01");
    fs.writeBlock(fs.create(home, "file"), 0, 100);
    fs.ok(new Mutation.TakeSnapshot(home, null));
    for (Mutation own :
        List.of(
            new Mutation.TakeSnapshot(home, scheduled),
            new Mutation.DeleteSnapshot(home, scheduled),
            new Mutation.Heal(new HealingChange.SetOut(new ServerId(2), true)))) {
      assertThat(fs.system(own).errno()).isEqualTo(Errno.OK);
    }
    assertThat(fs.system(new Mutation.Heal(new HealingChange.Leave(new ServerId(2), 0))).errno())
        .isEqualTo(Errno.EAGAIN);

    assertThat(lines()).isEmpty();
  }

  @Test
  void aDeniedActionNamesItsKeyChangesNothingAndIsRecordedOnce() {
    enable();
    fs.ok(new Mutation.TakeSnapshot(home, MONDAY));
    Mutation delete = new Mutation.DeleteSnapshot(home, MONDAY);
    Command denied = new Command(sessionOfKey(), 1, 1, new Mutation.Denied(Errno.EROFS, delete));

    assertThat(fs.apply(denied).errno()).isEqualTo(Errno.EROFS);
    long seconds = fs.now().seconds();
    assertThat(fs.apply(denied).errno()).isEqualTo(Errno.EROFS);
    fs.system(new Mutation.Access(new AccessChange.RemoveKey(KEY)));

    assertThat(entries())
        .filteredOn(entry -> entry.key() != null)
        .containsExactly(
            new AuditEntry(
                4,
                seconds,
                "snapshot-delete",
                1,
                "laptop",
                ByteString.of("/home"),
                "monday",
                Errno.EROFS));
    fs.ok(delete);
  }

  @Test
  void aCommandThatOutlivesItsKeyDoesNotPassForALocalOne() {
    enable();
    SessionId session = sessionOfKey();
    fs.system(new Mutation.Access(new AccessChange.RemoveKey(KEY)));
    fs.apply(new Command(session, 1, 1, setting(Setting.DEDUP, 1)));

    assertThat(entries().getLast().machine()).isEqualTo("(removed key)");
  }

  @Test
  void registrationsThatAreRepeatedAreRecordedOnce() {
    enable();
    ByteString secret = Token.sha256(ByteString.of("secret"));
    KeyId other = new KeyId(secret);
    KeyId third = new KeyId(Token.sha256(secret));
    HostPort address = new HostPort("d", 7400);
    fs.system(new Mutation.Access(new AccessChange.MakeToken(secret, Token.Role.MOUNT, 60, 1)));
    for (Mutation twice :
        List.of(
            new Mutation.Access(new AccessChange.Enroll(1, secret, KEY, "x")),
            new Mutation.Access(new AccessChange.AddServer(third, new ServerId(1), address, "a")),
            new Mutation.Members(
                new MemberChange.Join(
                    null, other, new UUID(7, 7), address, new HostPort("e", 7400), "e", null)),
            new Mutation.AdmitServer(
                new UUID(8, 8), Clusters.ofThree().servers().getLast().address()))) {
      assertThat(fs.system(twice).errno()).isEqualTo(Errno.OK);
      assertThat(fs.system(twice).errno()).isEqualTo(Errno.OK);
    }

    assertThat(lines())
        .hasSize(5)
        .startsWith(
            "token-create ok - token 1 for a mount, valid for 1m, uses: 1",
            "key-add ok - key 1 for a mount on x, by token 1",
            "key-add ok - key 2 for server 1 on a",
            "server ok - join server 4 on e")
        .last()
        .asString()
        .startsWith("server ok - admit server 5 in place of the one at ");
    assertThat(rows())
        .noneMatch(row -> row.contains(HexFormat.of().formatHex(secret.toByteArray())));
  }

  @Test
  void serversAndStoresAreRecordedWithoutSecrets() {
    enable();
    ServerId server = new ServerId(3);
    var vault = new StorageClass.InStore("vault");
    var access =
        new StoreAccess("http://s", "r", "b", false, "", new StoreCredentials("user", "hunter2"));
    var key = new ClusterKey(ByteString.of("k".repeat(ClusterKey.BYTES)));
    var put = new StoreChange.Put(new Store(vault, access, "p"), key);
    fs.system(new Mutation.Members(new MemberChange.SetCopies(2)));
    List.of(
            new HealingChange.SetQuiet(server, 600),
            new HealingChange.SetDraining(server, true),
            new HealingChange.SetDraining(server, false))
        .forEach(change -> fs.system(new Mutation.Heal(change)));
    List.of(
            put,
            put,
            new StoreChange.KeyShown(),
            new StoreChange.LockBackups(vault, fs.session()),
            new StoreChange.DropBackup(vault, new BackupId(0, -1), fs.session()),
            new StoreChange.Remove(vault))
        .forEach(change -> fs.system(new Mutation.Storage(change)));

    assertThat(lines())
        .containsExactly(
            "server ok - set copies to 2",
            "server ok - quiet server 3 for 10m",
            "server ok - drain server 3",
            "server ok - cancel the drain of server 3",
            "store ok - add vault",
            "store ok - update vault",
            "store ok - show the cluster key",
            "backup-delete ok - 19700101T000000Z-ffffffff in vault",
            "store EBUSY - remove vault");
    for (String secret : List.of("hunter2", "kkkk")) {
      String hex = HexFormat.of().formatHex(secret.getBytes(StandardCharsets.UTF_8));
      assertThat(rows()).noneMatch(row -> row.contains(hex));
    }
  }

  @Test
  void noValueOfARefusedCommandMakesTheLogUnreadable() {
    enable();
    for (long value : List.of(Long.MIN_VALUE, -2L, -1L, 0L, 3L, 1L << 40, Long.MAX_VALUE)) {
      for (Setting setting : Setting.values()) {
        fs.send(new Mutation.Denied(Errno.EROFS, setting(setting, value)));
      }
      fs.send(new Mutation.Denied(Errno.EROFS, new Mutation.Trash(new TrashChange.Empty(value))));
      fs.send(new Mutation.DeleteSnapshot(new InodeId(value), MONDAY));
    }
    fs.system(new Mutation.Access(new AccessChange.AddMount(KEY, "\033".repeat(4096))));

    assertThat(lines())
        .hasSize(7 * (Setting.values().length + 2) + 1)
        .contains(
            "settings EROFS /home compression=3", "snapshot-delete ESTALE - monday, in inode -2")
        .noneMatch(line -> line.contains("\033"));
  }

  @Test
  void aPageOfTheLongestPathsFitsAMessageAndALongerPathGivesTheInode() {
    enable();
    InodeId deep = InodeId.ROOT;
    for (int i = 0; i < AuditEntry.PATH_BYTES_MAX / 256; i++) {
      deep = fs.mkdir(deep, "d".repeat(255));
    }
    InodeId deeper = fs.mkdir(deep, "e");
    FileName name = FileName.of("\033".repeat(255));
    for (int i = 0; i < 2 * AdminAnswer.Audit.COUNT_MAX; i++) {
      fs.send(new Mutation.DeleteSnapshot(deep, name));
    }
    fs.send(new Mutation.DeleteSnapshot(deeper, MONDAY));

    assertThat(path(entries().get(1))).hasSize(AuditEntry.PATH_BYTES_MAX);
    assertThat(lines().getLast())
        .isEqualTo("snapshot-delete ENOENT - monday, in inode " + deeper.value());
  }

  @Test
  void refusalsPushOutOnlyRefusalsAndActionsOnlyActions() {
    enable();
    int refusals = AuditTable.Queue.REFUSALS.capacity();
    int actions = AuditTable.Queue.ACTIONS.capacity();
    repeat(refusals + 8, new Mutation.Denied(Errno.EROFS, setting(Setting.DEDUP, 1)));
    assertThat(entries()).hasSize(1 + refusals).first().matches(entry -> entry.number() == 1);

    repeat(actions, setting(Setting.DEDUP, 1));

    long newest = 1L + refusals + 8 + actions;
    assertThat(entries().stream().map(AuditEntry::number).toList())
        .isEqualTo(LongStream.rangeClosed(10, newest).boxed().toList());
    assertThat(page(0).dropped()).isEqualTo(9);
    assertThat(page(0).newest()).isEqualTo(newest);
    assertThat(fs.problems()).isEmpty();
  }

  private void repeat(int count, Mutation mutation) {
    for (int done = 0; done < count; done += 8) {
      fs.together(Collections.nCopies(8, mutation));
    }
  }

  @Test
  void theVerifierFindsAMissingRow() {
    enable();
    fs.ok(setting(Setting.DEDUP, 1));
    store.write(List.of(new MetaStore.Change(Table.AUDIT, AuditTable.Queue.ACTIONS.key(0), null)));

    assertThat(fs.problems())
        .containsExactly("number of audit rows of ACTIONS is kept as 2, counted 1");
  }

  @Test
  void rowsKeepTheirFormat() {
    enable();
    Mutation denied = new Mutation.Denied(Errno.EROFS, setting(Setting.DEDUP, 1));
    fs.apply(new Command(sessionOfKey(), 1, 1, denied));

    assertThat(rows())
        .endsWith(
            "02 010000000000000001",
            "020000000000000000 01"
                + "0000000000000003" // number
                + "%016x".formatted(fs.now().seconds())
                + "00000001" // key
                + "000000066c6170746f70" // machine
                + "03" // kind
                + "%016x".formatted(home.value())
                + "00000000" // name
                + "00000004" // numbers: owner, then setting
                + "0000000000000001%016x".formatted(home.value())
                + "00000000000000020000000000000001"
                + "000000052f686f6d65" // path
                + "001e" // errno
                + "0000000000000000"); // granted
  }
}
