package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.RoomReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockEncoding.Codec;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.BlockMerge;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Compressed blocks and aliases in the state machine. A block's checksum stands for its content.
 */
class EncodedBlockRulesTest {
  private static final int LOGICAL = 1000;
  private static final int STORED = 100;
  private static final BlockEncoding CHUNK =
      new BlockEncoding(Codec.ZSTD, LOGICAL, List.of(STORED), true);
  private static final List<ServerId> ALL =
      List.of(new ServerId(1), new ServerId(2), new ServerId(3));

  private final Scenario fs = new Scenario();
  private final InodeId file = fs.create(InodeId.ROOT, "file");

  @BeforeEach
  void enable() {
    system(new Mutation.RaiseLevel(Level.DATA_SERVICES));
  }

  @AfterEach
  void verify() {
    assertThat(fs.problems()).isEmpty();
  }

  private void system(Mutation mutation) {
    assertThat(fs.system(mutation).errno()).isEqualTo(Errno.OK);
  }

  private BlockId write(long offset, int content, BlockEncoding encoding) {
    BlockInfo block = new BlockInfo(fs.block(STORED).block(), STORED, content, ALL, 3, encoding);
    fs.ok(
        Scenario.write(
            file, List.of(Scenario.extent(offset, block.logicalLength(), block, 0)), block));
    return block.block();
  }

  private void merge(BlockMerge... merges) {
    system(new Mutation.MergeBlocks(List.of(merges)));
  }

  private Answer.Savings savings() {
    return (Answer.Savings) fs.ask(new Query.GetSavings());
  }

  private FileMap map() {
    return ((Answer.Map) fs.ask(new Query.GetFileMap(file, 0, Long.MAX_VALUE))).map();
  }

  @Test
  void encodingNeedsItsFeatureLevel() {
    Scenario old = new Scenario();
    BlockInfo block = old.block(STORED).withEncoding(CHUNK);
    old.refused(
        Errno.EOPNOTSUPP,
        Scenario.write(
            old.create(InodeId.ROOT, "f"), List.of(Scenario.extent(0, 1, block, 0)), block));
  }

  @Test
  void readersSeeTheOriginalOfAnAlias() {
    BlockId first = write(0, 7, BlockEncoding.PLAIN.withDedup(true));
    BlockId second = write(STORED, 7, BlockEncoding.PLAIN.withDedup(true));
    Attributes before = fs.stat(file);
    merge(BlockMerge.unique(first), new BlockMerge(second, first, 0, ALL));

    assertThat(fs.stat(file)).isEqualTo(before);
    assertThat(fs.map(file).blocks()).containsExactly(new BlockInfo(first, STORED, 7, ALL, 3));
    assertThat(fs.store().get(Table.ALIAS, Keys.of(second.value())))
        .asHexString()
        .isEqualTo("01%016X0000000000000001".formatted(first.value()));
  }

  @Test
  void repairKeepsTheEncoding() {
    BlockId block = write(0, 7, CHUNK);
    system(
        new Mutation.Heal(
            new HealingChange.MarkBad(new LostCopies(ALL.getFirst(), List.of(block)))));
    system(
        new Mutation.Heal(
            new HealingChange.UpdateReplicas(
                List.of(new HealingChange.ReplicaUpdate(block, 1, ALL, List.of())))));

    String version = "01" + "0000000000000002";
    String encoding = "03" + "01" + "000003E8" + "0100000064" + "01";
    assertThat(fs.store().get(Table.BLOCK, Keys.of(block.value())))
        .asHexString()
        .endsWith(version + encoding);
  }

  @Test
  void overwriteNeedsTheSpaceThatWasSaved() {
    var _ = write(0, 7, CHUNK.withDedup(false));
    var _ = write(LOGICAL, 7, CHUNK);
    var overwrite = new Query.RoomFor(file, List.of(new ByteRange(0, 2 * LOGICAL)));

    assertThat(RoomReader.read(new Records(fs.store()), overwrite).newBytes())
        .isEqualTo(2 * LOGICAL - STORED);
  }

