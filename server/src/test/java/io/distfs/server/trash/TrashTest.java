package io.distfs.server.trash;

import static io.distfs.server.trash.TrashScenario.TODAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.Setting;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The trash is on below /home, for seven days. */
class TrashTest {
  private static final long DAY = 86_400;

  private final TrashScenario trash;
  private final Scenario fs;

  TrashTest() {

    this.trash = new TrashScenario();
    this.fs = trash.fs;
  }

  @BeforeEach
  void makeHome() {
    trash.make("home/", "home/p/", "home/p/a");
    trash.keep("home", 7);
  }

  private void assertToday(String... paths) {
    assertThat(trash.tree(TODAY)).containsOnlyKeys(paths);
  }

  private void empty(long olderThanSeconds) {
    fs.ok(new Mutation.Trash(new TrashChange.Empty(olderThanSeconds)));
  }

  @Test
  void oneRenameUndoesTheRemovalOfATree() {
    trash.make("home/p/empty/", "home/p/sub/");
    IntStream.range(0, TrashChange.ITEMS_MAX + 10).forEach(i -> trash.make("home/p/sub/f" + i));
    BlockInfo block = fs.writeBlock(trash.at("home/p/a"), 0, 100);
    fs.ok(fs.change(trash.at("home/p"), AttributeChange.ofOwner(1000, 100)));
    fs.ok(fs.setXattr(trash.at("home/p"), "user.tag", "x", 0));
    Set<String> before = trash.tree("home").keySet();
    trash.removeTree("home/p");
    trash.settle();
    fs.ok(trash.rename(TODAY + "/home/p", "home/p"));

    trash.clockAheadSeconds = 100 * DAY;
    trash.settle();
    assertThat(trash.tree("home")).containsOnlyKeys(before);
    assertThat(fs.map(trash.at("home/p/a")).blocks()).containsExactly(block);
    assertThat(fs.stat(trash.at("home/p")).uid()).isEqualTo(1000);
    assertThat(fs.ask(new Query.GetXattr(trash.at("home/p"), ByteString.of("user.tag"))))
        .isEqualTo(new Answer.Bytes(ByteString.of("x")));
    assertThat(trash.tree(".trash")).isEmpty();
  }

  @Test
  void nothingIsKeptWhereItIsOffNorWhatARenameReplaces() {
    trash.make("outside", "home/tmp/", "home/tmp/x", "home/p/new");
    trash.keep("home/tmp", Setting.OFF);
    trash.remove("outside", "home/tmp/x");
    fs.ok(trash.rename("home/p/new", "home/p/a"));
    trash.settle();
    assertThat(trash.tree("")).containsOnlyKeys("home/", "home/p/", "home/p/a", "home/tmp/");
    assertThat(trash.facts().inodes()).isEqualTo(5);
  }

  @Test
  void openFileWaitsAndKeepsThePathOfItsRemovedDirectories() {
    trash.keep("home", Setting.OFF);
    trash.keep("home/p", 7);
    InodeId open = trash.at("home/p/a");
    trash.removeTree("home");
    trash.settle(open);
    assertThat(trash.tree("")).isEmpty();
    assertThat(trash.keeper.activities()).singleElement().asString().contains("being moved: 3");
    trash.settle();
    assertThat(trash.at(TODAY + "/home/p/a")).isEqualTo(open);
  }

  @Test
  void fileWhoseDirectoryWasReplacedGoesToLostAndFound() {
    trash.make("home/q/");
    trash.remove("home/p/a");
    fs.ok(trash.rename("home/q", "home/p"));
    trash.settle();
    assertToday("lost+found/", "lost+found/a");
    assertThat(fs.stat(trash.at(TODAY + "/lost+found")).mode() & 0777).isEqualTo(0700);
  }

  @Test
  void everyVersionOfANameIsKeptEvenOfTheLongest() {
    String longest = "n".repeat(FileName.BYTES_MAX);
    for (int i = 0; i < 40; i++) {
      trash.make("home/" + longest);
      trash.remove("home/" + longest);
    }
    trash.settle();
    assertThat(trash.tree(TODAY + "/home"))
        .hasSize(40)
        .containsKeys(longest, longest.substring(4) + ".~1~");
  }

