package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.LimitReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** From feature level 15: hard links, open removed files, limits of files and soft limits. */
class QuotaLoopholeTest {
  private final Scenario fs = new Scenario();
  private final InodeId limited = fs.mkdir(InodeId.ROOT, "limited");
  private final InodeId other = fs.mkdir(InodeId.ROOT, "other");
  private final InodeId outside = fs.mkdir(InodeId.ROOT, "outside");
  private final InodeId file = fs.create(outside, "f");

  @BeforeEach
  void limit() {
    fs.writeBlock(file, 0, 80);
    fs.system(new Mutation.RaiseLevel(Level.RESILIENCE));
    fs.system(new Mutation.IndexLinks());
    fs.system(new Mutation.CountUsage());
    set(limited, Setting.QUOTA, 100);
  }

  @AfterEach
  void theStructureIsSound() {
    assertThat(fs.problems()).isEmpty();
  }

  private void set(InodeId directory, Setting setting, long value) {
    fs.ok(new Mutation.ChangeSettings(SettingsOwner.of(directory), Map.of(setting, value)));
  }

  private QuotaStatus status(InodeId directory) {
    return ((Answer.Limits) fs.ask(new Query.GetLimits(directory, null))).quotas().getFirst();
  }

  private static Mutation write(InodeId inode, long offset, int length) {
    return Scenario.write(inode, List.of(Scenario.inline(offset, length, 1)));
  }

  private void hold(InodeId... open) {
    fs.ok(new Mutation.ReportHeld(new StateFacts(fs.store()).orphanSequence(), List.of(open)));
  }

  /** The inodes that a mount gets write leases on with this change. */
  private List<InodeId> leased(Mutation change) {
    fs.ok(
        new Mutation.Together(
            List.of(new Mutation.Together.Part(fs.now(), change)), false, List.of()));
    Written written = new StateFacts(fs.store()).written(fs.session(), fs.lastSequence());
    return written == null ? List.of() : written.inodes();
  }

  @Test
  void linkIntoAQuotaCountsThereAndOnlyOnce() {
    fs.ok(fs.link(file, limited, "a"));
    fs.ok(fs.link(file, limited, "b"));
    fs.ok(fs.unlink(limited, "a"));
    assertThat(status(limited).quota().bytes()).isEqualTo(80);

    fs.ok(fs.unlink(limited, "b"));
    fs.writeBlock(file, 80, 80);
    fs.refused(Errno.EDQUOT, fs.link(file, limited, "a"));
    fs.ok(fs.link(file, outside, "second"));
    fs.refused(Errno.EDQUOT, fs.rename(outside, "second", limited, "a", 0));
  }

  @Test
  void linkInAMovedDirectoryCountsToo() {
    fs.ok(fs.link(file, fs.mkdir(outside, "d"), "link"));
    fs.ok(fs.rename(outside, "d", limited, "d", 0));
    assertThat(status(limited).quota().bytes()).isEqualTo(80);

    fs.ok(fs.rename(limited, "d", outside, "d", 0));
    fs.ok(fs.rename(outside, "f", outside, "g", 0));
    fs.writeBlock(file, 80, 80);
    fs.refused(Errno.EDQUOT, fs.rename(outside, "d", limited, "d", 0));
  }

  @Test
  void newQuotaCountsTheLinksThatAreThereAlready() {
    fs.ok(fs.link(file, other, "link"));
    set(other, Setting.QUOTA, 1);

    assertThat(status(other).quota().bytes()).isEqualTo(80);
  }

  @Test
  void linksUnderSeparateQuotasCountForEachAndGrowWithinBoth() {
    fs.ok(fs.rename(outside, "f", limited, "f", 0));
    set(other, Setting.QUOTA, 79);
    fs.refused(Errno.EDQUOT, fs.link(file, other, "link"));
    set(other, Setting.QUOTA, 90);
    fs.ok(fs.link(file, other, "link"));

    fs.refused(Errno.EDQUOT, write(file, 80, 11));
    fs.ok(write(file, 80, 10));
    fs.ok(fs.rename(other, "link", other, "renamed", 0));

    assertThat(status(limited).quota().bytes()).isEqualTo(90);
    assertThat(status(other).quota().bytes()).isEqualTo(90);
    fs.ok(fs.unlink(limited, "f"));
    assertThat(status(limited).quota().bytes()).isZero();
    assertThat(status(other).quota().bytes()).isEqualTo(90);
  }

