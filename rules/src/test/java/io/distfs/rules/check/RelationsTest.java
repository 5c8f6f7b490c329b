package io.distfs.rules.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.rules.apply.SnapshotWorkload;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The sums hide no problem, and make the verifier's cost linear. */
class RelationsTest {
  private static final int TALLIED_MAX = 64;
  private static final int BUCKETS_MAX = 61;
  private static final int FILES_PER_DIRECTORY = 100;

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("distfs.modelSeeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomDamageIsReportedAsIfEveryRowWereLookedUp(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    Scenario scenario = newScenario();
    SnapshotWorkload workload = new SnapshotWorkload(scenario, random);
    for (int i = 0; i < 400; i++) {
      var _ = scenario.together(List.of(workload.next()));
    }
    var _ = scenario.send(new Mutation.CloseSession());
    MetaStore store = scenario.store();
    assertThat(Verifier.problems(store)).isEmpty();
    for (MetaStore.Change row : rows(store)) {
      byte[] value = Objects.requireNonNull(row.value());
      requireSame(store, new MetaStore.Change(row.table(), row.key(), null));
      requireSame(store, new MetaStore.Change(row.table(), row.key(), flipped(value, random)));
      requireSame(store, new MetaStore.Change(row.table(), flipped(row.key(), random), value));
    }
  }

  private static void requireSame(MetaStore store, MetaStore.Change damage) {
    byte[] sound = store.get(damage.table(), damage.key());
    store.write(List.of(damage));
    assertThat(Verifier.problems(store))
        .as("%s key %s", damage.table(), Keys.hex(damage.key()))
        .isEqualTo(Verifier.problems(store, RowTally.ROWS_MAX, 0));
    store.write(List.of(new MetaStore.Change(damage.table(), damage.key(), sound)));
  }

  /** Prefers bytes in use, so that IDs turn into those of other rows. */
  private static byte[] flipped(byte[] bytes, RandomGenerator random) {
    int at = random.ints(8, 0, bytes.length).filter(i -> bytes[i] != 0).findFirst().orElse(0);
    byte[] flipped = bytes.clone();
    flipped[at] ^= (byte) (1 << random.nextInt(3));
    return flipped;
  }

  private static List<MetaStore.Change> rows(MetaReader reader) {
    List<MetaStore.Change> rows = new ArrayList<>();
    for (Table table : EnumSet.complementOf(EnumSet.of(Table.META))) {
      try (MetaReader.Cursor cursor = reader.scan(table, Keys.FIRST, Keys.END)) {
        while (cursor.next()) {
          rows.add(new MetaStore.Change(table, cursor.key(), cursor.value()));
        }
      }
    }
    return rows;
  }

  @ParameterizedTest(name = "one block in {0} is damaged")
  @ValueSource(ints = {0, 1, 10_000})
  void tenTimesTheStateReadsAtMostTwelveTimesTheRows(int damageDistance) {
    long small = cost(2, damageDistance).rows;
    assertThat(cost(20, damageDistance).rows).isLessThanOrEqualTo(12 * small);
  }

  @Test
  void soundFilesNeedNoSeek() {
    assertThat(cost(10, 0).seeks).isLessThan(10 * FILES_PER_DIRECTORY / 2);
  }

  private static Cost cost(int directories, int damageDistance) {
    Scenario scenario = newScenario();
    List<BlockId> blocks = new ArrayList<>();
    for (int d = 0; d < directories; d++) {
      InodeId directory = scenario.mkdir(InodeId.ROOT, "d" + d);
      for (int f = 0; f < FILES_PER_DIRECTORY; f++) {
        blocks.add(scenario.writeBlock(scenario.create(directory, "f" + f), 0, 100).block());
      }
    }
    scenario.ok(new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("snapshot")));
    scenario.ok(new Mutation.CloseSession());
    MetaStore store = scenario.store();
    for (int i = 0; damageDistance > 0 && i < blocks.size(); i += damageDistance) {
      byte[] row = new Records(store).referenced(blocks.get(i)).withReferences(2).encode();
      store.write(List.of(new MetaStore.Change(Table.BLOCK, Keys.of(blocks.get(i).value()), row)));
    }
    Cost cost = new Cost(store);
    assertThat(Verifier.problems(cost, TALLIED_MAX, BUCKETS_MAX).isEmpty())
        .isEqualTo(damageDistance == 0);
    return cost;
  }

  private static Scenario newScenario() {
    Scenario scenario = new Scenario();
    for (Mutation each :
        List.of(
            new Mutation.RaiseLevel(Level.HIGHEST),
            new Mutation.IndexLinks(),
            new Mutation.CountUsage())) {
      assertThat(scenario.system(each).errno()).isEqualTo(Errno.OK);
    }
    return scenario;
  }

  private static final class Cost implements MetaReader {
    private final MetaReader store;
    long rows;
    long seeks;

    Cost(MetaReader store) {
      this.store = store;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
      rows++;
      seeks++;
      return store.get(table, key);
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte[] to) {
      seeks++;
      Cursor cursor = store.scan(table, from, to);
      return new Cursor() {
        @Override
        public boolean next() {
          rows++;
          return cursor.next();
        }

        @Override
        public byte[] key() {
          return cursor.key();
        }

        @Override
        public byte[] value() {
          return cursor.value();
        }

        @Override
        public void close() {
          cursor.close();
        }
      };
    }
  }
}
