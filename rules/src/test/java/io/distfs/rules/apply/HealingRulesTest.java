package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Reclaim;
import io.distfs.rules.row.ServerState;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three servers, and one block on all of them. */
class HealingRulesTest {
  private static final ServerId ONE = new ServerId(1);
  private static final ServerId TWO = new ServerId(2);
  private static final ServerId THREE = new ServerId(3);

  private final Scenario scenario = new Scenario();
  private final StateFacts facts = new StateFacts(scenario.store());
  private final InodeId file = scenario.create(InodeId.ROOT, "file");
  private final BlockId block = scenario.writeBlock(file, 0, 100).block();

  @BeforeEach
  void enable() {
    assertThat(heal(new HealingChange.SetOut(ONE, true))).isEqualTo(Errno.EOPNOTSUPP);
    scenario.system(new Mutation.RaiseLevel(Level.SELF_HEALING));
  }

  private Errno heal(HealingChange change) {
    return scenario.system(new Mutation.Heal(change)).errno();
  }

  private Errno setCopies(int copies) {
    return scenario.system(new Mutation.Members(new MemberChange.SetCopies(copies))).errno();
  }

  private BlockRow row() {
    return Objects.requireNonNull(facts.row(block));
  }

  private void update(long version, List<ServerId> verified, ServerId... dropped) {
    assertThat(
            heal(
                new HealingChange.UpdateReplicas(
                    List.of(
                        new HealingChange.ReplicaUpdate(
                            block, version, verified, List.of(dropped))))))
        .isEqualTo(Errno.OK);
  }

  private void markBad(ServerId server) {
    heal(new HealingChange.MarkBad(new LostCopies(server, List.of(block))));
  }

  private Errno leave(ServerId server) {
    return heal(new HealingChange.Leave(server, facts.clusterMap().epoch()));
  }

  /** The leader asks twice a second, and the queues of its servers are full of deleted rows. */
  @Test
  void searchForQueuesOfDepartedServersScansNothing() {
    MetaReader withoutScans =
        new MetaReader() {
          @Override
          public byte @Nullable [] get(Table table, byte[] key) {
            return scenario.store().get(table, key);
          }

          @Override
          public Cursor scan(Table table, byte[] from, byte[] to) {
            throw new AssertionError("scan of " + table);
          }
        };
    assertThat(new StateFacts(withoutScans).departedWithReclaims()).isNull();
  }

  @Test
  void badReplicaStaysListedAndARepeatedReportDoesNotStarveItsRestore() {
    markBad(TWO);
    markBad(TWO);
    assertThat(row().info().servers()).hasSize(3);
    assertThat(row().bad()).containsExactly(TWO);
    assertThat(facts.newestReclaim(TWO)).isZero();
    update(1, List.of(TWO));
    assertThat(row().bad()).isEmpty();
  }

  @Test
  void splittingAnExtentKeepsVersionAndBadReplicas() {
    markBad(TWO);
    BlockRow before = row();
    scenario.writeBlock(file, 10, 10);
    assertThat(row()).isEqualTo(before);
  }

  @Test
  void verifierNamesAFileWhoseReplicasAreAllBad() {
    List.of(ONE, TWO, THREE).forEach(this::markBad);
    assertThat(scenario.problems()).singleElement().asString().contains("file has lost data");
  }

  @Test
  void trimNeedsAsManyVerifiedReplicasAsAreWantedAtTheCommit() {
    update(0, List.of(ONE, TWO), THREE);
    assertThat(row().version()).isZero();
    setCopies(2);
    update(0, List.of(ONE, ONE), THREE);
    assertThat(row().version()).isZero();
    update(0, List.of(ONE, TWO), THREE);
    assertThat(row().info().servers()).containsExactly(ONE, TWO);
    assertThat(row().info().replicasWanted()).isEqualTo(2);
    assertThat(facts.reclaims(THREE, 0, 9)).containsExactly(new Reclaim(1, block, false));
    assertThat(scenario.problems()).isEmpty();
  }

  @Test
  void replicaOnADepartingServerJustifiesNoDeletion() {
    setCopies(1);
    heal(new HealingChange.SetDraining(ONE, true));
    update(0, List.of(ONE), TWO, THREE);
    leave(TWO);
    update(0, List.of(TWO), THREE);
    heal(new HealingChange.Retire(TWO));
    update(0, List.of(TWO), THREE);
    assertThat(row().version()).isZero();
  }

  @Test
  void copyOfABlockThatWasFreedMeanwhileIsDeleted() {
    scenario.writeBlock(file, 0, 100);
    update(0, List.of(ONE));
    assertThat(facts.reclaims(ONE, 1, 9)).containsExactly(new Reclaim(2, block, false));
  }

  @Test
  void asManyServersAsReplicasMustStay() {
    assertThat(heal(new HealingChange.SetDraining(THREE, true))).isEqualTo(Errno.EINVAL);
    assertThat(leave(THREE)).isEqualTo(Errno.EINVAL);
    setCopies(2);
    assertThat(heal(new HealingChange.SetDraining(THREE, true))).isEqualTo(Errno.OK);
    assertThat(heal(new HealingChange.SetDraining(TWO, true))).isEqualTo(Errno.EINVAL);
    assertThat(setCopies(3)).isEqualTo(Errno.EINVAL);
    assertThat(setCopies(0)).isEqualTo(Errno.EINVAL);
  }

  @Test
  void removalIsRefusedIfTheDrainWasCancelledAfterTheCheck() {
    setCopies(2);
    heal(new HealingChange.SetDraining(THREE, true));
    long checked = facts.clusterMap().epoch();
    heal(new HealingChange.SetDraining(THREE, false));
    assertThat(heal(new HealingChange.Leave(THREE, checked))).isEqualTo(Errno.EAGAIN);
    assertThat(heal(new HealingChange.Retire(THREE))).isEqualTo(Errno.EBUSY);
  }

  @Test
  void removedServerIsRetired() {
    setCopies(2);
    leave(THREE);
    assertThat(heal(new HealingChange.Retire(THREE))).isEqualTo(Errno.OK);
    assertThat(facts.members().isOver(THREE, facts.clusterMap())).isTrue();
    assertThat(scenario.namespace().serverStates()).isEqualTo(ServerStates.NORMAL);
    assertThat(scenario.problems()).isEmpty();
  }

  @Test
  void goldenBlockRowIsWrittenAndRead() {
    String golden =
        "01"
            + "00000064"
            + "0000004d"
            + "03"
            + "0000000000000001"
            + "03000100020003"
            + "010000000000000005"
            + "02010002";
    BlockRecord record = new BlockRecord(row().info(), 1, 5, List.of(TWO));
    assertThat(HexFormat.of().formatHex(record.encode())).isEqualTo(golden);
    assertThat(BlockRecord.decode(block, HexFormat.of().parseHex(golden))).isEqualTo(record);
    assertThatThrownBy(() -> BlockRecord.decode(block, HexFormat.of().parseHex(golden + "7f")))
        .hasMessageContaining("unknown field 127");
  }

  @Test
  void goldenServerStatesAreWrittenAndRead() {
    String golden =
        "01" + "00000002" + "0001" + "01" + "0000000000000009" + "0003" + "06" + "0000000000000000";
    ServerStates states =
        new ServerStates(
            Map.of(
                ONE,
                new ServerState(true, false, false, 9),
                THREE,
                new ServerState(false, true, true, 0)));
    assertThat(HexFormat.of().formatHex(states.encode())).isEqualTo(golden);
    assertThat(ServerStates.decode(HexFormat.of().parseHex(golden))).isEqualTo(states);
  }
}
