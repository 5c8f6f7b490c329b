package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateHash;
import io.distfs.rules.query.StoredUsage;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UsageAmount;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Totals equal a recount, whatever happens while and after they are first counted. */
class UsageRulesTest {
  private final Scenario scenario = new Scenario();
  private final MetaReader state = scenario.store();

  private void upgrade() {
    scenario.system(new Mutation.RaiseLevel(Level.DATA_SERVICES));
    scenario.system(new Mutation.IndexLinks());
  }

  private void finishCount() {
    do {
      scenario.system(new Mutation.CountUsage());
    } while (new StoredUsage(state).upkeep() != null);
    assertThat(scenario.problems()).isEmpty();
  }

  private UsageAmount usage(InodeId directory) {
    return UsageRow.read(state, SettingsOwner.of(directory)).total();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void randomHistoriesAreExactAndDoNotDependOnCaches(long seed) {
    Scenario restarting = new Scenario();
    play(scenario, seed, () -> assertThat(scenario.problems()).isEmpty());
    play(restarting, seed, restarting::store);
    assertThat(StateHash.of(restarting.store())).isEqualTo(StateHash.of(state));
    List<Attributes> linked =
        new StateView(state).inodes().values().stream().filter(one -> one.nlink() > 0).toList();
    assertThat(usage(InodeId.ROOT))
        .isEqualTo(
            new UsageAmount(
                linked.stream().mapToLong(one -> one.content().allocatedBytes()).sum(),
                linked.size() - 1));
  }

  /** Counting starts before hard links are indexed. */
  private static void play(Scenario scenario, long seed, Runnable afterEach) {
    RandomGenerator random = new SplittableRandom(seed);
    MetaReader state = scenario.store();
    SnapshotWorkload workload = new SnapshotWorkload(scenario, random);
    Map<Integer, Mutation> steps =
        Map.of(
            20,
            new Mutation.RaiseLevel(Level.HIGHEST),
            25,
            new Mutation.CountUsage(),
            30,
            new Mutation.IndexLinks());
    for (int entry = 0; entry < 150; entry++) {
      List<InodeId> inodes = new StateView(state).inodes().keySet().stream().sorted().toList();
      InodeId any = inodes.get(random.nextInt(inodes.size()));
      Mutation extra =
          random.nextInt(4) == 0
              ? new Mutation.ChangeSettings(
                  SettingsOwner.of(any),
                  Map.of(
                      Setting.QUOTA, random.nextLong(30), Setting.QUOTA_FILES, random.nextLong(12)))
              : scenario.change(any, AttributeChange.ofOwner(random.nextInt(3), random.nextInt(3)));
      var _ =
          scenario.together(
              Stream.concat(
                      Stream.of(steps.getOrDefault(entry, extra)),
                      Stream.generate(workload::next).limit(6))
                  .toList());
      afterEach.run();
    }
  }

  @Test
  void changesOnBothSidesOfTheCursorAndInAVeryDeepTreeStayExact() {
    upgrade();
    InodeId early = scenario.create(InodeId.ROOT, "early");
    InodeId top = scenario.mkdir(InodeId.ROOT, "top");
    InodeId deepest = top;
    int depth = UsageLedger.ANCESTORS_PER_ENTRY + 10;
    scenario.ok(new Mutation.GrantInodes(depth));
    for (int level = 0; level < depth; level++) {
      deepest = scenario.mkdir(deepest, "d");
    }
    InodeId late = scenario.mkdir(InodeId.ROOT, "late");
    InodeId file = scenario.create(deepest, "f");
    assertThat(usage(InodeId.ROOT)).as("off by default").isEqualTo(UsageAmount.ZERO);

    scenario.ok(new Mutation.CountUsage());
    scenario.writeBlock(early, 0, 100);
    scenario.writeBlock(file, 0, 20);
    scenario.ok(scenario.rename(InodeId.ROOT, "top", late, "top", 0));
    assertThat(scenario.problems()).isEmpty();
    finishCount();
    assertThat(usage(late)).isEqualTo(new UsageAmount(20, depth + 2));

    scenario.writeBlock(file, 20, 3);
    assertThat(new StoredUsage(state).inodesToCount()).isPositive();
    scenario.ok(scenario.rename(late, "top", InodeId.ROOT, "top", 0));
    finishCount();
    assertThat(usage(late)).isEqualTo(UsageAmount.ZERO);
    assertThat(usage(InodeId.ROOT)).isEqualTo(new UsageAmount(123, depth + 4));
  }

  @Test
  void rowsMatchTheirSamplesAndTheVerifierMissesALostOne() {
    upgrade();
    scenario.writeBlock(scenario.create(InodeId.ROOT, "f"), 0, 9);
    finishCount();
    byte[] key = HexFormat.of().parseHex("010000000000000001");
    assertThat(state.get(Table.USAGE, key))
        .asHexString()
        .isEqualTo("01" + "0000000000000009" + "0000000000000001" + "00".repeat(16));
    assertThat(state.get(Table.META, new byte[] {50}))
        .asHexString()
        .isEqualTo("01" + "7FFFFFFFFFFFFFFF" + "0000000000000002");
    scenario.store().write(List.of(new MetaStore.Change(Table.USAGE, key, null)));
    assertThat(scenario.problems()).singleElement().asString().startsWith("usage of");
  }
}
