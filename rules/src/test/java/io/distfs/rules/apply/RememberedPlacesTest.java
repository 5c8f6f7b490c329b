package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateHash;
import io.distfs.rules.reference.RandomCommands;
import io.distfs.rules.reference.ReferenceModel;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a server remembers of the places of rows never shows: one that has run since the first entry
 * and one that restarts before each come to the same bytes and outcomes.
 */
class RememberedPlacesTest {
  private static final int ENTRIES = 800;
  private static final int BATCH_MAX = 5;
  private static final int PIECES = 3000;
  private static final int PIECES_PER_COLLECTION = 400;

  private final InMemoryMetaStore running = new InMemoryMetaStore();
  private final InMemoryMetaStore restarting = new InMemoryMetaStore();

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {11, 12, 13, 14})
  void serverThatRestartsBeforeEachEntryHasTheSameState(long seed) {
    Genesis.format(running, Clusters.ofThree());
    Genesis.format(restarting, Clusters.ofThree());
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    ReferenceModel model = new ReferenceModel(Clusters.CREATED, 3);
    RandomCommands commands = new RandomCommands(model, random);
    Namespace namespace = new Namespace(running);
    for (long index = 1; index <= ENTRIES; index++) {
      Timestamp now = new Timestamp(Clusters.CREATED.seconds() + index, 0);
      List<Command> batch = new ArrayList<>();
      for (int i = random.nextInt(1, BATCH_MAX + 1); i > 0; i--) {
        Command command = commands.next();
        model.apply(now, command);
        batch.add(command);
      }
      Namespace restarted = new Namespace(restarting);
      assertThat(namespace.apply(index, now, batch))
          .as("seed %d, entry %d", seed, index)
          .isEqualTo(restarted.apply(index, now, batch));
      assertThat(StateHash.of(running))
          .as("seed %d, after entry %d: %s", seed, index, batch)
          .isEqualTo(StateHash.of(restarting));
      assertThat(namespace.firstFreeOrphan())
          .as("seed %d, after entry %d: %s", seed, index, batch)
          .isEqualTo(new Namespace(restarting).firstFreeOrphan());
    }
  }

  /** Also when somebody writes in front of the place where the freeing goes on. */
  @Test
  void fileInThousandsOfPiecesIsFreedWhole() {
    Scenario scenario = new Scenario();
    InodeId file = scenario.create(InodeId.ROOT, "database");
    for (int first = 0; first < PIECES; first += Mutation.SEGMENTS_MAX) {
      List<Segment> segments = new ArrayList<>();
      for (int i = first; i < Math.min(PIECES, first + Mutation.SEGMENTS_MAX); i++) {
        segments.add(Scenario.inline(10L * i, 5, i));
      }
      scenario.ok(Scenario.write(file, segments));
    }
    scenario.ok(scenario.unlink(InodeId.ROOT, "database"));
    scenario.ok(new Mutation.ReportHeld(1, List.of()));
    collect(scenario, 0);
    collect(scenario, 0);
    scenario.ok(Scenario.write(file, List.of(Scenario.inline(3, 4, 9))));
    try (SegmentScan scan = new SegmentScan(scenario.store(), file, 0, Long.MAX_VALUE)) {
      assertThat(scan.next()).extracting(Segment::offset).isEqualTo(3L);
    }
    int gone = 0;
    for (int i = 2; i <= PIECES / PIECES_PER_COLLECTION; i++) {
      gone = collect(scenario, gone);
    }
    assertThat(gone).isEqualTo(1);
    assertThat(scenario.problems()).isEmpty();
  }

  /** In one run, in two of one command, and in two that were never joined. */
  @Test
  void smallFilesAreFreedWholeHoweverTheyWereWritten() {
    Scenario scenario = new Scenario();
    InodeId once = scenario.create(InodeId.ROOT, "once");
    scenario.ok(Scenario.write(once, List.of(Scenario.inline(0, 4096, 1))));
    InodeId pieces = scenario.create(InodeId.ROOT, "pieces");
    scenario.ok(
        Scenario.write(pieces, List.of(Scenario.inline(0, 9, 1), Scenario.inline(9, 4087, 2))));
    InodeId backwards = scenario.create(InodeId.ROOT, "backwards");
    scenario.ok(Scenario.write(backwards, List.of(Scenario.inline(9, 4087, 2))));
    scenario.ok(Scenario.write(backwards, List.of(Scenario.inline(0, 9, 1))));
    for (String name : List.of("once", "pieces", "backwards")) {
      scenario.ok(scenario.unlink(InodeId.ROOT, name));
    }
    scenario.ok(new Mutation.ReportHeld(3, List.of()));
    assertThat(collect(scenario, 0)).isEqualTo(3);
    assertThat(scenario.problems()).isEmpty();
    try (MetaReader.Cursor left = scenario.store().scan(Table.INLINE, Keys.FIRST, Keys.END)) {
      assertThat(left.next()).isFalse();
    }
  }

  private static int collect(Scenario scenario, int gone) {
    Mutation some = new Mutation.CollectOrphans(PIECES_PER_COLLECTION);
    return gone + ((Result.Collected) scenario.system(some).result()).inodes();
  }
}
