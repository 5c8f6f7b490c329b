package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateHash;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.SnapshotCounters;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random histories. After every log entry each snapshot equals a copy made when it was taken,
 * containment is exact, and the verifier finds no row that no snapshot needs. Each history begins
 * before links were indexed. {@code -Ddistfs.modelSeed=N} runs one seed.
 */
final class SnapshotModelTest {
  private static final int ENTRIES_BEFORE_UPGRADE = 25;
  private static final int ENTRIES = 150;

  static LongStream seeds() {
    Long one = Long.getLong("distfs.modelSeed");
    return one != null
        ? LongStream.of(one)
        : LongStream.range(0, Long.getLong("distfs.modelSeeds", 12));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void snapshotsNeverChangeAndLeaveNothingBehind(long seed) {
    Run checked = new Run(seed);
    Run restarting = new Run(seed);
    for (int entry = 0; entry < ENTRIES; entry++) {
      checked.step(entry);
      checked.check();
      var _ = restarting.scenario.store(); // its next entry begins with empty caches
      restarting.step(entry);
    }
    assertThat(checked.copies).isNotEmpty();
    assertThat(StateHash.of(restarting.state)).isEqualTo(StateHash.of(checked.state));
    checked.deleteAll();
  }

  @Test
  @Tag("full")
  void inManyMoreHistories() {
    LongStream.range(1000, 1300).forEach(this::snapshotsNeverChangeAndLeaveNothingBehind);
  }

  private static final class Run {
    final Scenario scenario = new Scenario();
    final MetaReader state = scenario.store();
    final Map<Long, Map<String, TreeImage.Node>> copies = new HashMap<>();
    private final long seed;
    private final RandomGenerator random;
    private final SnapshotWorkload workload;
    private List<Mutation> last = List.of();

    Run(long seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.workload = new SnapshotWorkload(scenario, random);
    }

    void step(int entry) {
      List<Mutation> mutations = new ArrayList<>();
      if (entry == ENTRIES_BEFORE_UPGRADE) {
        mutations.add(new Mutation.RaiseLevel(Level.HIGHEST));
      } else if (entry == ENTRIES_BEFORE_UPGRADE + 8) {
        mutations.add(new Mutation.IndexLinks());
      }
      Stream.generate(workload::next).limit(random.nextInt(1, 8)).forEach(mutations::add);
      if (entry > ENTRIES_BEFORE_UPGRADE && entry % 20 == 0) {
        mutations.add((mutations.size() + 1) / 2, new Mutation.IndexReferences());
      }
      apply(mutations);
    }

    private void apply(List<Mutation> mutations) {
      boolean onlyPacks = mutations.stream().allMatch(Mutation.Pack.class::isInstance);
      var before = onlyPacks ? TreeImage.of(state, InodeId.ROOT, workload::data) : null;
      last = mutations;
      var _ = scenario.together(mutations);
      if (before != null) {
        assertThat(TreeImage.of(state, InodeId.ROOT, workload::data))
            .as("seed %d", seed)
            .isEqualTo(before);
      }
    }

    private List<SnapshotInfo> snapshots() {
      return SnapshotTable.listed(SnapshotTable.all(state));
    }

    void check() {
      String where = "seed " + seed + " after " + last;
      assertThat(scenario.problems()).as(where).isEmpty();
      Map<InodeId, Long> newest = new HashMap<>();
      new StateView(state).inodes().keySet().forEach(inode -> newest.put(inode, 0L));
      for (SnapshotInfo snapshot : snapshots()) {
        var copy =
            copies.computeIfAbsent(
                snapshot.number(), _ -> TreeImage.of(state, snapshot.directory(), workload::data));
        assertThat(TreeImage.of(state, snapshot.root(), workload::data)).as(where).isEqualTo(copy);
        copy.values().forEach(node -> newest.put(node.inode(), snapshot.number()));
      }
      Containment containment = new Containment(state);
      Map<InodeId, Long> computed = new HashMap<>(newest);
      computed.replaceAll((inode, _) -> containment.newest(inode));
      assertThat(computed).as(where).isEqualTo(newest);
    }

    void deleteAll() {
      List<SnapshotInfo> left = new ArrayList<>(snapshots());
      Collections.shuffle(left, random);
      while (SnapshotCounters.read(state).stored() > 0) {
        Mutation purge = new Mutation.PurgeSnapshots();
        apply(
            left.isEmpty()
                ? List.of(purge)
                : List.of(SnapshotWorkload.delete(left.removeLast()), purge));
        check();
      }
      for (Table table : List.of(Table.HISTORY, Table.PIN, Table.SNAPSHOT)) {
        try (MetaReader.Cursor rows = state.scan(table, Keys.FIRST, Keys.END)) {
          assertThat(rows.next()).as("seed %d: rows left in %s", seed, table).isFalse();
        }
      }
    }
  }
}
