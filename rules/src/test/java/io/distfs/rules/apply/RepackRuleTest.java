package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Reclaim;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repack moves exactly the extents that still hold the bytes it copied, once. */
class RepackRuleTest {
  private static final ServerId SERVER = new ServerId(1);
  private static final int SIZE = 200;

  private final Scenario scenario = new Scenario();
  private final StateFacts facts = new StateFacts(scenario.store());
  private final InodeId file = scenario.create(InodeId.ROOT, "f");
  private long nextBlock;

  @BeforeEach
  void enable() {
    assertThat(scenario.system(new Mutation.GrantRepack()).errno()).isEqualTo(Errno.EOPNOTSUPP);
    scenario.system(new Mutation.RaiseLevel(Level.SELF_HEALING));
    grant();
  }

  @AfterEach
  void stateIsSound() {
    assertThat(scenario.problems()).isEmpty();
  }

  private void grant() {
    nextBlock = Scenario.granted(scenario.system(new Mutation.GrantRepack()).result());
  }

  private List<Extent> extents(InodeId inode) {
    return scenario.map(inode).segments().stream().map(Extent.class::cast).toList();
  }

  private Mutation.Repack plan(List<Extent> sources, ServerId holder) {
    int length = Math.max(1, sources.stream().mapToInt(Extent::length).sum());
    return new Mutation.Repack(
        file, new BlockInfo(new BlockId(nextBlock++), length, 7, List.of(holder), 3), sources);
  }

  @Test
  void neighboursMergeAndTheInodeStaysAsItWas() {
    BlockInfo first = scenario.writeBlock(file, 0, 100);
    BlockInfo second = scenario.writeBlock(file, 40, 20);
    assertThat(scenario.namespace().churn()).isEqualTo(Map.of(file, 20L));
    Attributes before = scenario.stat(file);
    Mutation.Repack repack = plan(extents(file), SERVER);
    scenario.system(repack);

    assertThat(extents(file)).containsExactly(Scenario.extent(0, 100, repack.block(), 0));
    assertThat(scenario.stat(file)).isEqualTo(before);
    assertThat(scenario.namespace().churn()).isEmpty();
    assertThat(facts.reclaims(SERVER, 0, 9))
        .containsExactly(new Reclaim(1, first.block(), true), new Reclaim(2, second.block(), true));
    assertThat(scenario.store().get(Table.RECLAIM, Keys.reclaim(SERVER, 1)))
        .asHexString()
        .isEqualTo("01" + "0000000000000001" + "01");
    assertThat(scenario.store().get(Table.META, new byte[] {40}))
        .asHexString()
        .isEqualTo("01" + "0000000000001002" + "0000000000011001");
  }

  @Test
  void repeatedCommandDoesNotDeleteTheLiveBlock() {
    scenario.writeBlock(file, 0, 100);
    Mutation.Repack repack = plan(extents(file), SERVER);
    scenario.system(repack);
    assertThat(scenario.system(repack).errno()).isEqualTo(Errno.ESTALE);
    assertThat(facts.reclaims(SERVER, 0, 9)).hasSize(1);
  }

  @Test
  void blockIsGarbageExactlyWhenNoCommandCanReferenceIt() {
    scenario.writeBlock(file, 0, 100);
    Mutation.Repack late = plan(extents(file), SERVER);
    assertThat(facts.isGarbage(late.block().block())).isFalse();
    grant();
    assertThat(facts.isGarbage(late.block().block())).isTrue();
    assertThat(scenario.system(late).errno()).isEqualTo(Errno.ESTALE);
    assertThat(extents(file)).isEqualTo(late.sources());
  }

  @Test
  void blockThatNothingComesToReferenceIsDeleted() {
    scenario.writeBlock(file, 0, 100);
    Mutation.Repack repack = plan(extents(file), SERVER);
    BlockInfo newer = scenario.writeBlock(file, 0, 100);
    scenario.system(repack);
    assertThat(extents(file)).containsExactly(Scenario.extent(0, 100, newer, 0));
    assertThat(facts.reclaims(SERVER, 1, 9))
        .containsExactly(new Reclaim(2, repack.block().block(), false));
  }

  @Test
  void holderOutsideTheMapOrAMountAsSenderMovesNothing() {
    scenario.writeBlock(file, 0, 100);
    List<Extent> before = extents(file);
    scenario.system(plan(before, new ServerId(9)));
    scenario.refused(Errno.EINVAL, plan(before, SERVER));
    assertThat(extents(file)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void lateCommandsAmongWritesClonesAndHolesNeverChangeContent(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Map<BlockId, long[]> blocks = new HashMap<>();
    ArrayDeque<Mutation.Repack> late = new ArrayDeque<>();
    InodeId clone = scenario.create(InodeId.ROOT, "clone");
    int applied = 0;
    for (int step = 0; step < 1500; step++) {
      int offset = random.nextInt(SIZE / 2);
      int length = 1 + random.nextInt(SIZE / 4);
      switch (random.nextInt(7)) {
        case 0 ->
            blocks.put(
                scenario.writeBlock(file, offset, length).block(), random.longs(length).toArray());
        case 1 -> scenario.ok(new Mutation.PunchHole(file, offset, 3, Timestamp.EPOCH));
        case 2 -> scenario.ok(new Mutation.CloneRange(file, 0, clone, 0, SIZE, Timestamp.EPOCH));
        case 3 ->
            scenario.ok(
                new Mutation.CloneRange(
                    clone, offset, file, offset + random.nextInt(2), length, Timestamp.EPOCH));
        case 4 -> {
          late.add(
              plan(extents(file).stream().filter(_ -> random.nextInt(4) > 0).toList(), SERVER));
          blocks.put(
              late.getLast().block().block(),
              late.getLast().sources().stream()
                  .flatMapToLong(
                      source ->
                          Arrays.stream(
                              blocks.get(source.block()),
                              source.blockOffset(),
                              source.blockOffset() + source.length()))
                  .toArray());
        }
        default -> {
          List<Extent> before = extents(file);
          if (!late.isEmpty()) {
            assertThat(scenario.system(late.remove())).isEqualTo(Outcome.DONE);
          }
          assertThat(content(extents(file), blocks)).isEqualTo(content(before, blocks));
          assertThat(extents(file)).hasSizeLessThanOrEqualTo(before.size());
          applied += extents(file).equals(before) ? 0 : 1;
        }
      }
    }
    assertThat(applied).isGreaterThan(100);
  }

  private static long[] content(List<Extent> extents, Map<BlockId, long[]> blocks) {
    long[] content = new long[SIZE];
    extents.forEach(
        extent ->
            System.arraycopy(
                blocks.get(extent.block()),
                extent.blockOffset(),
                content,
                (int) extent.offset(),
                extent.length()));
    return content;
  }
}