  @Test
  void chargeOfAFurtherLinkFollowsNewQuotasAndMovedDirectories() {
    fs.ok(fs.rename(outside, "f", limited, "f", 0));
    fs.ok(fs.link(file, fs.mkdir(other, "d"), "link"));

    set(other, Setting.QUOTA, 1);
    assertThat(status(other).quota().bytes()).isEqualTo(80);

    set(other, Setting.QUOTA, Setting.OFF);
    fs.ok(fs.rename(other, "d", outside, "d", 0));
    set(other, Setting.QUOTA, 1);
    assertThat(status(other).quota().bytes()).isZero();
    fs.refused(Errno.EDQUOT, fs.rename(outside, "d", other, "d", 0));
    assertThat(status(limited).quota().bytes()).isEqualTo(80);
  }

  @Test
  void removedFileCountsWhileItIsOpenEvenWithoutItsDirectory() {
    InodeId log = fs.create(fs.mkdir(limited, "logs"), "log");
    fs.ok(write(log, 0, 60));
    fs.ok(fs.unlink(new InodeId(log.value() - 1), "log"));
    fs.ok(fs.rmdir(limited, "logs"));
    assertThat(status(limited).quota().bytes()).isZero();
    hold(log);
    fs.system(new Mutation.CollectOrphans(100));

    fs.refused(Errno.EDQUOT, write(fs.create(limited, "next"), 0, 41));
    fs.ok(write(log, 60, 40));
    fs.refused(Errno.EDQUOT, write(log, 100, 1));
    hold();
    assertThat(status(limited).quota().bytes()).isZero();
  }

  @Test
  void openRemovedFilesAreShownApartAndRemovedDirectoriesAreFree() {
    InodeId directory = fs.mkdir(limited, "logs");
    InodeId log = fs.create(directory, "log");
    fs.ok(write(log, 0, 60));
    fs.ok(fs.unlink(directory, "log"));
    fs.ok(fs.rmdir(limited, "logs"));
    hold(log, directory);

    assertThat(status(limited).removed()).isEqualTo(new QuotaStatus.Removed(60, 1));
    assertThat(status(limited).quota().files()).isOne();
  }

  @Test
  void unnamedFileCountsFromItsBirthAndLinkingItAddsNothing() {
    InodeId unnamed = fs.unnamed(limited, true);
    fs.ok(write(unnamed, 0, 100));
    fs.refused(Errno.EDQUOT, write(unnamed, 100, 1));

    fs.ok(fs.link(unnamed, limited, "named"));
    assertThat(status(limited).quota())
        .extracting(Quota::bytes, Quota::files)
        .containsExactly(100L, 1L);
  }

  @Test
  void limitOfFilesWithholdsOnlyDirectoriesAndFromBoundedSessionsOnlyNearIt() {
    set(other, Setting.QUOTA_FILES, 10_000);
    Mutation.MakeNode make = fs.make(other, "a", FileType.REGULAR, 0644);
    assertThat(leased(make)).containsExactly(make.inode());

    fs.ok(new Mutation.SetSessionMode(SessionMode.BOUNDED_CREATES));
    assertThat(leased(fs.make(other, "b", FileType.REGULAR, 0644))).contains(other);
    set(other, Setting.QUOTA_FILES, QuotaRule.TIGHT_FILES_BOUNDED);
    assertThat(leased(fs.make(other, "c", FileType.REGULAR, 0644))).doesNotContain(other);
  }

  @Test
  void sessionOnCreditGetsLeasesCloserToALimitOfBytesFromLevel17() {
    set(other, Setting.QUOTA, 200L << 20);
    set(other, Setting.QUOTA_FILES, 10_000);
    fs.refused(Errno.EOPNOTSUPP, new Mutation.SetSessionMode(SessionMode.ON_CREDIT));
    fs.system(new Mutation.RaiseLevel(Level.SAFE_DEFAULTS));
    assertThat(leased(fs.make(other, "a", FileType.REGULAR, 0644))).isEmpty();

    fs.ok(new Mutation.SetSessionMode(SessionMode.ON_CREDIT));
    assertThat(leased(fs.make(other, "b", FileType.REGULAR, 0644))).hasSize(2);
    set(other, Setting.QUOTA, QuotaRule.TIGHT_BYTES_ON_CREDIT - 1);
    assertThat(leased(fs.make(other, "c", FileType.REGULAR, 0644))).isEmpty();
  }

