package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.QuotaIndex;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Links;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One file with so many hard links that the rules read only some of them. */
class ManyLinksTest {
  private final Scenario fs = new Scenario();
  private final InMemoryMetaStore store = fs.store();
  private final InodeId outside = fs.mkdir(InodeId.ROOT, "outside");
  private final InodeId file = fs.create(outside, "f");
  private final Map<InodeId, InodeId> parents = new HashMap<>();
  private final List<Name> names = new ArrayList<>(List.of(new Name(outside, "f")));
  private int made;

  private record Name(InodeId directory, String name) {}

  private void raiseTo(int level) {
    fs.system(new Mutation.RaiseLevel(level));
    fs.system(new Mutation.IndexLinks());
    fs.system(new Mutation.CountUsage());
  }

  @AfterEach
  void theStructureIsSound() {
    assertThat(fs.problems()).isEmpty();
  }

  private InodeId mkdir(InodeId parent) {
    InodeId directory = fs.mkdir(parent, "d" + made++);
    parents.put(directory, parent);
    return directory;
  }

  private InodeId limit(InodeId directory) {
    fs.ok(
        new Mutation.ChangeSettings(SettingsOwner.of(directory), Map.of(Setting.QUOTA, 1L << 40)));
    return directory;
  }

  private void link(InodeId directory, int count) {
    for (int i = 0; i < count; i++) {
      names.add(new Name(directory, "l" + made++));
      fs.ok(fs.link(file, directory, names.getLast().name));
    }
  }

  private void unlink(int index) {
    Name name = names.remove(index);
    fs.ok(fs.unlink(name.directory, name.name));
  }

  private void move(int index, Name to) {
    Name from = names.set(index, to);
    fs.ok(fs.rename(from.directory, from.name, to.directory, to.name, 0));
  }

  private long snapshot(InodeId directory) {
    return Scenario.granted(fs.ok(new Mutation.TakeSnapshot(directory, FileName.of("s" + made++))));
  }

  private boolean hasLinkBelow(InodeId top) {
    for (Name name : names) {
      for (InodeId at = name.directory; at != null; at = parents.get(at)) {
        if (at.equals(top)) {
          return true;
        }
      }
    }
    return false;
  }

  private long rowsRead(Runnable work) {
    long before = store.rowsRead();
    work.run();
    return store.rowsRead() - before;
  }

  @ParameterizedTest
  @CsvSource({"16, 1", "17, 1", "17, 2", "17, 3"})
  void fileCountsOnceForEachQuotaAboveAnyOfItsLinks(int level, long seed) {
    raiseTo(level);
    SplittableRandom random = new SplittableRandom(seed);
    List<InodeId> directories = new ArrayList<>(List.of(outside));
    List<InodeId> limited = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      directories.add(mkdir(i < 4 ? InodeId.ROOT : directories.get(random.nextInt(i) + 1)));
      if (i < 3 || random.nextBoolean()) {
        limited.add(limit(directories.getLast()));
      }
    }
    link(outside, 2 * Links.FEW);
    int kept = names.size();

    for (int step = 0; step < 600; step++) {
      InodeId directory = directories.get(random.nextInt(directories.size()));
      if (names.size() <= kept + random.nextInt(6)) {
        link(directory, 1);
      } else if (random.nextBoolean()) {
        unlink(random.nextInt(kept, names.size()));
      } else {
        move(random.nextInt(kept, names.size()), new Name(directory, "m" + step));
      }
      for (InodeId quota : limited) {
        long below = parents.keySet().stream().filter(one -> isBelow(one, quota)).count();
        assertThat(new QuotaIndex().status(store, SettingsOwner.of(quota)).quota().files() - below)
            .as("step %d, quota of %s", step, quota)
            .isEqualTo(hasLinkBelow(quota) ? 1 : 0);
      }
    }
  }

  private boolean isBelow(InodeId directory, InodeId top) {
    InodeId parent = parents.get(directory);
    return parent != null && (parent.equals(top) || isBelow(parent, top));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void snapshotsContainTheFileIfTheyHadALinkToIt(long seed) {
    raiseTo(Level.HIGHEST);
    SplittableRandom random = new SplittableRandom(seed);
    List<InodeId> directories = new ArrayList<>(List.of(mkdir(InodeId.ROOT), mkdir(InodeId.ROOT)));
    List<Name> others = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      directories.add(mkdir(directories.get(random.nextInt(directories.size()))));
    }
    Map<Long, Boolean> contains = new HashMap<>();

    for (int step = 0; step < 200; step++) {
      InodeId directory = directories.get(random.nextInt(directories.size()));
      switch (random.nextInt(8)) {
        case 0 -> link(directory, 2);
        case 1 -> {
          others.add(new Name(directory, "o" + step));
          fs.create(directory, "o" + step);
        }
        case 2 -> { // the replaced entry keeps its cookie, so births do not rise with cookies
          if (!others.isEmpty()) {
            link(outside, 1);
            move(names.size() - 1, others.removeFirst());
          }
        }
        case 3, 4 -> contains.put(snapshot(directory), hasLinkBelow(directory));
        default -> {
          if (names.size() > 1) {
            unlink(random.nextInt(1, names.size()));
          }
        }
      }
      contains.forEach(
          (number, expected) -> {
            assertThat(new Containment(store).contains(number, file)).isEqualTo(expected);
            Answer answer = fs.ask(new Query.GetAttributes(SnapshotIds.of(number, file)));
            assertThat(answer instanceof Answer.Node).isEqualTo(expected);
          });
    }
  }

  @Test
  void linksUnderTwoQuotasReadFewRowsWhereverTheOthersLie() {
    raiseTo(Level.HIGHEST);
    InodeId first = limit(mkdir(InodeId.ROOT));
    InodeId second = limit(mkdir(InodeId.ROOT));
    for (int i = 0; i < 600; i++) {
      link(mkdir(i < 300 ? first : second), 1);
    }
    link(first, 300);

    for (InodeId directory : List.of(first, second, outside)) {
      assertThat(rowsRead(() -> link(directory, 2))).isLessThan(100);
      assertThat(rowsRead(() -> unlink(names.size() - 1))).isLessThan(50);
    }
    assertThat(rowsRead(() -> unlink(600))).isLessThan(50);
    assertThat(rowsRead(() -> unlink(1))).as("the primary link").isLessThan(50);
  }

  @Test
  void listingOfASnapshotReadsNoLinksOfOtherDirectories() {
    raiseTo(Level.HIGHEST);
    InodeId project = mkdir(InodeId.ROOT);
    for (int i = 0; i < 300; i++) {
      link(mkdir(outside), 1);
    }
    InodeId directory = mkdir(project);
    link(directory, 300);
    InodeId frozen = SnapshotIds.of(snapshot(project), directory);

    assertThat(rowsRead(() -> fs.ask(new Query.ReadDirectory(frozen, 0, 10, true))))
        .isLessThan(100);
  }

  @Test
  void newQuotaCountsAFileWithVeryManyLinksInOneDirectory() {
    raiseTo(Level.HIGHEST);
    InodeId project = mkdir(InodeId.ROOT);
    link(project, LinkedFiles.LINKS_MAX + 1);

    InodeId _ = limit(project);

    assertThat(new QuotaIndex().status(store, SettingsOwner.of(project)).quota().files()).isOne();
  }
}
