package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Reclaim;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.InodeNumbers;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A pack replaces exactly the bytes that it has copied. {@link SnapshotModelTest} mixes it with
 * other commands.
 */
class PackRuleTest {
  private final Scenario scenario = new Scenario();
  private final StateFacts facts = new StateFacts(scenario.store());
  private final InodeId file = scenario.create(InodeId.ROOT, "f");
  private long nextBlock;

  @BeforeEach
  void enable() {
    scenario.system(new Mutation.RaiseLevel(Level.READ_ONLY_KEYS));
    scenario.system(new Mutation.IndexLinks());
    nextBlock = Scenario.granted(scenario.system(new Mutation.GrantRepack()).result());
    write(1);
    assertThat(scenario.system(plan()).errno()).isEqualTo(Errno.EOPNOTSUPP);
    scenario.refused(
        Errno.EOPNOTSUPP,
        new Mutation.ChangeSettings(SettingsOwner.of(InodeId.ROOT), Map.of(Setting.PACK, 1L)));
    scenario.system(new Mutation.RaiseLevel(Level.RESILIENCE));
  }

  @AfterEach
  void stateIsSound() {
    assertThat(scenario.problems()).isEmpty();
  }

  private void write(int value) {
    scenario.ok(Scenario.write(file, List.of(Scenario.inline(0, 100, value))));
  }

  private Mutation.Pack plan() {
    return PackDraft.of(scenario.store(), _ -> "x".repeat(100), () -> true)
        .command(new BlockId(nextBlock++));
  }

  private InodeId inNewSnapshot() {
    scenario.ok(new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("s")));
    return SnapshotIds.of(1, file);
  }

  @Test
  void cachesSeeANewVersionWhileTimesAndTheNumberInSnapshotsStay() {
    InodeId old = inNewSnapshot();
    Attributes before = scenario.stat(file);
    Mutation.Pack pack = plan();
    assertThat(Footprint.of(pack).contents()).containsExactly(file);
    assertThat(scenario.system(pack).result()).isEqualTo(new Result.Collected(1, false));

    Attributes after = scenario.stat(file);
    assertThat(scenario.map(file).segments())
        .containsExactly(Scenario.extent(0, 100, pack.block(), 0));
    assertThat(facts.inlineBytes()).isZero();
    assertThat(after.times()).isEqualTo(before.times());
    assertThat(after.version()).isGreaterThan(before.version());
    assertThat(after.content().version()).isGreaterThan(before.content().version());
    assertThat(InodeNumbers.ofFile(old, scenario.stat(old).version()))
        .isEqualTo(InodeNumbers.ofFile(old, before.version()));
    assertThat(scenario.system(pack).errno()).isEqualTo(Errno.ESTALE);
  }

  @Test
  void anOverwriteOfTheSameLengthSurvivesAndThePackIsDeleted() {
    Mutation.Pack pack = plan();
    write(2);
    scenario.system(pack);
    assertThat(scenario.map(file).segments()).containsExactly(Scenario.inline(0, 100, 2));
    assertThat(facts.reclaims(new ServerId(1), 0, 9))
        .map(Reclaim::block)
        .containsExactly(pack.block().block());
  }

  @Test
  void aSnapshotWhoseInodeStillCountsInlineBytesShowsThePack() {
    InodeId old = inNewSnapshot();
    write(2);
    Mutation.Pack pack = plan();
    scenario.system(pack);
    assertThat(facts.inlineBytes()).isZero();
    assertThat(scenario.map(old).segments())
        .containsExactly(Scenario.extent(0, 100, pack.block(), 100));

    scenario.ok(new Mutation.DeleteSnapshot(InodeId.ROOT, FileName.of("s")));
    scenario.system(new Mutation.PurgeSnapshots());
    assertThat(facts.references(pack.block().block())).isOne();
  }

  @Test
  void aRangeBeyondTheBlockIsRefused() {
    Mutation.Pack pack = plan();
    assertThat(
            scenario
                .system(
                    new Mutation.Pack(pack.block(), List.of(pack.ranges().getFirst().shifted(1))))
                .errno())
        .isEqualTo(Errno.EINVAL);
  }

  @Test
  void aWalkMeetsEachExtentOfAFileOfSeveralPagesOnce() {
    for (int i = 1; i <= 5; i++) {
      BlockInfo block = scenario.block(1);
      long start = 10_000L * i;
      scenario.ok(
          Scenario.write(
              file,
              IntStream.range(0, 1000)
                  .<Segment>mapToObj(at -> Scenario.extent(start + at, 1, block, 0))
                  .toList(),
              block));
    }
    assertThat(plan().ranges()).hasSize(5001);
  }
}
