package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A limit fails the call that would exceed it, and never one that was acknowledged. */
class QuotaRuleTest {
  private final Scenario scenario = new Scenario();
  private final StateFacts facts = new StateFacts(scenario.store());
  private final InodeId limited = scenario.mkdir(InodeId.ROOT, "limited");
  private final InodeId inner = scenario.mkdir(limited, "inner");
  private final InodeId file = scenario.create(inner, "f");
  private final InodeId outside = scenario.mkdir(InodeId.ROOT, "outside");
  private final InodeId large = scenario.create(outside, "large");

  @BeforeEach
  void count() {
    scenario.writeBlock(large, 0, 500);
    scenario.system(new Mutation.RaiseLevel(Level.DATA_SERVICES));
    scenario.system(new Mutation.IndexLinks());
    scenario.system(new Mutation.CountUsage());
  }

  @AfterEach
  void theStructureIsSound() {
    assertThat(scenario.problems()).isEmpty();
  }

  private void limit(SettingsOwner owner, Setting setting, long value) {
    scenario.ok(new Mutation.ChangeSettings(owner, Map.of(setting, value)));
  }

  private void limitBytes(long bytes) {
    limit(SettingsOwner.of(limited), Setting.QUOTA, bytes);
  }

  private Mutation write(long offset, int length) {
    return Scenario.write(file, List.of(Scenario.inline(offset, length, 1)));
  }

  /** As a mount with leases sends it. */
  private Errno leased(Mutation change, boolean flush, Long... released) {
    var part = new Mutation.Together.Part(scenario.now(), change);
    var parts =
        (Result.Parts) scenario.ok(new Mutation.Together(List.of(part), flush, List.of(released)));
    return parts.outcomes().getFirst().errno();
  }

  @Test
  void everyKindOfGrowthIsRefusedAtTheOuterLimit() {
    limitBytes(100);
    limit(SettingsOwner.of(inner), Setting.QUOTA, 1000);
    limit(SettingsOwner.of(limited), Setting.QUOTA_FILES, 2);
    assertThat(scenario.together(List.of(write(0, 60), write(60, 41), write(60, 40))))
        .extracting(Outcome::errno)
        .containsExactly(Errno.OK, Errno.EDQUOT, Errno.OK);
    scenario.refused(Errno.EDQUOT, scenario.make(inner, "g", FileType.DIRECTORY, 0755));
    limit(SettingsOwner.of(limited), Setting.QUOTA_FILES, Setting.OFF);
    scenario.refused(Errno.EDQUOT, new Mutation.Allocate(file, 0, 0, 101, 1000, Timestamp.EPOCH));
    scenario.refused(
        Errno.EDQUOT, new Mutation.CloneRange(large, 0, file, 0, 500, Timestamp.EPOCH));
    scenario.refused(Errno.EDQUOT, scenario.rename(InodeId.ROOT, "outside", inner, "moved", 0));
    scenario.ok(scenario.rename(limited, "inner", outside, "inner", 0));
    scenario.ok(write(100, 1));
  }

  @Test
  void whatDoesNotGrowWorksAboveTheLimit() {
    scenario.ok(write(0, 100));
    limitBytes(10);
    scenario.ok(write(0, 100));
    scenario.ok(scenario.change(file, AttributeChange.ofSize(50)));
    scenario.ok(scenario.rename(inner, "f", limited, "f", 0));
    scenario.ok(scenario.link(large, limited, "link"));
    scenario.ok(scenario.unlink(outside, "large"));
    scenario.ok(scenario.unlink(limited, "f"));
  }

  @ParameterizedTest
  @EnumSource(names = {"USER", "GROUP"})
  void accountIsLimitedInChownAndInUnlinkedFiles(SettingsOwner.Kind kind) {
    limit(new SettingsOwner(kind, 7), Setting.QUOTA, 100);
    scenario.refused(Errno.EDQUOT, scenario.change(large, AttributeChange.ofOwner(7, 7)));
    scenario.ok(scenario.change(file, AttributeChange.ofOwner(7, 7)));
    scenario.refused(Errno.EDQUOT, write(0, 101));
    scenario.ok(scenario.unlink(inner, "f"));
    scenario.ok(write(0, 100));
    scenario.refused(Errno.EDQUOT, write(100, 1));
  }

  @Test
  void acknowledgedDataPassesUntilItsLeaseIsReleasedEvenAfterTheSessionWasStale() {
    assertThat(leased(write(0, 1), false)).isEqualTo(Errno.OK);
    long granted = scenario.lastSequence();
    scenario.system(new Mutation.MarkStale(scenario.session(), 0));
    scenario.apply(
        new Command(
            scenario.open(2),
            1,
            1,
            new Mutation.ChangeSettings(
                SettingsOwner.of(limited), Map.of(Setting.QUOTA, 10L, Setting.QUOTA_FILES, 1L))));
    assertThat(scenario.namespace().quotaRecalls().all()).isTrue();
    var _ = scenario.store(); // as under a new leader
    assertThat(leased(write(0, 50), false)).isEqualTo(Errno.OK);
    assertThat(scenario.namespace().quotaRecalls().inodes()).containsExactly(file);
    assertThat(leased(scenario.make(inner, "g", FileType.REGULAR, 0644), true)).isEqualTo(Errno.OK);
    assertThat(leased(write(50, 1), false, granted)).isEqualTo(Errno.EDQUOT);
  }

  @Test
  void writeLeasesAreWithheldOnlyUnderATightQuota() {
    limitBytes(QuotaRule.TIGHT_BYTES + 10);
    assertThat(leased(write(0, 10), false)).isEqualTo(Errno.OK);
    assertThat(facts.written()).hasSize(1);
    assertThat(leased(write(10, 1), false, scenario.lastSequence())).isEqualTo(Errno.OK);
    var claim =
        new Mutation.Claim(
            Stream.of(limited, file, large)
                .map(inode -> new InodeVersion(inode, scenario.stat(inode).version()))
                .toList());
    assertThat(leased(claim, false)).isEqualTo(Errno.OK);
    assertThat(facts.written()).flatExtracting(Written::inodes).containsExactly(large);
  }

  @Test
  void statisticsShowTheTightestQuota() {
    limitBytes(100);
    limit(SettingsOwner.of(inner), Setting.QUOTA, 200);
    limit(SettingsOwner.of(inner), Setting.QUOTA_FILES, 5);
    scenario.ok(write(0, 30));
    assertThat(((Answer.Usage) scenario.ask(new Query.GetUsage(file))).statistics())
        .isEqualTo(new FilesystemStatistics(100, 70, 1, 4));
    assertThat(
            ((Answer.Usage) scenario.ask(new Query.ListQuotas(SettingsOwner.of(limited)))).quotas())
        .containsExactly(new Quota(SettingsOwner.of(inner), 30, 1, 200, 5));
  }

  @Test
  void flushIsNeverRefused() {
    limitBytes(10);
    limit(SettingsOwner.of(limited), Setting.QUOTA_FILES, 1);
    assertThat(leased(write(0, 50), false)).isEqualTo(Errno.EDQUOT);
    assertThat(leased(write(0, 50), true)).isEqualTo(Errno.OK);
    assertThat(leased(scenario.rename(outside, "large", inner, "large", 0), true))
        .isEqualTo(Errno.OK);
  }
}
