package io.distfs.server.trash;

import static io.distfs.server.trash.TrashScenario.TODAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.rules.inode.AccessList;
import io.distfs.rules.row.TrashState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.message.TrashEntry;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What ordinary users see of the trash, and may purge. */
class TrashAccessTest {
  private static final Credentials ALICE = new Credentials(1001, 1001, List.of());
  private static final Credentials BOB = new Credentials(1002, 1002, List.of());

  private final TrashScenario trash = new TrashScenario();
  private final Scenario fs = trash.fs;

  @BeforeEach
  void makeHome() {
    trash.make(
        "home/", "home/alice/", "home/alice/pub/", "home/alice/pub/open", "home/alice/pub/secret");
    trash.keep("home", 7);
    trash
        .tree("home")
        .values()
        .forEach(id -> fs.ok(fs.change(id, AttributeChange.ofOwner(1001, 1001))));
    chmod("home/alice/pub/secret", 0600);
  }

  private void chmod(String path, int mode) {
    fs.ok(fs.change(trash.at(path), AttributeChange.ofMode(mode)));
  }

  private void removeBoth() {
    trash.remove("home/alice/pub/open", "home/alice/pub/secret");
    trash.settle();
  }

  private Answer list(InodeId base, InodeId directory, Credentials user) {
    return fs.ask(new Query.ListTrash(base, directory, 0, user));
  }

  /** The files that a user finds from a base; with a star those that they may restore. */
  private List<String> found(String base, Credentials user) {
    List<String> names = new ArrayList<>();
    ArrayDeque<InodeId> open = new ArrayDeque<>(List.of(trash.at(base)));
    while (!open.isEmpty()) {
      for (TrashEntry entry : ((Answer.Trash) list(trash.at(base), open.pop(), user)).entries()) {
        if (entry.kind() == TrashEntry.Kind.FILE) {
          names.add(entry.removal().formerName() + (entry.isRestorable() ? "*" : ""));
        } else {
          open.add(entry.stored().inode());
        }
      }
    }
    return names;
  }

  @Test
  void usersSeeWhatTheyCouldReadAndRestoreWhatTheyCouldRemove() {
    removeBoth();

    assertThat(found("", ALICE)).containsExactly("open*", "secret*");
    assertThat(found("", BOB)).containsExactly("open");
  }

  @Test
  void directoryThatWasClosedThenStaysClosedAlthoughItIsOpenNow() {
    chmod("home/alice", 0700);
    removeBoth();
    chmod("home/alice", 0755);

    assertThat(found("", BOB)).isEmpty();
    assertThat(found("home/alice/pub", BOB)).isEmpty();
    assertThat(list(InodeId.ROOT, trash.at(TODAY + "/home/alice/pub"), BOB))
        .isEqualTo(new Answer.Refused(Errno.EACCES));
  }

  @Test
  void baseConfinesEvenRootAndNeedsNoRightsAboveIt() {
    chmod("home", 0700);
    trash.make("home/neighbour");
    trash.remove("home/neighbour");
    removeBoth();

    assertThat(found("home/alice", ALICE)).containsExactly("open*", "secret*");
    assertThat(list(trash.at("home/alice"), trash.at(TODAY + "/home"), Credentials.ROOT))
        .isEqualTo(new Answer.Refused(Errno.EACCES));
  }

  @Test
  void newDirectoryAtTheSamePathDoesNotSeeItsPredecessor() {
    removeBoth();
    trash.removeTree("home/alice");
    trash.make("home/alice/");
    trash.settle();

    assertThat(found("home/alice", Credentials.ROOT)).isEmpty();
  }

  @Test
  void userGetsTheirQuotaBackEvenFromAClosedDirectoryAndTakesNobodyElses() {
    fs.ok(new Mutation.ChangeSettings(SettingsOwner.user(1002), Map.of(Setting.QUOTA, 100L)));
    fs.system(new Mutation.CountUsage());
    InodeId own = trash.at("home/alice/pub/open");
    fs.writeBlock(own, 0, 100);
    fs.ok(fs.change(own, AttributeChange.ofOwner(1002, 1002)));
    chmod("home/alice", 0700);
    trash.removeTree("home/alice");
    InodeId next = fs.as(BOB).create(InodeId.ROOT, "next");
    Mutation write = Scenario.write(next, List.of(Scenario.inline(0, 1, 1)));
    fs.refused(Errno.EDQUOT, write);

    fs.ok(new Mutation.Trash(new TrashChange.EmptyPart(0, InodeId.ROOT, 1002)));
    trash.settle();

    fs.ok(write);
    assertThat(found("", ALICE)).containsExactly("secret*");
  }

  @Test
  void accessListsCount() {
    var acl =
        new AccessList(
            List.of(
                new AccessList.Entry(0x01, 6, -1),
                new AccessList.Entry(0x02, 0, 1002),
                new AccessList.Entry(0x04, 4, -1),
                new AccessList.Entry(0x10, 4, -1),
                new AccessList.Entry(0x20, 4, -1)));
    fs.ok(
        new Mutation.SetXattr(
            trash.at("home/alice/pub/open"),
            AccessListNames.ACCESS,
            acl.encode(),
            0,
            Credentials.ROOT));
    removeBoth();

    assertThat(found("", BOB)).isEmpty();
    assertThat(found("", new Credentials(1003, 1003, List.of()))).containsExactly("open");
  }

  @Test
  void finishedEmptyingOfAPartTakesNothingThatArrivesLater() {
    InodeId open = trash.at("home/alice/pub/open");
    trash.remove("home/alice/pub/open");
    fs.ok(new Mutation.Trash(new TrashChange.EmptyPart(0, InodeId.ROOT, 1002)));
    trash.settle(open);
    assertThat(TrashState.of(fs.store()).request().open()).isFalse();

    trash.settle();

    assertThat(found("", ALICE)).containsExactly("open*");
  }

  @Test
  void directoryMovedOutOfAClosedOneShowsNothingFromThen() {
    chmod("home/alice", 0700);
    removeBoth();

    fs.ok(trash.rename("home/alice/pub", "home/pub"));

    assertThat(found("home/pub", BOB)).isEmpty();
    assertThat(found("home/pub", ALICE)).containsExactly("open*", "secret*");
  }
}
