package io.distfs.server.trash;

import static io.distfs.server.trash.TrashScenario.TODAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.rules.query.LimitReader;
import io.distfs.rules.row.HeldCharge;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.UsageAmount;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From feature level 15 a directory in the trash is exactly what one command removed. */
class TrashTreesTest {
  private static final long DAY = 86_400;

  private final TrashScenario trash = new TrashScenario();
  private final Scenario fs = trash.fs;

  @BeforeEach
  void makeHome() {
    trash.make("home/", "home/p/", "home/p/a");
    trash.keep("home", 7);
  }

  private void assertHome(String... paths) {
    assertThat(trash.tree(TODAY + "/home")).containsOnlyKeys(paths);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void earlierRemovalsStayOutOfTheTree(boolean haveArrived) {
    trash.make("home/p/journal");
    trash.remove("home/p/journal");
    if (haveArrived) {
      trash.settle();
    }
    trash.removeTree("home/p");
    trash.settle();

    assertHome("p/", "p/a", "p.~1~/", "p.~1~/journal");
  }

  @Test
  void whatArrivedDuringTheCommandJoinsItsTreeWithTheFormerTimes() {
    trash.make("home/p/sub/");
    IntStream.range(0, TrashChange.ITEMS_MAX + 10).forEach(i -> trash.make("home/p/sub/f" + i));
    NavigableMap<String, InodeId> before = trash.tree("home");
    Timestamp mtime = fs.stat(trash.at("home/p/sub")).times().mtime();
    long run = trash.newRun();
    for (String path : before.descendingKeySet()) {
      if (path.endsWith("/")) {
        trash.settle();
      }
      fs.ok(trash.removal("home/" + path, run));
    }
    trash.settle();

    assertHome(before.keySet().toArray(String[]::new));
    assertThat(fs.stat(trash.at(TODAY + "/home/p/sub")).times().mtime()).isEqualTo(mtime);
  }

  @Test
  void newestVersionHasThePlainNameEvenIfAnOlderOneArrivesLater() {
    InodeId oldest = trash.at("home/p/a");
    trash.remove("home/p/a");
    trash.make("home/p/a");
    trash.remove("home/p/a");
    trash.settle(oldest);
    trash.make("home/p/a");
    InodeId newest = trash.at("home/p/a");
    trash.remove("home/p/a");
    trash.settle(oldest);
    trash.settle();

    assertHome("p/", "p/a", "p/a.~1~", "p/a.~2~");
    assertThat(trash.at(TODAY + "/home/p/a")).isEqualTo(newest);
  }

  @Test
  void hardLinksReturnWithTheirTreeButNotByThemselves() {
    InodeId file = trash.at("home/p/a");
    fs.ok(fs.link(file, trash.at("home"), "kept"));
    fs.ok(fs.link(file, trash.at("home"), "lock"));
    trash.remove("home/lock");
    trash.removeTree("home/p");
    trash.settle();
    assertHome("p/", "p/a");
    fs.writeBlock(file, 0, 10);

    trash.remove("home/kept");
    trash.settle();
    assertHome("kept", "p/", "p/a");
  }

  @Test
  void linkOfARunThatLeftItsDirectoryIsForgottenAfterADay() {
    fs.ok(fs.link(trash.at("home/p/a"), trash.at("home"), "lock"));
    trash.remove("home/lock");
    long removed = fs.now().seconds();
    while (fs.now().seconds() <= removed + DAY) {
      fs.system(new Mutation.CollectOrphans(1));
    }
    trash.settle();

    try (MetaReader.Cursor rows = fs.store().scan(Table.TRASH, Keys.FIRST, Keys.END)) {
      assertThat(rows.next()).isFalse();
    }
  }

  @Test
  void nothingIsCreatedOrGrownInside() {
    InodeId file = trash.at("home/p/a");
    trash.make("home/live");
    trash.remove("home/p/a");
    trash.settle();
    InodeId inside = trash.at(TODAY + "/home/p");

    fs.refused(Errno.EPERM, trash.creation(TODAY + "/home/p/new"));
    fs.refused(Errno.EPERM, fs.link(trash.at("home/live"), inside, "link"));
    fs.refused(Errno.EPERM, trash.rename("home/live", TODAY + "/home/p/a"));
    fs.refused(
        Errno.EPERM,
        new Mutation.MakeUnnamed(inside, fs.freshInode(), 0600, 0, Credentials.ROOT, true));
    fs.refused(Errno.EDQUOT, Scenario.write(file, List.of(Scenario.inline(0, 1, 1))));
    fs.refused(Errno.EDQUOT, fs.change(file, AttributeChange.ofSize(1)));
    var chmod = new Mutation.Together.Part(fs.now(), fs.change(file, AttributeChange.ofMode(0600)));
    fs.ok(new Mutation.Together(List.of(chmod), false, List.of()));
    assertThat(trash.facts().written()).as("write leases").isEmpty();

    fs.ok(new Mutation.Trash(new TrashChange.Empty(0)));
    trash.settle(file);
    fs.refused(Errno.EDQUOT, Scenario.write(file, List.of(Scenario.inline(0, 1, 1))));
  }

  @Test
  void treeOfTheLevelBeforeStaysWhereItIs() {
    TrashScenario old = new TrashScenario(Level.READ_ONLY_KEYS);
    old.make("home/", "home/b", "home/c", "home/p/", "home/p/a");
    old.keep("home", 7);
    List<InodeId> removed = List.of(old.at("home/p/a"), old.at("home/p"));
    old.removeTree("home/p");
    old.fs.ok(new Mutation.ReportHeld(old.facts().orphanSequence(), List.of()));
    old.fs.system(new Mutation.CollectOrphans(10_000));
    Mutation move = new Mutation.Trash(new TrashChange.Move(removed, List.of(InodeId.ROOT)));
    assertThat(old.fs.system(move).errno()).isEqualTo(Errno.OK);
    old.remove("home/b");
    old.fs.system(new Mutation.RaiseLevel(Level.HIGHEST));
    old.remove("home/c");
    old.settle();

    assertThat(old.tree(TODAY))
        .containsOnlyKeys("home/", "home/b", "home/c", "home/p/", "home/p/a");
    old.fs.ok(old.rename(TODAY + "/home/p", "home/p"));
  }

  @Test
  void goldenRowsAreWrittenAndRead() {
    var origin =
        new TrashRecord.Origin(TrashRecord.Kind.TREE, new InodeId(3), 4, 5, new Timestamp(6, 7));
    TrashRecord record = new TrashRecord(new InodeId(9), FileName.of("a"), 2, 100, 7, origin);
    String row =
        "02000000000000000900000000000000020000000000000064"
            + "00000007"
            + "02000000000000000300000000000000040000000000000005"
            + "00000000000000060000000761";
    assertThat(HexFormat.of().formatHex(record.encode())).isEqualTo(row);
    assertThat(TrashRecord.decode(HexFormat.of().parseHex(row))).isEqualTo(record);

    var charge = new HeldCharge(true, new UsageAmount(8, 1), List.of(SettingsOwner.user(9)));
    String held = "01010000000000000008020000000000000009";
    assertThat(HexFormat.of().formatHex(charge.encode())).isEqualTo(held);
    assertThat(HeldCharge.decode(HexFormat.of().parseHex(held))).isEqualTo(charge);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hardLinkReturnsAlthoughTheLastNameGoesWithoutTheTrash(boolean byRename) {
    trash.make("home/build/", "home/build/next");
    trash.keep("home/build", Setting.OFF);
    fs.ok(fs.link(trash.at("home/p/a"), trash.at("home/build"), "a"));
    trash.removeTree("home/p");

    fs.ok(
        byRename ? trash.rename("home/build/next", "home/build/a") : trash.removal("home/build/a"));
    trash.settle();

    assertHome("build/", "build/a", "p/", "p/a");
  }

  @Test
  void fileKeepsItsPeriodInTheTreeOfADirectoryThatIsNotKept() {
    fs.ok(trash.removal("home/p/a", 0));
    trash.settle();
    trash.keep("home", Setting.OFF);
    fs.ok(trash.removal("home/p/", 0));
    trash.settle();

    trash.clockAheadSeconds = 3 * DAY;
    trash.settle();

    assertHome("p/", "p/a");
  }

  @Test
  void reservationThatWouldBeRefusedAnywayIsNoReasonToPurge() {
    trash.make("home/b", "home/c");
    InodeId removed = trash.at("home/c");
    trash.remove("home/c");
    trash.settle();
    fs.ok(
        new Mutation.ChangeSettings(
            SettingsOwner.of(trash.at("home/p")), Map.of(Setting.QUOTA, 100L)));
    fs.system(new Mutation.CountUsage());
    LimitReader limits = new LimitReader(fs.store());
    long now = fs.now().seconds();

    assertThat(limits.mayGrow(trash.at("home/p/a"), 100, now)).isTrue();
    assertThat(limits.mayGrow(trash.at("home/p/a"), 101, now)).isFalse();
    assertThat(limits.mayGrow(trash.at("home/b"), 101, now)).isTrue();
    assertThat(limits.mayGrow(removed, 1, now)).isFalse();
  }

  private InodeId linkedTreeInTrash() {
    InodeId file = trash.at("home/p/a");
    trash.make("home/q/");
    fs.ok(fs.link(file, trash.at("home/p"), "b"));
    fs.ok(fs.link(file, trash.at("home/q"), "live"));
    trash.removeTree("home/p");
    trash.settle();
    assertThat(fs.stat(file))
        .extracting(Attributes::nlink, Attributes::liveLinks)
        .containsExactly(3, 1);
    return file;
  }

  @ParameterizedTest
  @CsvSource({
    ".trash/2023-11-14/home/p/a, home/a, 2",
    ".trash/2023-11-14/home/p, home/p, 3",
    ".trash, kept, 3"
  })
  void linksCountAgainWhenTheyLeaveTheTrash(String from, String to, int links) {
    InodeId file = linkedTreeInTrash();
    fs.ok(trash.rename(from, to));
    trash.settle();
    assertThat(fs.stat(file).liveLinks()).isEqualTo(links);
  }

  @Test
  void recountOutlastsABlockedFileAndANewLeader() {
    InodeId file = linkedTreeInTrash();
    fs.ok(trash.rename(TODAY + "/home/p", "home/p"));
    trash.blocked.add(file);
    trash.settle();
    assertThat(fs.stat(file).liveLinks()).isOne();

    trash.keeper = trash.newKeeper();
    trash.settle();
    trash.blocked.clear();
    trash.settle();
    assertThat(fs.stat(file).liveLinks()).isEqualTo(3);
  }

  @Test
  void purgeLeavesTheLiveCountAsItWas() {
    InodeId file = linkedTreeInTrash();
    fs.ok(new Mutation.Trash(new TrashChange.Empty(0)));
    trash.settle();
    assertThat(fs.stat(file))
        .extracting(Attributes::nlink, Attributes::trashedLinks)
        .containsExactly(1, 0);
  }

  @Test
  void fileLeftOpenWithLinksInTheTrashGrowsWithinItsFormerQuota() {
    InodeId file = linkedTreeInTrash();
    fs.ok(
        new Mutation.ChangeSettings(
            SettingsOwner.of(trash.at("home/q")), Map.of(Setting.QUOTA, 100L)));
    fs.system(new Mutation.CountUsage());
    trash.remove("home/q/live");
    trash.settle();
    assertThat(fs.stat(file).liveLinks()).isZero();

    fs.ok(Scenario.write(file, List.of(Scenario.inline(0, 100, 1))));
    fs.refused(Errno.EDQUOT, Scenario.write(file, List.of(Scenario.inline(100, 1, 1))));
  }
}
