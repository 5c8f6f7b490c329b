package io.distfs.rules.apply;

import static io.distfs.shared.error.Errno.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RedoRuleTest {
  private final Scenario fs = new Scenario(Level.SAFE_DEFAULTS);
  private final InodeId directory = fs.mkdir(InodeId.ROOT, "d");
  private final InodeId file = fs.create(directory, "f");

  @AfterEach
  void stateIsSound() {
    assertThat(fs.problems()).isEmpty();
  }

  @Test
  void eachStepRaisesTheVersionsOfItsInodesByOne() {
    Mutation.MakeNode make = fs.make(directory, "new", FileType.REGULAR, 0644);
    InodeId made = make.inode();
    Mutation.MakeNode mkdir = fs.make(directory, "sub", FileType.DIRECTORY, 0755);
    InodeId sub = mkdir.inode();
    List<Segment> data = List.of(Scenario.inline(0, 10, 1));
    long version = fs.stat(file).version();

    List<Errno> errnos =
        redo(
            step(make),
            step(Scenario.write(made, data), at(made, 1)),
            step(new Mutation.AppendData(made, data, List.of(), fs.now()), at(made, 2)),
            step(fs.change(made, AttributeChange.ofSize(5)), at(made, 3)),
            step(fs.link(made, directory, "link"), at(made, 4)),
            step(fs.unlink(directory, "link"), at(made, 5)),
            step(mkdir),
            step(fs.rename(directory, "new", sub, "moved", 0), at(made, 6), at(sub, 1)),
            step(fs.rename(sub, "moved", directory, "f", 0), at(made, 7), at(file, version)),
            step(fs.rmdir(directory, "sub"), at(sub, 3)),
            step(new Mutation.Allocate(made, 0, 0, 100, 100, fs.now()), at(made, 8)));

    assertThat(errnos).hasSize(11).containsOnly(OK);
    assertThat(fs.stat(made).version()).isEqualTo(9);
    assertThat(fs.stat(file).version()).isEqualTo(version + 1);
    assertThat(Written.of(fs.store(), fs.session())).as("write leases").isEmpty();
  }

  @Test
  void theFirstFailureEndsTheCommandAndEarlierStepsStay() {
    InodeVersion stale = current(file);
    fs.ok(fs.change(file, AttributeChange.ofSize(1)));

    List<Errno> errnos =
        redo(
            step(fs.make(directory, "before", FileType.REGULAR, 0644)),
            step(fs.change(file, AttributeChange.ofSize(2)), stale),
            step(fs.make(directory, "after", FileType.REGULAR, 0644)));

    assertThat(errnos).containsExactly(OK, Errno.ESTALE);
    assertThat(fs.names(directory, 0, 10)).contains("before").doesNotContain("after");
    assertThat(fs.stat(file).size()).isEqualTo(1);
  }

  @Test
  void anyVersionNeedsOnlyTheInode() {
    Mutation resize = fs.change(file, AttributeChange.ofSize(2));

    assertThat(redo(step(resize, at(file, Mutation.Redo.ANY_VERSION)))).containsExactly(OK);
    assertThat(redo(step(resize, at(fs.freshInode(), Mutation.Redo.ANY_VERSION))))
        .containsExactly(Errno.ESTALE);
  }

  @Test
  void anEntryOfAnUnlistedInodeIsNeitherRemovedMovedNorReplaced() {
    InodeId other = fs.create(directory, "other");

    assertThat(redo(step(fs.unlink(directory, "other"), current(file))))
        .containsExactly(Errno.ESTALE);
    Mutation rename = fs.rename(directory, "f", directory, "other", 0);
    assertThat(redo(step(rename, current(file)))).containsExactly(Errno.ESTALE);
    assertThat(redo(step(rename, current(other)))).containsExactly(Errno.ESTALE);
    assertThat(redo(step(rename, current(file), current(other)))).containsExactly(OK);
  }

  @Test
  void aCreateNeedsAFreeNameEvenIfItIsNotExclusive() {
    int mode = FileType.REGULAR.modeBits() | 0644;
    var open =
        new Mutation.MakeNode(
            directory,
            FileName.of("f"),
            fs.freshInode(),
            mode,
            0,
            ByteString.EMPTY,
            Credentials.ROOT,
            false);

    assertThat(redo(step(open))).containsExactly(Errno.EEXIST);
  }

  @Test
  void aStepKeepsItsTimeUnlessThatWouldSetADirectoryBack() {
    Timestamp made = fs.now();
    InodeId busy = fs.mkdir(InodeId.ROOT, "busy");
    Timestamp changed = fs.stat(busy).times().mtime();

    redo(
        new Mutation.Redo.Step(made, fs.make(directory, "a", FileType.REGULAR, 0644), List.of()),
        new Mutation.Redo.Step(made, fs.make(busy, "b", FileType.REGULAR, 0644), List.of()));

    assertThat(fs.stat(directory).times().mtime()).isEqualTo(made);
    assertThat(fs.stat(busy).times().mtime()).isGreaterThan(changed);
  }

  @Test
  void aQuotaRefusesAStep() {
    while (((Result.Collected) fs.ok(new Mutation.CountUsage())).more()) {}
    fs.ok(
        new Mutation.ChangeSettings(SettingsOwner.of(directory), Map.of(Setting.QUOTA_FILES, 3L)));

    List<Errno> errnos =
        redo(
            Stream.of("a", "b", "c", "d")
                .map(name -> step(fs.make(directory, name, FileType.REGULAR, 0644)))
                .toArray(Mutation.Redo.Step[]::new));

    assertThat(errnos).startsWith(OK).endsWith(Errno.EDQUOT);
  }

  @Test
  void aCommandWithoutStepsOrWithAnUnbatchableOneIsRefused() {
    fs.refused(Errno.EINVAL, new Mutation.Redo(List.of()));
    fs.refused(Errno.EINVAL, new Mutation.Redo(List.of(step(new Mutation.CloseSession()))));
  }

  @Test
  void belowItsLevelItIsRefused() {
    Scenario old = new Scenario(Level.SCALE);

    old.refused(Errno.EOPNOTSUPP, new Mutation.Redo(List.of(step(old.unlink(InodeId.ROOT, "f")))));
  }

  private List<Errno> redo(Mutation.Redo.Step... steps) {
    Result.Parts parts = (Result.Parts) fs.ok(new Mutation.Redo(List.of(steps)));
    return parts.outcomes().stream().map(Outcome::errno).toList();
  }

  private Mutation.Redo.Step step(Mutation mutation, InodeVersion... unchanged) {
    return new Mutation.Redo.Step(fs.now(), mutation, List.of(unchanged));
  }

  private InodeVersion current(InodeId inode) {
    return at(inode, fs.stat(inode).version());
  }

  private static InodeVersion at(InodeId inode, long version) {
    return new InodeVersion(inode, version);
  }
}
