package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.EffectiveSettings.Value;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SettingsRulesTest {
  private final Scenario fs = new Scenario();
  private final InodeId top = fs.mkdir(InodeId.ROOT, "top");
  private final InodeId sub = fs.mkdir(top, "sub");
  private final InodeId file = fs.create(sub, "file");

  @BeforeEach
  void enable() {
    assertThat(fs.system(new Mutation.RaiseLevel(Level.DATA_SERVICES)).errno()).isEqualTo(Errno.OK);
  }

  @AfterEach
  void verify() {
    assertThat(fs.problems()).isEmpty();
  }

  private static Mutation set(InodeId directory, String... words) {
    return new Mutation.ChangeSettings(
        SettingsOwner.of(directory), SettingText.parseAssignments(List.of(words)));
  }

  private Map<Setting, Value> get(InodeId inode) {
    return ((Answer.Settings) fs.ask(new Query.GetSettings(inode))).settings().values();
  }

  @Test
  void nearestDirectoryDecidesAndItsInodeIsUntouched() {
    Attributes before = fs.stat(top);
    fs.ok(set(top, "compression=lz4", "quota=5"));
    fs.ok(set(sub, "compression=off"));
    assertThat(get(file)).isEqualTo(Map.of(Setting.COMPRESSION, new Value(0, sub)));

    fs.ok(set(sub, "compression=inherit"));
    assertThat(get(file)).isEqualTo(Map.of(Setting.COMPRESSION, new Value(2, top)));
    assertThat(get(top)).containsEntry(Setting.QUOTA, new Value(5, top));
    assertThat(fs.stat(top)).isEqualTo(before);

    fs.ok(fs.rename(top, "sub", InodeId.ROOT, "moved", 0));
    assertThat(get(file)).isEmpty();
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void walkEndsAtTheRootOfATemporarySnapshot() {
    assertThat(fs.system(new Mutation.IndexLinks()).errno()).isEqualTo(Errno.OK);
    long number = Scenario.granted(fs.ok(new Mutation.TakeSnapshot(top, null)));

    assertThat(get(SnapshotIds.of(number, file))).isEmpty();
  }

  @Test
  void invalidChangesChangeNothing() {
    fs.refused(Errno.ENOTDIR, set(file, "dedup=on"));
    fs.refused(Errno.ESTALE, set(fs.freshInode(), "dedup=on"));
    fs.refused(
        Errno.EINVAL,
        new Mutation.ChangeSettings(
            SettingsOwner.of(top), Map.of(Setting.COMPRESSION, 1L, Setting.DEDUP, 2L)));
    fs.refused(
        Errno.EINVAL,
        new Mutation.ChangeSettings(
            new SettingsOwner(SettingsOwner.Kind.USER, 5), Map.of(Setting.DEDUP, 1L)));
    assertThat(new StoredSettings(fs.store()).hasAny()).isFalse();
  }

  @Test
  void rowHasItsDocumentedBytesAndGoesWithItsDirectory() {
    InodeId gone = fs.mkdir(top, "gone");
    fs.ok(set(gone, "dedup=on", "compression=lz4"));
    assertThat(fs.store().get(Table.SETTINGS, Keys.tagged(1, gone.value())))
        .asHexString()
        .isEqualTo("01" + "010000000000000002" + "020000000000000001");

    var removed = (Result.Removed) fs.ok(fs.rmdir(top, "gone"));
    fs.ok(new Mutation.ReportHeld(removed.orphanSequence(), List.of()));
    assertThat(fs.system(new Mutation.CollectOrphans(10)).errno()).isEqualTo(Errno.OK);
    assertThat(new StoredSettings(fs.store()).hasAny()).isFalse();
  }
}