  @Test
  void savingsAndStoredBytesAddUpToTheLogicalSize() {
    BlockId original = write(0, 7, CHUNK);
    merge(BlockMerge.unique(original), new BlockMerge(write(LOGICAL, 7, CHUNK), original, 0, ALL));

    assertThat(savings()).isEqualTo(new Answer.Savings(LOGICAL - STORED, LOGICAL, 0));
  }

  @Test
  void unsafeMergesAreSkipped() {
    BlockId original = write(0, 7, CHUNK);
    BlockId copy = write(1000, 7, CHUNK);
    BlockId other = write(2000, 8, CHUNK);
    merge(new BlockMerge(copy, original, 0, ALL), BlockMerge.unique(original));
    merge(
        new BlockMerge(other, original, 0, ALL),
        new BlockMerge(copy, original, 1, ALL),
        new BlockMerge(copy, original, 0, ALL.subList(0, 2)),
        new BlockMerge(copy, original, 0, Collections.nCopies(3, ALL.getFirst())));
    system(
        new Mutation.Heal(
            new HealingChange.MarkBad(new LostCopies(ALL.getFirst(), List.of(original)))));
    merge(new BlockMerge(copy, original, 0, ALL), new BlockMerge(copy, original, 1, ALL));
    merge(BlockMerge.unique(copy), new BlockMerge(original, copy, 0, ALL));

    assertThat(savings()).isEqualTo(new Answer.Savings(3 * (LOGICAL - STORED), 0, 1));
  }

  /** For each byte of the file, its block's content and its offset in that. */
  private int[] content() {
    int[] content = new int[10 * LOGICAL];
    FileMap map = map();
    for (Segment segment : map.segments()) {
      Extent extent = (Extent) segment;
      BlockInfo block =
          map.blocks().stream()
              .filter(each -> each.block().equals(extent.block()))
              .findAny()
              .orElseThrow();
      for (int i = 0; i < extent.length(); i++) {
        content[(int) extent.offset() + i] = block.checksum() * LOGICAL + extent.blockOffset() + i;
      }
    }
    return content;
  }

  @Test
  void mergesChangeNoContentAndAllSpaceReturns() {
    Random random = new Random(1);
    List<BlockId> blocks = new ArrayList<>(List.of(write(9 * LOGICAL, 1, CHUNK)));
    long mostSaved = 0;
    for (int step = 0; step < 600; step++) {
      int at = random.nextInt(4 * LOGICAL);
      switch (random.nextInt(4)) {
        case 0 -> fs.ok(new Mutation.PunchHole(file, 2L * at, 100, fs.now()));
        case 1 -> fs.ok(new Mutation.CloneRange(file, at, file, at + 5 * LOGICAL, 500, fs.now()));
        default -> blocks.add(write(2L * at, random.nextInt(1, 3), CHUNK));
      }
      int[] before = content();
      Supplier<BlockId> recent =
          () -> blocks.reversed().get(random.nextInt(Math.min(8, blocks.size())));
      merge(
          Stream.generate(() -> new BlockMerge(recent.get(), recent.get(), 0, ALL))
              .limit(4)
              .toArray(BlockMerge[]::new));
      assertThat(Arrays.mismatch(content(), before)).isEqualTo(-1);
      assertThat(fs.problems()).as("step " + step).isEmpty();
      mostSaved = Math.max(mostSaved, savings().dedupBytes());
    }
    fs.ok(fs.change(file, AttributeChange.ofSize(0)));

    assertThat(mostSaved).isGreaterThan(3 * LOGICAL);
    assertThat(savings()).isEqualTo(Answer.Savings.NONE);
    assertThat(new StateFacts(fs.store()).blocks()).isZero();
  }
}
