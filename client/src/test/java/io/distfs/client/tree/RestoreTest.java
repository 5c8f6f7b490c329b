package io.distfs.client.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.plan.TrashIntake;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.TrashState;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a restore does with settings, quotas and the trash. */
class RestoreTest {
  private static final Credentials ROOT = Credentials.ROOT;

  private final MemoryTree tree = new MemoryTree();
  private final InodeId home = tree.make(InodeId.ROOT, "home", FileType.DIRECTORY);
  private final InodeId alice = tree.make(home, "alice", FileType.DIRECTORY);

  @AfterEach
  void stateIsSound() {
    assertThat(tree.problems()).isEmpty();
  }

  private InodeId snapshot(InodeId directory) {
    return tree.snapshot(directory, "s" + tree.commits());
  }

  /** Of 60 bytes. */
  private InodeId file(InodeId directory, String name) {
    InodeId file = tree.make(directory, name, FileType.REGULAR);
    tree.mutate(tree.write(file, 0, 20));
    return file;
  }

  private InodeId find(String path) {
    return Objects.requireNonNull(tree.walk(InodeId.ROOT).get(path), path).inode();
  }

  @Test
  void removedDirectoryComesBackWithItsSettings() {
    tree.set(SettingsOwner.of(alice), Setting.QUOTA, 100);
    tree.set(SettingsOwner.of(alice), Setting.COMPRESSION, 1);
    InodeId before = snapshot(home);
    tree.mutate(new Mutation.RemoveDirectory(home, FileName.of("alice"), ROOT));
    tree.upkeep();

    tree.restore(before, snapshot(home));

    assertThat(tree.settings(find("home/alice")))
        .isEqualTo(Map.of(Setting.QUOTA, 100L, Setting.COMPRESSION, 1L));
  }

  @Test
  void changedSettingsReturnAndAddedOnesStay() {
    InodeId deep = tree.make(alice, "deep", FileType.DIRECTORY);
    tree.set(SettingsOwner.of(deep), Setting.QUOTA, 100);
    InodeId before = snapshot(home);
    tree.set(SettingsOwner.of(deep), Setting.QUOTA, Setting.OFF);
    tree.set(SettingsOwner.of(deep), Setting.TRASH, 7);
    List<String> planned = new ArrayList<>();
    new RestorePlan(tree, before, snapshot(home))
        .check(List.of(), entry -> planned.add(entry.sign() + FileName.printable(entry.path())));

    tree.restore(before, snapshot(home));

    assertThat(planned).containsExactly("Malice/deep");
    assertThat(tree.settings(deep)).isEqualTo(Map.of(Setting.QUOTA, 100L, Setting.TRASH, 7L));
  }

  @Test
  void onlyTheResultHasToFit() {
    InodeId file = file(alice, "f");
    tree.set(SettingsOwner.of(alice), Setting.QUOTA, 60);
    tree.set(SettingsOwner.of(alice), Setting.QUOTA_FILES, 1);
    InodeId before = snapshot(alice);
    tree.mutate(tree.write(file, 0, 1));

    assertThat(tree.restore(before, snapshot(alice))).isEmpty();

    assertThat(tree.image(alice)).isEqualTo(tree.image(before));
  }

  @Test
  void resultBeyondAQuotaAboveIsRefusedBeforeAnyChange() {
    file(alice, "f");
    InodeId before = snapshot(alice);
    tree.mutate(new Mutation.Unlink(alice, FileName.of("f"), ROOT));
    file(home, "other");
    tree.set(SettingsOwner.of(home), Setting.QUOTA, 100);

    assertThatThrownBy(() -> tree.restore(before, snapshot(alice)))
        .hasMessageContaining("the quota of /home would have to hold 120");
    assertThat(tree.walk(alice)).containsOnlyKeys(".");
  }

  @Test
  void failureLeavesNoDraftAndNothingInTheTrash() {
    tree.set(SettingsOwner.of(home), Setting.TRASH, 7);
    file(tree.make(alice, "d", FileType.DIRECTORY), "f");
    InodeId before = snapshot(home);
    tree.mutate(
        new Mutation.Rename(
            home, FileName.of("alice"), InodeId.ROOT, FileName.of("gone"), 0, ROOT));
    InodeId current = snapshot(home);
    tree.sendsLeft = 4;

    assertThatThrownBy(() -> tree.restore(before, current)).hasMessageContaining("interrupted");

    assertThat(tree.walk(home)).containsOnlyKeys(".");
    assertThat(new StateFacts(tree.state()).orphanSequence()).as("drafts").isPositive();
    assertThat(Objects.requireNonNull(TrashState.read(tree.state())).pending()).isZero();
  }