  @Test
  void privateFileDoesNotLandInAMoreOpenDirectory() {
    trash.remove("home/p/a");
    trash.settle();
    fs.ok(fs.change(trash.at("home/p"), AttributeChange.ofMode(0700)));
    trash.make("home/p/secret");
    trash.remove("home/p/secret");
    trash.settle();
    String newer = "home/p";
    String older = "home/p.~1~";
    assertToday("home/", older + "/", older + "/a", newer + "/", newer + "/secret");
    assertThat(fs.stat(trash.at(TODAY + "/" + newer)).mode() & 0777).isEqualTo(0700);
  }

  @Test
  void usersOwnDotTrashIsLeftAlone() {
    trash.make(".trash/", ".trash/mine");
    trash.remove("home/p/a");
    trash.settle();
    assertThat(trash.tree(".trash.~1~")).containsKey("2023-11-14/home/p/a");
    empty(0);
    trash.settle();
    assertThat(trash.tree(".trash")).containsOnlyKeys("mine");
  }

  @Test
  void removalWithinTheTrashIsFinal() {
    trash.keep("", 7);
    trash.removeTree("home");
    trash.settle();
    trash.removeTree(".trash");
    trash.settle();
    assertThat(trash.facts().inodes()).isOne();
  }

  @Test
  void eachFileExpiresAfterThePeriodOfItsFormerPath() {
    trash.make("home/b");
    trash.keep("home/p", 1);
    trash.removeTree("home");
    trash.clockAheadSeconds = DAY;
    trash.settle();
    assertToday("home/", "home/b", "home/p/", "home/p/a");
    trash.clockAheadSeconds = 2 * DAY;
    trash.settle();
    assertToday("home/", "home/b");
    trash.clockAheadSeconds = 8 * DAY;
    trash.settle();
    assertThat(trash.facts().inodes()).isEqualTo(2);
  }

  @Test
  void treeThatIsRestoredJustBeforeItsPurgeSurvives() {
    trash.removeTree("home");
    trash.settle();
    trash.beforeCommit =
        () -> {
          trash.beforeCommit = () -> {};
          fs.ok(trash.rename(TODAY + "/home", "home"));
        };
    empty(0);
    trash.settle();
    assertThat(trash.tree("")).containsOnlyKeys(".trash/", "home/", "home/p/", "home/p/a");
  }

  @Test
  void emptyingTakesPendingFilesButNotLaterOrYoungerOnes() {
    trash.make("home/later");
    trash.remove("home/p/a");
    empty(0);
    trash.remove("home/later");
    trash.settle();
    empty(DAY);
    trash.settle();
    assertToday("home/", "home/later");
  }

  @Test
  void emptyingIsNotDoneUntilItsPurgesAreCommitted() {
    trash.remove("home/p/a");
    trash.settle();
    empty(0);
    trash.commitsFail = true;
    trash.settle();
    assertThat(trash.keeper.activities()).singleElement().asString().contains("a mount is asleep");
    fs.refused(Errno.EBUSY, new Mutation.Trash(new TrashChange.Empty(0)));
    trash.commitsFail = false;
    trash.clockAheadSeconds = 10;
    trash.settle();
    assertThat(trash.keeper.activities()).isEmpty();
    assertThat(trash.tree(".trash")).isEmpty();
  }

  @Test
  void fileOfAnUnresponsiveMountHoldsUpNoOtherAndArrivesLater() {
    trash.make("home/b");
    trash.blocked.add(trash.at("home/p/a"));
    trash.remove("home/p/a", "home/b");
    trash.settle();
    assertToday("home/", "home/b");

    trash.blocked.clear();
    trash.keeper.step();
    assertToday("home/", "home/b", "home/p/", "home/p/a");
  }

  @Test
  void goldenRowsAreWrittenAndRead() {
    String row =
        "01" + "0000000000000009" + "0000000000000002" + "0000000000000064" + "00000007" + "61";
    TrashRecord record = new TrashRecord(new InodeId(9), FileName.of("a"), 2, 100, 7);
    assertThat(HexFormat.of().formatHex(record.encode())).isEqualTo(row);
    assertThat(TrashRecord.decode(HexFormat.of().parseHex(row))).isEqualTo(record);
    String meta =
        "01"
            + "00000000000000010000000000000002"
            + "00000000000000030000000000000004"
            + "00000000000000050000000000000006"
            + "01";
    TrashState state = new TrashState(1, 2, 3, new TrashState.EmptyRequest(4, 5, 6, true));
    assertThat(HexFormat.of().formatHex(state.encode())).isEqualTo(meta);
    assertThat(TrashState.decode(HexFormat.of().parseHex(meta))).isEqualTo(state);
  }
}