  @Test
  void successorInheritsNoCredit() {
    set(other, Setting.QUOTA, 200L << 20);
    fs.system(new Mutation.RaiseLevel(Level.SAFE_DEFAULTS));
    fs.ok(new Mutation.SetSessionMode(SessionMode.ON_CREDIT));

    var resume = new Mutation.ResumeSession(new UUID(0, 1));
    long next = fs.lastSequence() + 1;
    fs.apply(new Command(fs.session(), next, next, resume));
    fs.ok(resume); // a retry, which advances the scenario's own numbering

    assertThat(leased(fs.make(other, "a", FileType.REGULAR, 0644))).isEmpty();
  }

  @Test
  void softLimitIsEnforcedAfterItsGracePeriodUntilUsageFallsBelowIt() {
    set(outside, Setting.QUOTA_SOFT, 90);
    set(outside, Setting.QUOTA_GRACE, 30); // each entry takes a second
    assertThat(leased(write(file, 80, 20))).contains(file);
    assertThat(status(outside).bytes().graceEndSeconds()).isEqualTo(fs.now().seconds() + 30);
    assertThat(new LimitReader(fs.store()).nearLimit(9)).containsExactly(status(outside));
    IntStream.range(0, 25).forEach(_ -> fs.system(new Mutation.CountUsage()));
    assertThat(leased(fs.change(file, AttributeChange.ofMode(0600)))).isEmpty();
    IntStream.range(0, 5).forEach(_ -> fs.system(new Mutation.CountUsage()));

    fs.refused(Errno.EDQUOT, fs.rename(InodeId.ROOT, largeFile(), outside, "more", 0));
    fs.ok(fs.change(file, AttributeChange.ofSize(90)));
    assertThat(status(outside).bytes().graceEndSeconds()).isZero();
    fs.ok(write(file, 90, 50));
  }

  private String largeFile() {
    fs.writeBlock(fs.create(InodeId.ROOT, "large"), 0, 10);
    return "large";
  }

  @Test
  void removedFileThatIsOlderThanItsQuotaCanBeOverwrittenAndShrunk() {
    fs.ok(fs.unlink(outside, "f"));
    hold(file);
    set(outside, Setting.QUOTA, 10);

    fs.ok(write(file, 0, 5));
    fs.ok(fs.change(file, AttributeChange.ofSize(40)));

    assertThat(status(outside).quota().bytes()).isEqualTo(40);
    fs.refused(Errno.EDQUOT, write(file, 40, 1));
  }

  @Test
  void renameOverAHardLinkGetsItsRoom() {
    fs.ok(fs.link(file, limited, "a"));
    fs.writeBlock(fs.create(outside, "new"), 0, 80);

    fs.ok(fs.rename(outside, "new", limited, "a", 0));

    assertThat(status(limited).quota().bytes()).isEqualTo(80);
  }

  @Test
  void smallDirectoryOfFilesWithVeryManyLinksIsNotExamined() {
    fs.ok(fs.link(file, fs.mkdir(outside, "d"), "link"));
    IntStream.range(0, LinkedFiles.LINKS_MAX).forEach(i -> fs.ok(fs.link(file, other, "l" + i)));

    fs.refused(Errno.EXDEV, fs.rename(outside, "d", limited, "d", 0));
  }

  @Test
  void exchangeOfALinkWithTheDirectoryOfAnotherKeepsTheFileCounted() {
    InodeId directory = fs.mkdir(outside, "d");
    fs.ok(fs.rename(outside, "f", limited, "f", 0));
    fs.ok(fs.link(file, directory, "link"));
    fs.writeBlock(fs.create(directory, "more"), 0, 80);

    fs.refused(Errno.EDQUOT, fs.rename(limited, "f", outside, "d", Mutation.Rename.EXCHANGE));
  }
}