  @Test
  void usersOwnDotTrashIsRestoredAndTheRealOneIsLeftAlone() {
    InodeId own = tree.make(InodeId.ROOT, ".trash", FileType.DIRECTORY);
    file(own, "mine");
    file(alice, "f");
    tree.set(SettingsOwner.of(home), Setting.TRASH, 7);
    InodeId before = snapshot(InodeId.ROOT);
    tree.mutate(new Mutation.Unlink(own, FileName.of("mine"), ROOT));
    tree.mutate(new Mutation.Unlink(alice, FileName.of("f"), ROOT));
    tree.upkeep();
    assertThat(tree.arrive(new TrashIntake(_ -> false))).isTrue();

    assertThat(tree.restore(before, snapshot(InodeId.ROOT))).isEmpty();

    assertThat(tree.walk(InodeId.ROOT))
        .containsKeys(".trash/mine", "home/alice/f", ".trash.~1~/2033-05-18/home/alice/f");
  }

  @Test
  void formerScheduleDoesNotReturnWhereItCouldDeleteSnapshots() {
    SettingsOwner owner = SettingsOwner.of(alice);
    long few = SettingText.parse(Setting.SNAPSHOTS, "daily:1");
    long many = SettingText.parse(Setting.SNAPSHOTS, "daily:30");
    tree.set(owner, Setting.SNAPSHOTS, few);
    InodeId before = snapshot(alice);
    tree.set(owner, Setting.SNAPSHOTS, many);
    tree.system(new Mutation.TakeSnapshot(alice, FileName.of("auto-2033-05-18_00.00.00")));

    tree.restore(before, snapshot(alice));

    assertThat(tree.settings(alice)).isEqualTo(Map.of(Setting.SNAPSHOTS, many));
  }

  @ParameterizedTest
  @ValueSource(strings = {"home/alice/d", "home/alice/d/b"})
  void immutableEntriesFreeNothing(String immutable) {
    file(alice, "a");
    tree.set(SettingsOwner.of(alice), Setting.QUOTA, 100);
    InodeId before = snapshot(alice);
    tree.mutate(new Mutation.Unlink(alice, FileName.of("a"), ROOT));
    file(tree.make(alice, "d", FileType.DIRECTORY), "b");
    tree.mutate(new Mutation.SetFlags(find(immutable), InodeFlags.IMMUTABLE, ROOT));

    assertThatThrownBy(() -> tree.restore(before, snapshot(alice)))
        .hasMessageContaining("would have to hold 120");
  }

  @Test
  void hardLinkInARenamedDirectoryNeedsNoRoom() {
    InodeId file = file(tree.make(alice, "d", FileType.DIRECTORY), "x");
    tree.mutate(new Mutation.Link(file, alice, FileName.of("y"), ROOT));
    tree.set(SettingsOwner.of(alice), Setting.QUOTA, 100);
    InodeId before = snapshot(alice);
    tree.mutate(new Mutation.Rename(alice, FileName.of("d"), alice, FileName.of("e"), 0, ROOT));

    assertThat(tree.restore(before, snapshot(alice))).isEmpty();

    assertThat(find("home/alice/d/x")).isEqualTo(file);
  }

  @Test
  void hardLinkIsRestoredAlthoughItsFirstNameCannotBe() {
    InodeId sub = tree.make(alice, "sub", FileType.DIRECTORY);
    tree.mutate(new Mutation.Link(file(alice, "a"), sub, FileName.of("b"), ROOT));
    InodeId before = snapshot(alice);
    tree.mutate(new Mutation.Unlink(alice, FileName.of("a"), ROOT));
    tree.mutate(new Mutation.Unlink(sub, FileName.of("b"), ROOT));
    snapshot(tree.make(alice, "a", FileType.DIRECTORY));

    assertThat(tree.restore(before, snapshot(alice))).containsOnly("a");

    assertThat(tree.walk(alice)).containsOnlyKeys(".", "a", "sub", "sub/b");
  }

  @Test
  void formerTrashDoesNotReturnAsAnOrdinaryDirectory() {
    file(alice, "f");
    tree.set(SettingsOwner.of(home), Setting.TRASH, 7);
    tree.mutate(new Mutation.Unlink(alice, FileName.of("f"), ROOT));
    tree.upkeep();
    assertThat(tree.arrive(new TrashIntake(_ -> false))).isTrue();
    InodeId before = snapshot(InodeId.ROOT);
    tree.mutate(
        new Mutation.Rename(InodeId.ROOT, FileName.of(".trash"), home, FileName.of("x"), 0, ROOT));

    tree.restore(before, snapshot(InodeId.ROOT));

    assertThat(tree.walk(InodeId.ROOT)).doesNotContainKey(".trash");
  }
}
