package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.rules.row.SparseTotals;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.BlockMerge;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** {@link SnapshotModelTest} verifies the index under random commands. */
final class ReferenceRuleTest {
  private static final int PAGE = 4096;
  private static final Mutation RAISE = new Mutation.RaiseLevel(Level.SCALE);

  private final Scenario fs = new Scenario();
  private final InodeId file = fs.create(InodeId.ROOT, "file");

  private Mutation punch(long page, long pages) {
    return new Mutation.PunchHole(file, page * PAGE, pages * PAGE, fs.now());
  }

  private List<String> rows(Table table, int fromTag, int toTag) {
    List<String> rows = new ArrayList<>();
    try (MetaReader.Cursor cursor =
        fs.store().scan(table, new byte[] {(byte) fromTag}, new byte[] {(byte) toTag})) {
      while (cursor.next()) {
        rows.add(Keys.hex(cursor.key()) + " " + Keys.hex(cursor.value()));
      }
    }
    return rows;
  }

  private void backfill() {
    while (!ReferenceTable.isComplete(fs.store())) {
      fs.system(new Mutation.IndexReferences());
    }
  }

  @Test
  void rowsKeepTheirFormatAndGoWithTheirBlock() {
    fs.writeBlock(file, 0, 10 * PAGE);
    fs.ok(punch(1, 9));
    assertThat(rows(Table.REFERENCE, 0, 3)).isEmpty();
    fs.system(RAISE);
    assertThat(rows(Table.META, 61, 63)).containsExactly("3d 0104");
    backfill();

    assertThat(rows(Table.REFERENCE, 0, 3))
        .containsExactly(
            "0100000000000000010400000000000000020000000000000fff 010000000000001000",
            "02010000000000000001 01");
    assertThat(rows(Table.BLOCK, 0, 1).getFirst()).endsWith("0003070000000000001000");
    assertThat(rows(Table.META, 61, 63))
        .containsExactly(
            "3e 01000000000000900000000000000000000000000000001000" + "0".repeat(7 * 16));

    fs.ok(punch(0, 1));
    assertThat(rows(Table.REFERENCE, 0, 3)).isEmpty();
    assertThat(rows(Table.META, 61, 63)).isEmpty();
  }

  @Test
  void changesOnBothSidesOfTheBackfillCountOnce() {
    int blocks = ReferenceRule.ROWS_PER_COMMAND + 50;
    for (long block = 0; block < blocks; block++) {
      fs.writeBlock(file, 4 * block * PAGE, 4 * PAGE);
    }
    fs.system(RAISE);
    for (int step = 0; step < 4; step++) {
      fs.together(
          List.of(
              punch(4L * step + 1, 1),
              new Mutation.IndexReferences(),
              punch(4L * (blocks - step) - 2, 1)));
      assertThat(fs.problems()).isEmpty();
    }
    assertThat(ReferenceTable.isComplete(fs.store())).isTrue();
    assertThat(SparseTotals.read(fs.store()).gainBytes()).isEqualTo(8 * PAGE);
  }

  @Test
  void writeInTheEntryThatRaisesTheLevelIsIndexed() {
    BlockInfo block = fs.block(2 * PAGE);
    fs.together(
        List.of(RAISE, Scenario.write(file, List.of(Scenario.extent(0, PAGE, block, 0)), block)));

    assertThat(ReferenceTable.isComplete(fs.store())).isTrue();
    assertThat(SparseTotals.read(fs.store()).gainBytes()).isEqualTo(PAGE);
  }

  @Test
  void aliasLeadsToItsFileAndKeepsTheOriginalWhole() {
    fs.system(RAISE);
    InodeId other = fs.create(InodeId.ROOT, "other");
    BlockInfo original = halfUsedChunk(file);
    BlockInfo duplicate = halfUsedChunk(other);
    fs.system(
        new Mutation.MergeBlocks(
            List.of(
                BlockMerge.unique(original.block()),
                new BlockMerge(duplicate.block(), original.block(), 0, original.servers()))));

    assertThat(new StoredExtents(fs.store()).pathsOf(Set.of(original.block()), 9))
        .containsExactly("/file", "/other");
    assertThat(SparseTotals.read(fs.store())).isEqualTo(SparseTotals.NONE);

    fs.ok(new Mutation.PunchHole(other, 0, PAGE, fs.now()));
    assertThat(fs.namespace().events())
        .containsExactly(new DataEvent.OwnersChanged(original.block()));
    assertThat(SparseTotals.read(fs.store()).gainBytes()).isEqualTo(PAGE);
    assertThat(fs.problems()).isEmpty();
  }

  private BlockInfo halfUsedChunk(InodeId owner) {
    BlockInfo block = fs.block(2 * PAGE).withEncoding(BlockEncoding.PLAIN.withDedup(true));
    fs.ok(Scenario.write(owner, List.of(Scenario.extent(0, PAGE, block, 0)), block));
    return block;
  }

  @Test
  void verifierMissesNoLostRow() {
    fs.system(RAISE);
    halfUsedChunk(file);
    for (String row : rows(Table.REFERENCE, 0, 3)) {
      byte[] key = HexFormat.of().parseHex(row, 0, row.indexOf(' '));
      fs.store().write(List.of(new MetaStore.Change(Table.REFERENCE, key, null)));
    }
    assertThat(String.join("; ", fs.problems()))
        .contains("referenced bytes", "sparse blocks", "reference index");
  }
}
