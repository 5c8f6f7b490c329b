package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.check.Verifier;
import io.distfs.rules.query.SnapshotDirectory;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.query.StoredSnapshots;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.LinkIndex;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.SnapshotCounters;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SnapshotRulesTest {
  private static final InodeId ROOT = InodeId.ROOT;
  private static final FileName LIST = SnapshotInfo.DIRECTORY_NAME;

  private final Scenario scenario = new Scenario();
  private final InMemoryMetaStore store = scenario.store();
  private final InodeId home = scenario.mkdir(ROOT, "home");
  private final InodeId file = scenario.create(home, "f");

  private void upgrade() {
    scenario.system(new Mutation.RaiseLevel(Level.HIGHEST));
    int _ = upkeep();
  }

  /** Does the leader's background work; returns how many commands that took. */
  private int upkeep() {
    StoredSnapshots snapshots = new StoredSnapshots(store);
    int commands = 0;
    for (Mutation next = snapshots.upkeep(); next != null; next = snapshots.upkeep()) {
      assertThat(scenario.system(next).errno()).isEqualTo(Errno.OK);
      assertThat(scenario.problems()).isEmpty();
      commands++;
    }
    return commands;
  }

  private static Mutation taking(InodeId directory, String name) {
    return new Mutation.TakeSnapshot(directory, FileName.of(name));
  }

  private long take(InodeId directory, String name) {
    return Scenario.granted(scenario.ok(taking(directory, name)));
  }

  private void delete(String name) {
    scenario.ok(new Mutation.DeleteSnapshot(home, FileName.of(name)));
  }

  private Answer.Chain lookup(String path) {
    return (Answer.Chain)
        scenario.ask(
            new Query.Lookup(ROOT, Stream.of(path.split("/", -1)).map(FileName::of).toList(), 0));
  }

  private Answer.Snapshots list(InodeId directory, boolean recursive) {
    return (Answer.Snapshots) scenario.ask(new Query.ListSnapshots(directory, recursive, 0));
  }

  private void assertStale(InodeId inode) {
    assertThat(scenario.ask(new Query.GetAttributes(inode)))
        .isEqualTo(new Answer.Refused(Errno.ESTALE));
  }

  private Result.Collected collect() {
    scenario.ok(new Mutation.ReportHeld(new StateFacts(store).orphanSequence(), List.of()));
    return (Result.Collected) scenario.system(new Mutation.CollectOrphans(4096)).result();
  }

  @Test
  void snapshotsAreFoundByLookupButNotListed() {
    upgrade();
    assertThat(lookup("home/.snapshots").stop()).isEqualTo(Errno.ENOENT);
    InodeId old = SnapshotIds.of(take(home, "z"), file);
    scenario.ok(scenario.rename(home, "f", home, "g", 0));
    take(home, "a");

    assertThat(lookup("home/.snapshots/z/f").steps().getLast().inode()).isEqualTo(old);
    assertThat(lookup("home/.snapshots/z/g").stop()).isEqualTo(Errno.ENOENT);
    assertThat(lookup("home/.snapshots/a/.snapshots").stop()).isEqualTo(Errno.ENOENT);
    assertThat(scenario.names(home, 0, 10)).containsExactly("g");
    assertThat(scenario.names(SnapshotIds.listOf(home), 0, 10)).containsExactly("z", "a");
    assertThat(scenario.names(SnapshotIds.listOf(home), SnapshotDirectory.cookie(1), 10))
        .containsExactly("a");
    assertThat(scenario.ask(new Query.GetPath(old)))
        .isEqualTo(new Answer.Bytes(ByteString.of("/home/.snapshots/z/f")));
    assertThat(list(ROOT, false).page()).isEmpty();
    assertThat(list(ROOT, true).page()).hasSize(2);
    assertStale(SnapshotIds.of(1, ROOT));
    delete("z");
    assertStale(old);
  }

  @Test
  void snapshotsAreReadOnlyButCanBeLockedAndCloned() {
    upgrade();
    BlockInfo block = scenario.writeBlock(file, 0, 100);
    InodeId old = SnapshotIds.of(take(home, "s"), file);
    scenario.ok(scenario.change(file, AttributeChange.ofSize(0)));

    scenario.refused(Errno.EROFS, scenario.change(old, AttributeChange.ofMode(0)));
    scenario.refused(Errno.EROFS, scenario.link(old, home, "back"));
    scenario.refused(Errno.EROFS, scenario.rmdir(SnapshotIds.listOf(home), "s"));
    scenario.refused(Errno.EROFS, scenario.rmdir(home, LIST.toString()));
    scenario.refused(Errno.EROFS, taking(SnapshotIds.of(1, home), "nested"));
    scenario.ok(
        new Mutation.SetLock(
            old, new FileLock(FileLock.Kind.RECORD, FileLock.Mode.SHARED, 0, 9, 1, 1)));
    scenario.ok(new Mutation.CloneRange(old, 0, file, 0, 100, Timestamp.EPOCH));
    assertThat(scenario.map(file).blocks()).containsExactly(block);
    assertThat(scenario.problems()).isEmpty();
  }

  @Test
  void conflictsAreRefused() {
    scenario.refused(Errno.EOPNOTSUPP, taking(home, "s"));
    upgrade();
    take(home, "s");
    scenario.ok(scenario.unlink(home, "f"));
    scenario.mkdir(ROOT, LIST.toString());

    scenario.refused(Errno.EEXIST, taking(home, "s"));
    scenario.refused(Errno.EINVAL, taking(home, "auto-1"));
    scenario.refused(Errno.ENOTEMPTY, taking(ROOT, "s"));
    scenario.refused(Errno.EEXIST, scenario.make(home, LIST.toString(), FileType.REGULAR, 0));
    scenario.refused(Errno.ENOTEMPTY, scenario.rmdir(ROOT, "home"));
    scenario.refused(Errno.ENOTEMPTY, scenario.rename(ROOT, LIST.toString(), ROOT, "home", 0));
    delete("s");
    scenario.ok(scenario.rmdir(ROOT, "home"));
  }

  @Test
  void takingOneWritesAsManyRowsForALargeTreeAsForASmallOne() {
    upgrade();
    List<Long> rows = new ArrayList<>();
    for (int files : List.of(20, 2000)) {
      IntStream.range(0, files).forEach(i -> scenario.create(home, files + "-" + i));
      long before = store.changesWritten();
      take(home, "s" + files);
      rows.add(store.changesWritten() - before);
    }
    assertThat(rows.getLast()).isEqualTo(rows.getFirst());
  }

  @Test
  void spaceIsHeldUntilTheLastSnapshotIsPurgedInBoundedSteps() {
    upgrade();
    int blocks = 2 * PurgeRule.PINS_PER_COMMAND;
    IntStream.range(0, blocks).forEach(i -> scenario.writeBlock(file, 10L * i, 10));
    take(home, "old");
    take(home, "new");
    scenario.ok(scenario.unlink(home, "f"));
    assertThat(collect().inodes()).isOne();

    delete("new");
    assertThat(list(home, false).deleting()).isOne();
    assertThat(upkeep()).isEqualTo(3);
    assertThat(list(home, false).page())
        .extracting(SnapshotInfo::heldBytes)
        .containsExactly(10L * blocks);
    delete("old");
    assertThat(upkeep()).isEqualTo(3);
    assertThat(new StateFacts(store).blocks()).isZero();
  }

  @Test
  void aCollectionCopiesABoundedAmountOfInlineData() {
    upgrade();
    for (int i = 0; i < 100; i++) {
      scenario.ok(
          Scenario.write(
              scenario.create(home, "f" + i),
              List.of(Scenario.inline(0, InlineSegment.BYTES_MAX, i))));
    }
    take(home, "s");
    IntStream.range(0, 100).forEach(i -> scenario.ok(scenario.unlink(home, "f" + i)));

    assertThat(collect())
        .isEqualTo(
            new Result.Collected(
                Limits.COLLECTED_HISTORY_BYTES_MAX / InlineSegment.BYTES_MAX, true));
  }

  @Test
  void overwritingDataOfASnapshotNeedsNewSpace() {
    upgrade();
    scenario.writeBlock(file, 0, 30);
    take(home, "s");
    scenario.writeBlock(file, 30, 70);

    Answer room = scenario.ask(new Query.RoomFor(file, List.of(new ByteRange(0, 100))));

    assertThat(((Answer.Room) room).newBytes()).isEqualTo(30);
  }

  @Test
  void compactionFreesBlocksUnderSnapshotsAndMergesOnlyWhatTheyShowTogether() {
    upgrade();
    IntStream.of(0, 10, 50).forEach(offset -> scenario.writeBlock(file, offset, 10));
    InodeId old = SnapshotIds.of(take(home, "s"), file);
    scenario.ok(scenario.change(file, AttributeChange.ofSize(20)));
    scenario.writeBlock(file, 20, 10);
    long first = Scenario.granted(scenario.system(new Mutation.GrantRepack()).result());
    BlockId live = repack(file, first);
    BlockId kept = repack(old, first + 1);

    Extent shared = new Extent(0, 20, live, 0);
    assertThat(scenario.map(file).segments()).containsExactly(shared, new Extent(20, 10, live, 20));
    assertThat(scenario.map(old).segments()).containsExactly(shared, new Extent(50, 10, kept, 0));
    assertThat(new StateFacts(store).blocks()).isEqualTo(2);
    assertThat(new StoredExtents(store).path(old)).isEqualTo("/home/.snapshots/s/f");
    assertThat(scenario.problems()).isEmpty();
  }

  private BlockId repack(InodeId inode, long id) {
    List<Extent> sources = new ArrayList<>();
    StoredExtents table = new StoredExtents(store);
    table
        .withHistory()
        .forEach(
            ExtentTable.Inodes.ALL,
            (owner, extent) -> {
              if (owner.equals(inode)) {
                sources.addAll(table.remainsOf(owner, extent));
              }
            });
    BlockInfo block =
        new BlockInfo(new BlockId(id), 10 * sources.size(), 0, List.of(new ServerId(1)), 1);
    scenario.system(new Mutation.Repack(inode, block, sources));
    return block.block();
  }

  @Test
  void aTemporarySnapshotIsHiddenAndEndsWithItsSession() {
    upgrade();
    InodeId root =
        SnapshotIds.of(Scenario.granted(scenario.ok(new Mutation.TakeSnapshot(home, null))), home);
    scenario.ok(scenario.unlink(home, "f"));
    assertThat(scenario.names(root, 0, 10)).containsExactly("f");
    assertThat(lookup("home/.snapshots").stop()).isEqualTo(Errno.ENOENT);

    scenario.system(new Mutation.ExpireSession(scenario.session()));

    assertStale(root);
    assertThat(upkeep()).isOne();
  }

  private Errno removeHomeBehind() {
    var part = new Mutation.Together.Part(Timestamp.EPOCH, scenario.rmdir(ROOT, "home"));
    var parts = (Result.Parts) scenario.ok(new Mutation.Together(List.of(part), true, List.of()));
    return parts.outcomes().getFirst().errno();
  }

  @Test
  void temporarySnapshotsOutliveTheirDirectory() {
    scenario.system(new Mutation.RaiseLevel(Level.SCALE));
    int _ = upkeep();
    Mutation take = new Mutation.TakeSnapshot(home, null);
    InodeId first = SnapshotIds.of(Scenario.granted(scenario.ok(take)), home);
    InodeId second = SnapshotIds.of(Scenario.granted(scenario.ok(take)), home);
    scenario.ok(scenario.unlink(home, "f"));
    assertThat(removeHomeBehind()).as("as in version 0.4").isEqualTo(Errno.ENOTEMPTY);
    scenario.refused(Errno.ENOTEMPTY, scenario.rmdir(ROOT, "home"));
    upgrade();
    scenario.ok(taking(home, "named"));
    assertThat(removeHomeBehind()).isEqualTo(Errno.ENOTEMPTY);
    scenario.ok(new Mutation.DeleteSnapshot(home, FileName.of("named")));

    scenario.ok(scenario.rmdir(ROOT, "home"));
    long orphans = new StateFacts(scenario.store()).orphanSequence();
    scenario.ok(new Mutation.ReportHeld(orphans, List.of()));
    scenario.system(new Mutation.CollectOrphans(1024));
    assertThat(upkeep()).isPositive();

    assertStale(home);
    for (InodeId snapshot : List.of(first, second)) {
      var listing = (Answer.Listing) scenario.ask(new Query.ReadDirectory(snapshot, 0, 10, true));
      assertThat(listing.entries()).map(entry -> entry.name().toString()).containsExactly("f");
      assertThat(scenario.ask(new Query.GetSettings(snapshot))).isInstanceOf(Answer.Settings.class);
    }
    assertThat(scenario.problems()).isEmpty();
    scenario.system(new Mutation.ExpireSession(scenario.session()));
    assertStale(first);
    assertThat(upkeep()).isPositive();
  }

  @Test
  void hardLinksFromBeforeTheUpgradeAreIndexedFirst() {
    IntStream.range(0, LinkRule.ENTRIES_PER_COMMAND)
        .forEach(i -> scenario.ok(scenario.link(file, ROOT, "l" + i)));
    scenario.ok(scenario.link(file, ROOT, "newest"));
    scenario.ok(scenario.unlink(ROOT, "newest")); // the inode now knows none of its entries
    scenario.system(new Mutation.RaiseLevel(Level.HIGHEST));
    scenario.refused(Errno.EBUSY, taking(home, "s"));
    assertThat(list(home, false).indexedPercent()).isZero();
    assertThat(upkeep()).isEqualTo(2);

    InodeId old = SnapshotIds.of(take(home, "s"), file);
    scenario.writeBlock(file, 0, 10);

    assertThat(scenario.stat(old).size()).isZero();
  }

  @Test
  void aDeepTreeNeedsNoDeepStack() {
    InodeId deepest = home;
    scenario.ok(new Mutation.GrantInodes(20_000));
    for (int depth = 0; depth < 20_000; depth++) {
      deepest = scenario.mkdir(deepest, "d");
    }
    upgrade();
    long snapshot = take(home, "s");
    scenario.create(deepest, "later");

    assertThat(scenario.names(SnapshotIds.of(snapshot, deepest), 0, 10)).isEmpty();
  }

  @Test
  void numbersWhoseSlotIsReservedOrInUseAreSkipped() {
    upgrade();
    assertThat(take(home, "first")).isOne();
    MetaTransaction skip = new MetaTransaction(store);
    new SnapshotCounters((1 << 20) - 1, 1, 0, 1).write(skip);
    scenario.store().write(skip.changes());

    assertThat(take(home, "later")).isEqualTo((1 << 20) + 2);
    assertThat(lookup("home/.snapshots/later/f").stop()).isEqualTo(Errno.OK);
  }

  /** Has rows of every kind: a live, a temporary and a deleted snapshot, history and links. */
  private void fillEveryTable() {
    upgrade();
    take(home, "deleted");
    scenario.writeBlock(file, 0, 10);
    scenario.ok(scenario.link(file, ROOT, "link"));
    scenario.ok(scenario.link(file, ROOT, "other"));
    scenario.ok(new Mutation.TakeSnapshot(home, null));
    take(home, "s");
    scenario.ok(Scenario.write(file, List.of(Scenario.inline(0, 10, 1))));
    scenario.ok(scenario.unlink(home, "f"));
    delete("deleted");
  }

  @ParameterizedTest
  @EnumSource(names = {"SNAPSHOT", "HISTORY", "PIN", "LINK"})
  void theVerifierMissesNoLostRow(Table table) {
    fillEveryTable();
    assertThat(scenario.problems()).isEmpty();
    try (MetaReader.Cursor rows = store.scan(table, Keys.FIRST, Keys.END)) {
      assertThat(rows.next()).isTrue();
      do {
        InMemoryMetaStore damaged = store.copy();
        damaged.write(List.of(new MetaStore.Change(table, rows.key(), null)));
        assertThat(Verifier.problems(damaged)).as(Keys.hex(rows.key())).isNotEmpty();
      } while (rows.next());
    }
  }

  /** The sample was written once and is never regenerated. */
  @Test
  void rowsHaveTheirReleasedBytes() throws IOException {
    fillEveryTable();
    StringBuilder rows =
        new StringBuilder(dump(Table.META, Keys.META_SNAPSHOTS, Keys.META_LINK_INDEX));
    for (Table table :
        List.of(Table.INLINE, Table.SNAPSHOT, Table.HISTORY, Table.PIN, Table.LINK)) {
      rows.append(dump(table, Keys.FIRST, Keys.END));
    }
    try (InputStream sample =
        Objects.requireNonNull(getClass().getResourceAsStream("snapshot-rows.txt"))) {
      assertThat(rows.toString())
          .isEqualTo(new String(sample.readAllBytes(), StandardCharsets.US_ASCII));
    }
    assertThat(Keys.hex(LinkIndex.start())).isEqualTo("010000000000000000");
  }

  private String dump(Table table, byte[] from, byte[] to) {
    StringBuilder text = new StringBuilder();
    try (MetaReader.Cursor rows = store.scan(table, from, to)) {
      while (rows.next()) {
        text.append("%s %s %s%n".formatted(table, Keys.hex(rows.key()), Keys.hex(rows.value())));
      }
    }
    return text.toString();
  }
}
