package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Reclaim;
import io.distfs.rules.row.StorageTable;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.store.StorageUsage;
import io.distfs.shared.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The old form of a block goes only with the entry that records a safe new one. */
class MoveRuleTest {
  private static final ServerId ONE = new ServerId(1);

  private final Scenario scenario = new Scenario();
  private final StateFacts facts = new StateFacts(scenario.store());
  private final InodeId file = scenario.create(InodeId.ROOT, "f");
  private final BlockInfo block = scenario.writeBlock(file, 0, 5000);
  private long firstId;

  @BeforeEach
  void enable() {
    assertThat(send(new StorageChange.GrantMoves()).errno()).isEqualTo(Errno.EOPNOTSUPP);
    scenario.system(new Mutation.RaiseLevel(Level.RESILIENCE));
    firstId = Scenario.granted(send(new StorageChange.GrantMoves()).result());
  }

  @AfterEach
  void stateIsSound() {
    assertThat(scenario.problems()).isEmpty();
  }

  private Outcome send(StorageChange change) {
    return scenario.system(new Mutation.Storage(change));
  }

  private BlockInfo codedOn(int... servers) {
    List<Stripe.Member> members =
        IntStream.of(servers)
            .mapToObj(id -> new Stripe.Member(new ServerId(id), id, false))
            .toList();
    return block.at(
        new Location.Coded(
            new Stripe(
                block.block(), new BlockId(firstId), new StorageClass.Coded(2, 1), 4096, members)),
        List.of());
  }

  private Errno move(BlockInfo target, long version, boolean isVerified) {
    return send(new StorageChange.MoveBlocks(
            firstId, firstId + 3, List.of(new StorageChange.Move(target, version, isVerified))))
        .errno();
  }

  private List<BlockId> deletedOnOne() {
    return facts.reclaims(ONE, 0, 9).stream().map(Reclaim::block).toList();
  }

  @Test
  void aMoveIsAppliedOnceAndShowsInTheFileMap() {
    assertThat(facts.isGarbage(new BlockId(firstId))).isFalse();
    assertThat(move(codedOn(1, 2, 3), 0, true)).isEqualTo(Errno.OK);
    assertThat(move(codedOn(1, 2, 3), 0, true)).isEqualTo(Errno.ESTALE);
    assertThat(facts.reclaims(ONE, 0, 9))
        .as("no grace period, in which the block could return")
        .containsExactly(new Reclaim(1, block.block(), false));
    assertThat(scenario.map(file).blocks().getFirst().location())
        .isInstanceOf(Location.Coded.class);
    assertThat(new StorageTable(scenario.store()).usage(List.of()).classes())
        .containsExactly(new StorageUsage.OfClass("ec:2+1", 1, 5000, 3 * 4096));
    assertThat(scenario.store().get(Table.BLOCK, Keys.of(block.block().value())))
        .asHexString()
        .isEqualTo(
            """
      01 00001388 0000004D 01 0000000000000001 00 01 0000000000000001
      04 0000000000000001 0000000000001001 02 01 00001000
      0001 00000001 00 0002 00000002 00 0003 00000003 00
      """
                .replaceAll("\\s", ""));

    scenario.ok(new Mutation.PunchHole(file, 0, 5000, Timestamp.EPOCH));
    assertThat(deletedOnOne()).containsExactly(block.block(), new BlockId(firstId));
    assertThat(facts.blocks()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "1,true,3,false",
    "0,false,3,false",
    "0,true,2,false",
    "0,true,9,false",
    "0,true,3,true"
  })
  void ofAStaleOrUnsafeMoveOnlyTheShardsAreDeleted(
      long version, boolean isVerified, int lastServer, boolean isOneOut) {
    scenario.system(new Mutation.Heal(new HealingChange.SetOut(ONE, isOneOut)));
    move(codedOn(1, 2, lastServer), version, isVerified);
    assertThat(facts.block(block.block())).isEqualTo(block);
    assertThat(deletedOnOne()).containsExactly(new BlockId(firstId));
  }

  @Test
  void aStrayReplicaStaysWhileAShardIsBad() {
    move(codedOn(1, 2, 3), 0, true);
    BlockId shard = new BlockId(firstId);
    scenario.system(
        new Mutation.Heal(new HealingChange.MarkBad(new LostCopies(ONE, List.of(shard)))));
    update(block.block(), ONE, ONE);
    update(shard, new ServerId(2), ONE); // onto a sibling
    assertThat(deletedOnOne()).hasSize(1);

    update(shard, ONE);
    update(block.block(), ONE, ONE);
    assertThat(deletedOnOne()).containsExactly(block.block(), block.block());
  }

  private void update(BlockId id, ServerId verified, ServerId... dropped) {
    scenario.system(
        new Mutation.Heal(
            new HealingChange.UpdateReplicas(
                List.of(
                    new HealingChange.ReplicaUpdate(id, 1, List.of(verified), List.of(dropped))))));
  }

  @Test
  void tooFewReplicasDoNotReplaceShards() {
    BlockInfo coded = codedOn(1, 2, 3);
    move(coded, 0, true);
    firstId += 3;
    move(block.withServers(List.of(ONE), 3), 1, true);
    assertThat(facts.block(block.block())).isEqualTo(coded);
  }

  @Test
  void aWriterCannotClaimAnotherForm() {
    ByteBuffer command =
        CommandCodec.encode(Command.system(Scenario.write(file, List.of(), codedOn(1, 2, 3))));
    assertThatThrownBy(() -> CommandCodec.decode(command)).isInstanceOf(FsException.class);
  }
}
